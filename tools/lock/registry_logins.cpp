#include "tools/lock/registry_logins.h"

#include <fmt/format.h>

#include <ostream>

#include "compiler/model/credentials/logins.h"
#include "compiler/support/base/json.h"
#include "compiler/support/base/regex.h"
#include "compiler/support/base/text.h"
#include "tools/lock/pin_images.h"

namespace herdc::pin {
namespace {

/// The scripts also ignore newlines at the end of a password.
std::string_view without_newlines(std::string_view password) {
  return password.substr(0, password.find_last_not_of('\n') + 1);
}

}  // namespace

void RegistryLogins::add(const model::Model& model) {
  for (const auto& [registry, login] : model::all_logins(model)) {
    const auto secret = model::password_of(model, login);
    if (auto source = backend::source_of(secret)) {
      logins_.try_emplace(registry, Login{*login.username(), secret->name, std::move(*source)});
    }
  }
}

std::string RegistryLogins::auth_file(const std::string& registry) {
  if (!directory_) directory_.emplace(platform::memory_directory());
  return join_path(directory_->path(), registry);
}

std::vector<std::string> RegistryLogins::skopeo_options(std::string_view reference) {
  const auto found = logins_.find(model::registry_host(reference));
  if (found == logins_.end()) return {};
  auto& [registry, login] = *found;
  if (login.options) return *login.options;
  login.options.emplace();
  const auto secrets = login.password
                           ? Result<remote::Secrets>(remote::Secrets{{login.secret, *login.password}})
                           : remote::resolve_secrets({{login.secret, login.source}}, settings_, environment_);
  Status status = secrets ? success() : secrets.failure();
  if (status) {
    using Object = json::Value::Object;  // Source: containers-auth.json(5).
    const auto auth =
        base64(fmt::format("{}:{}", login.username, without_newlines(secrets->at(login.secret))));
    status = platform::replace_cache_file(
        auth_file(registry), json::write(Object{{"auths", Object{{registry, Object{{"auth", auth}}}}}}));
  }
  if (status) {
    login.options->push_back("--authfile=" + auth_file(registry));
  } else {
    environment_.err << fmt::format("herdc: warning: continuing without the `login` for {}: {}\n", registry,
                                    printable(status.failure().message));
  }
  return *login.options;
}

std::vector<std::string> RegistryLogins::export_command(const std::string& reference,
                                                        const std::string& digest,
                                                        const std::string& architecture) {
  const auto repository = reference.substr(0, reference.rfind(':'));
  std::vector<std::string> command{"skopeo",
                                   "copy",
                                   "--quiet",
                                   fmt::format("docker://{}@{}", repository, digest),
                                   "docker-archive:/dev/stdout",
                                   "--override-arch=" + architecture};
  std::ranges::move(skopeo_options(repository), std::back_inserter(command));
  return command;
}

std::map<std::string, backend::Deployment::Secret> RegistryLogins::password_sources() const {
  std::map<std::string, backend::Deployment::Secret> sources;
  for (const auto& [registry, login] : logins_) sources[login.secret] = login.source;
  return sources;
}

Status RegistryLogins::verify(const remote::Secrets& secrets) {
  for (auto& [registry, login] : logins_) {
    if (!secrets.contains(login.secret)) continue;
    login.password = secrets.at(login.secret);  // its command may be slow, or ask the user
    const auto result = platform::run(
        {.words = {"skopeo", "--command-timeout=20s", "login", "--authfile=" + auth_file(registry),
                   "--username=" + login.username, "--password-stdin", "--", registry},
         .input = {stream_of(without_newlines(secrets.at(login.secret)))}});
    if (result.exit_code == 0) continue;
    // skopeo has one exit status for all errors. A token server may also answer with status 403.
    static const Regex rejection(
        R"((?is).*(invalid username/password|unauthorized|denied:|(registry|status:?) 40[13]\b).*)");
    if (rejection.matches(result.errors)) {
      return Failure{fmt::format("the registry {} rejects the user {} with the password in the secret {}",
                                 registry, login.username, login.secret)};
    }
    environment_.err << fmt::format("herdc: warning: cannot check the `login` for {}: {}\n", registry,
                                    printable(skopeo_message(result.errors)));
  }
  return success();
}

}  // namespace herdc::pin
