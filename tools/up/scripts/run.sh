#!/usr/bin/env bash
# Runs the Compose project in this directory. `herdc up` generates this file and appends the steps of the cluster.
#
#   run.sh check                      Only look for Docker and Compose
#   run.sh up PROJECT_DIR [OPTION…]   Build the images, with these options of build.sh, and start the containers
#   run.sh down [--volumes]           Remove the containers and the copies of the secrets; the option adds the data and
#                                     the local values of the secrets
#
# Exit status: 0 success, 1 a build or a container failed, 2 could not run.
set -euo pipefail

project='' # name in Compose
sources='' # directory of the herd sources
compose=() # the Compose command
directory=$(realpath -- "$(dirname -- "${BASH_SOURCE[0]}")")

# shellcheck source=/dev/null # a copy of the runtime's common/templates.sh
source "$directory/templates.sh"

die() { # STATUS MESSAGE
  printf 'herdc: %s\n' "$2" >&2
  exit "$1"
}

find_programs() {
  local output
  command -v docker >/dev/null ||
    die 2 "\`docker\` was not found; on Debian, install docker.io, and since Debian 13 also docker-cli"
  if docker compose version >/dev/null 2>&1; then
    compose=(docker compose)
  elif output=$(docker-compose version --short 2>/dev/null) && [[ $output != 1.* ]]; then
    compose=(docker-compose)
  else
    die 2 'Docker Compose 2 or later was not found; see https://docs.docker.com/compose/install/'
  fi
  output=$(timeout 20 docker version --format '{{.Server.Version}}' 2>&1) ||
    die 2 "cannot use Docker; it must be running, and your user must have access to it: $output"
  unset "${!COMPOSE_@}"
}

in_project() { "${compose[@]}" --file "$directory/compose.yaml" "$@"; }

container_of() { # SERVICE
  docker ps --all --quiet --filter "label=com.docker.compose.project=$project" \
    --filter "label=com.docker.compose.service=$1" --filter label=com.docker.compose.oneoff=False
}

# --- Secrets ---

# Prints the local value of a secret. herdc has made sure that one of the two files has it.
from_local() { # NAME
  if [[ -n ${HERD_SECRETS-} && -e $HERD_SECRETS/$1 ]]; then
    cat -- "$HERD_SECRETS/$1"
  else
    cat -- "$directory/local-secrets/$1"
  fi
}

from_template() { fill_template "$1" stored_secret && printf '%s' "$REPLY"; }

# stored_secret NAME: returns the file of a secret in REPLY.
stored_secret() { REPLY=$directory/secrets/$1; }

# Stores a secret, and sets HERD_DIGEST_NUMBER. Any user in a container can read the file, but on this machine the
# directory is private.
secret() { # NUMBER NAME SOURCE…
  local file=$directory/secrets/$2 new=$directory/secrets/.new digest
  if ! "${@:3}" >"$new" || [[ ! -s $new ]]; then
    rm -f -- "$new"
    die 2 "secret $2 is unreadable or empty; check its file in HERD_SECRETS"
  fi
  chmod 0444 -- "$new"
  if cmp --silent -- "$new" "$file"; then rm -f -- "$new"; else mv -fT -- "$new" "$file"; fi
  digest=$(sha256sum <"$file")
  export "HERD_DIGEST_$1=${digest%% *}"
}

# Sets HERD_SECRET_NUMBER to a secret without one trailing newline. The builder does not receive the variable.
secret_variables=()
export_secret() { # NUMBER NAME
  local file=$directory/secrets/$2 value
  if LC_ALL=C IFS= read -r -d '' value <"$file" || ! iconv -f UTF-8 -t UTF-32 <"$file" >/dev/null 2>&1; then
    die 2 "secret $2 cannot be the value of a variable, because it is not UTF-8 text; list it in \`secrets\`"
  fi
  secret_variables+=("HERD_SECRET_$1=${value%$'\n'}")
}

# --- Steps ---

build_images() {
  local script=$directory/images/build.sh
  local -x HERD_BUILD_SECRETS=$directory/secrets
  [[ -e $script ]] || return 0
  if [[ -e $directory/images/unlocked.sh ]] && ! "$script" --project="$sources" --dry-run >/dev/null 2>&1; then
    printf 'The builds that herd.lock records are not available, so the images are built from their Dockerfiles.\n'
    script=$directory/images/unlocked.sh
  fi
  # These builds are not meant for herd.lock.
  "$script" --project="$sources" "$@" | sed -u '/herdc lock --built/d' || die 1 'the images were not built'
}

# Creates a volume that belongs to a user. The image may have no `chown`, so the owner comes from an archive.
create_volume() { # NAME UID:GID IMAGE
  local volume=${project}_$1 helper status=0
  ! docker volume inspect "$volume" >/dev/null 2>&1 || return 0
  docker volume create --label "com.docker.compose.project=$project" --label "com.docker.compose.volume=$1" \
    "$volume" >/dev/null
  if helper=$(docker create --network=none --entrypoint=/none --volume="$volume:/herd-volume:nocopy" "$3"); then
    tar --create --directory="$directory" --no-recursion --numeric-owner --owner="${2%:*}" --group="${2#*:}" \
      --mode=0750 --transform='s/.*/herd-volume/' secrets | docker cp - "$helper:/" >/dev/null || status=1
    docker rm --volumes "$helper" >/dev/null
    ((status != 0)) || return 0
  fi
  docker volume rm "$volume" >/dev/null
  die 1 "cannot create the volume $1"
}

