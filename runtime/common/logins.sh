# shellcheck shell=bash
# The cluster's logins for registries.

logins=() # set by generated files: the registry, the user name and the secret with the password, for each login

# print_docker_config DIRECTORY [REGISTRY...]: prints Docker's config.json with the logins whose passwords are in
# DIRECTORY, by default for all registries. Fails if there is none. Source of the format: containers-auth.json(5).
print_docker_config() {
  local directory=$1 i registry user password_file credentials entries=''
  shift
  for ((i = 0; i < ${#logins[@]}; i += 3)); do
    registry=${logins[i]}
    user=${logins[i + 1]}
    password_file=$directory/${logins[i + 2]}
    [[ -n $directory && -r $password_file ]] || continue
    [[ $# == 0 || " $* " == *" $registry "* ]] || continue

    if [[ $registry == docker.io ]]; then
      registry=https://index.docker.io/v1/
    fi
    credentials=$(printf %s "$user:$(<"$password_file")" | base64 | tr -d '\n')
    entries+=",\"$registry\":{\"auth\":\"$credentials\"}"
  done
  [[ -n $entries ]] || return 1
  printf '{"auths":{%s}}' "${entries#,}"
}
