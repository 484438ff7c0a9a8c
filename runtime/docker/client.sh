# shellcheck shell=bash
# Calling the Docker client.
import common/messages common/paths common/session_cache

docker_has_responded=''
has_mac_addresses=''           # set once require_mac_addresses has passed
declare -gA docker_settings=() # the results of docker_setting
engine_pid=''                  # the process of dockerd that they describe, if it is known

# docker_quiet ARG...: runs docker, discards its standard output, and escapes non-printable characters in its errors.
docker_quiet() {
  local errors status=0
  errors=$(exec docker "$@" 2>&1 >/dev/null) || status=$?
  log_docker_errors "$errors"
  return "$status"
}

# log_docker_errors TEXT: TEXT may be empty.
log_docker_errors() {
  if [[ -n $1 ]]; then
    cat -v <<<"$1" >&2 || true
  fi
}

# print_engine_field FIELD: prints a field of `docker version`, with any warnings and errors. The timeout catches a
# hung dockerd, which accepts connections but never responds.
print_engine_field() { timeout 20 docker version --format "{{.Server.$1}}" 2>&1 </dev/null; }

docker_version() { print_engine_field Version; }

docker_client_version() { docker version --format '{{.Client.Version}}'; }

# is_older VERSION MINIMUM
is_older() { ! printf '%s\n' "$2" "$1" | sort --check=quiet --version-sort; }

has_docker_client() { command -v docker >/dev/null; }

# Exits unless the client is installed.
require_docker_client() {
  if has_docker_client; then
    return 0
  elif command -v dockerd >/dev/null; then
    die "$could_not_run" "the Docker client is not installed on this host; on Debian 13, install docker-cli"
  fi
  die "$could_not_run" "Docker is not installed on this host"
}

# die_without_docker [ERROR]: exits because a call has failed with ERROR, or else has timed out.
die_without_docker() {
  die "$could_not_run" "Docker is not responding: ${1:-the request timed out; see the log of dockerd}"
}

# Saves require_docker its call.
note_docker_response() { docker_has_responded=yes; }

# require_engine_field FIELD: returns a field of `docker version` in REPLY. Exits unless the engine responds.
require_engine_field() {
  local output line
  require_docker_client
  output=$(print_engine_field "$1") || die_without_docker "${output#$'\n'}" # the template prints an empty line
  docker_has_responded=yes
  REPLY=''
  while read -r line; do
    if [[ -n $line && $line != *' '* ]]; then # the client may also warn afterwards, as when it closes an SSH connection
      REPLY=$line
    fi
  done <<<"$output"
}

# Exits unless the engine responds.
require_docker() {
  local REPLY
  [[ -z $docker_has_responded ]] || return 0
  require_engine_field Version
}

# Exits unless `--mac-address` works. A client from version 25 sends it in a field that an older engine ignores, and
# since version 29 it does not even warn.
require_mac_addresses() {
  local REPLY client
  [[ -z $has_mac_addresses ]] || return 0
  require_engine_field Version
  if is_older "$REPLY" 25 && client=$(docker_client_version) && ! is_older "$client" 25; then
    die "$could_not_run" "the firewall identifies a container by its MAC address, which the Docker client $client" \
      "cannot pass to the engine $REPLY; install the same version of both"
  fi
  has_mac_addresses=yes
}

# Waits for an engine that is restarting. Fails after a minute.
wait_for_docker() {
  local attempt
  for attempt in {1..60}; do
    if docker_version >/dev/null; then
      return 0
    fi
    sleep 1
  done
  log_error "Docker is not responding after $attempt attempts"
  return 1
}

# docker_setting FIELD: returns a field of `docker info` in REPLY. That command starts every plugin of the client, so
# it runs once for each field.
docker_setting() {
  local field=$1 pid=''
  read -r pid 2>/dev/null <"$dockerd_pid_file" || true
  if [[ $pid != "$engine_pid" ]]; then # a restart may have changed any setting
    docker_settings=()
    engine_pid=$pid
  fi
  if [[ -z ${docker_settings[$field]+known} ]]; then
    read_docker_setting "$field" || return
    docker_settings[$field]=$REPLY
  fi
  REPLY=${docker_settings[$field]}
}

# read_docker_setting FIELD: does the same without the table. Forks share the fields that only a restart can change.
read_docker_setting() {
  local field=$1 key=''
  if [[ -n $engine_pid && $field =~ ^(DockerRootDir|DriverStatus)$ ]]; then
    key=docker.$engine_pid.$field
  fi
  if [[ -n $key ]] && find_cached "$key"; then
    return 0
  fi
  REPLY=$(exec timeout 60 docker info --format "{{.$field}}" </dev/null) || return
  if [[ -n $key && -n $REPLY ]]; then # some clients print nothing and succeed if dockerd is not ready
    set_cached "$key" "$REPLY"
  fi
}

# url_decode TEXT: undoes `urlquery`, and returns the result in REPLY. The templates of this folder pass all free text
# through that function, so that a label or a variable with a line break cannot forge another field.
url_decode() {
  REPLY=${1//+/ }
  printf -v REPLY %b "${REPLY//%/\\x}"
}
