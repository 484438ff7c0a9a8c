#include "compiler/backend/image/login_table.h"

#include <fmt/format.h>

#include "compiler/backend/image/quoting.h"

namespace herdc::image {

artifact::Lines login_table(const model::Model& model, const topology::Logins& logins) {
  artifact::Lines lines(model[model.cluster].span);
  lines.add("").add("# --- Registry logins ---").add("");
  lines.add("logins=( # registry, user name, and the secret with the password");
  for (const auto& [registry, login] : logins) {
    const auto secret = topology::password_of(model, login);
    lines.add(fmt::format("  {} {} {}", posix_word(registry), posix_word(*login.username()),
                          posix_word(secret->name)),
              {login.key_span(), login.username().span(), login.password().span(), secret->span});
  }
  // Source of the format and of Docker Hub's key: containers-auth.json(5).
  lines.add(R"sh()

# print_docker_config DIRECTORY [REGISTRY...]: prints Docker's config.json with the logins whose passwords are in
# DIRECTORY, by default for all registries. Fails if there is none.
print_docker_config() {
  local i key auths=''
  for ((i = 0; i < ${#logins[@]}; i += 3)); do
    key=${logins[i]}
    [[ -n $1 && -r $1/${logins[i + 2]} && ($# == 1 || " ${*:2} " == *" $key "*) ]] || continue
    [[ $key != docker.io ]] || key=https://index.docker.io/v1/
    auths+=",\"$key\":{\"auth\":\"$(printf %s "${logins[i + 1]}:$(<"$1/${logins[i + 2]}")" | base64 | tr -d '\n')\"}"
  done
  [[ -n $auths ]] && printf '{"auths":{%s}}' "${auths#,}"
})sh");
  return lines;
}

}  // namespace herdc::image