report_failure() { # SERVICE…
  in_project logs --tail 20 "$@" >&2 || true
  die 1 "$* did not start; the other containers keep running until \`herdc down\`"
}

# The steps run one at a time, because a single `up` would repeat the finished jobs.
launch() { # [--wait] SERVICE…
  local output
  if ! output=$(in_project --progress quiet up --detach --no-deps --remove-orphans "$@" 2>&1); then
    if [[ $1 == --wait ]]; then
      shift
    fi
    printf '%s\n' "$output" >&2
    [[ ! $output =~ (address|port is)\ already ]] || die 1 "the port of $1 is in use; choose another with \`--port\`"
    report_failure "$@"
  fi
}

start() { # SERVICE…
  launch --wait "$@"
  printf '%s: running\n' "$@"
}

# Starts services that may exit with status 0, which `--wait` takes for a failure.
start_or_complete() { # SERVICE…
  local name container
  launch "$@"
  for name in "$@"; do
    container=$(container_of "$name")
    timeout 3 docker wait "$container" >/dev/null || true
    case $(docker container inspect --format '{{.State.Status}} {{.State.ExitCode}}' "$container") in
      'exited 0') printf '%s: completed\n' "$name" ;;
      running* | restarting*) printf '%s: running\n' "$name" ;;
      *) report_failure "$name" ;;
    esac
  done
}

run_job() { # SERVICE
  local container
  in_project --progress quiet up --no-start --no-deps --remove-orphans "$1" || report_failure "$1"
  container=$(container_of "$1")
  if [[ $(docker container inspect --format '{{.State.Status}} {{.State.ExitCode}}' "$container") != 'exited 0' ]]; then
    docker start --attach "$container" || die 1 "job $1 failed, so the remaining containers were not started"
  fi
  printf '%s: succeeded\n' "$1"
}

# Waits until each route has a task that passes the proxy's check, because most apps have no check that Docker runs.
await_routes() { # PROXY BACKEND…
  local container waiting deadline=$((SECONDS + 60))
  container=$(container_of "$1")
  while :; do
    # The columns are the backend and the result of the server's last check. Source: HAProxy's management guide, 9.1.
    waiting=$(timeout 20 docker exec --interactive "$container" socat -t 5 - \
      UNIX-CONNECT:/run/haproxy/admin.sock <<<'show stat -1 4 -1' |
      awk -F , -v names="${*:2}" '$37 ~ /L[467]OK/ { ready[$1] = 1 }
        END { for (i = split(names, name, " "); i > 0; --i) if (!(name[i] in ready)) printf " %s", name[i] }') ||
      report_failure "$1"
    [[ -n $waiting ]] || return 0
    check_running
    if ((SECONDS >= deadline)); then
      printf 'herdc: warning: after 60 s, no task passes the health check of:%s\n' "$waiting" >&2
      return 0
    fi
  done
}

# Compose counts a container without a health check as started even if it exits soon afterwards.
check_running() {
  local -a crashing
  sleep 1
  mapfile -t crashing < <(docker ps --filter "label=com.docker.compose.project=$project" --filter status=restarting \
    --format '{{.Label "com.docker.compose.service"}}')
  if ((${#crashing[@]} > 0)); then
    report_failure "${crashing[@]}"
  fi
}

show_url() { # LABEL SERVICE PORT PREFIX SUFFIX
  local address
  address=$(docker port "$(container_of "$2")" "$3") || report_failure "$2"
  printf '  %-30s %s\n' "$1" "$4${address##*:}$5"
}

up() {
  sources=$1
  (umask 077 && mkdir -p -- "$directory/secrets")
  read_secrets
  build_images "${@:2}"
  create_volumes
  if ((${#secret_variables[@]} > 0)); then
    export "${secret_variables[@]}"
  fi
  start_all
  check_running
  printf '\nThe cluster is running.\n'
  show_urls
  printf "\nRun \`%s --project-name %s logs --follow\` for the logs, and \`herdc down\` to stop.\n" \
    "${compose[*]}" "$project"
}

down() {
  "${compose[@]}" --progress quiet --project-name "$project" down --remove-orphans "$@" || exit 1
  rm -rf -- "$directory/secrets" "$directory/config"
  if (($# == 0)); then
    printf "Stopped %s. Its data is kept; \`herdc down --volumes\` deletes it.\n" "$project"
  else
    rm -rf -- "$directory/local-secrets"
    printf 'Stopped %s, and deleted its data.\n' "$project"
  fi
}

main() {
  find_programs
  case ${1-} in
    check) ;;
    up) up "${@:2}" ;;
    down) down "${@:2}" ;;
    *) die 2 'expected check, up or down' ;;
  esac
}
