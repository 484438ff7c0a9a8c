# shellcheck shell=bash
# --- Registry logins ---

logins+=() # a registry, a user name and the secret with the password, for each login

# print_docker_config DIRECTORY [REGISTRY...]: prints Docker's config.json with the logins whose passwords are in
# DIRECTORY, by default for all registries. Fails if there is none. Source of the format: containers-auth.json(5).
print_docker_config() {
  local i key auths=''
  for ((i = 0; i < ${#logins[@]}; i += 3)); do
    key=${logins[i]}
    [[ -n $1 && -r $1/${logins[i + 2]} && ($# == 1 || " ${*:2} " == *" $key "*) ]] || continue
    [[ $key != docker.io ]] || key=https://index.docker.io/v1/
    auths+=",\"$key\":{\"auth\":\"$(printf %s "${logins[i + 1]}:$(<"$1/${logins[i + 2]}")" | base64 | tr -d '\n')\"}"
  done
  [[ -n $auths ]] && printf '{"auths":{%s}}' "${auths#,}"
}
