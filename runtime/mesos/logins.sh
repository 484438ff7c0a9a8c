# shellcheck shell=bash
# The files that the flags `credential` and `http_credentials` name. No secret has a dot in its name, so they can be
# among the agent's secrets. Source for their format: ClusterD 1.11.0-0.9.0, src/credentials/credentials.hpp.
import agent/private_files common/report mesos/values

masters_login='' # the user:password with which the agent logs in to the masters, if it does

# read_own_secret NAME: returns the value in REPLY. Fails if this run does not install that secret.
read_own_secret() {
  [[ -n ${private_sources["secrets/$1"]-} ]] || return 1
  REPLY=$(<"${private_sources["secrets/$1"]}")
}

# print_credential USER:PASSWORD
print_credential() {
  local principal
  json_string "${1%%:*}"
  principal=$REPLY
  json_string "${1#*:}"
  printf '{"principal": %s, "secret": %s}' "$principal" "$REPLY"
}

# Registers the files. Must be called after read_private_entries.
add_credential_files() {
  if read_own_secret "$password_secret"; then
    masters_login=agent:$REPLY
    add_private_text secrets/credential.json "$(print_credential "$masters_login")"
  fi
  if read_own_secret "$api_login_secret"; then
    add_private_text secrets/http_credentials.json "{\"credentials\": [$(print_credential "$REPLY")]}"
  fi
}
