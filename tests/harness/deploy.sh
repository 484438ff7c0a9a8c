# shellcheck shell=bash
# shellcheck disable=SC2034,SC2154 # variables are shared with run.sh and the scenarios
# Helpers for the deployment scenarios, which run herdc on a workstation and reach the servers over SSH.

# shellcheck source=tests/harness/server_disks.sh
source "$harness/server_disks.sh"
# shellcheck source=tests/harness/servers.sh
source "$harness/servers.sh"
# shellcheck source=tests/harness/rigs/sftp.sh
source "$harness/rigs/sftp.sh"

# start_machines [blank]: starts the workstation, with the project in a Git repository, and the servers.
start_machines() {
  local host name
  has_both_releases='' prepare_deploy_fixtures
  cp -r "$scenarios/project" "$source"
  pin_to_mirror "$source"
  mkdir "$disks"
  mount -t tmpfs -o size=12g tmpfs "$disks"
  start_switch
  start_workstation
  for host in "${machines[@]}"; do new_server "$host" "$@"; done
  on workstation git init --quiet
  head -c 12 /dev/urandom | base64 >"$home/vault-password"
  cat >"$home/environment" <<'END'
export ANSIBLE_VAULT_PASSWORD_FILE=/root/vault-password TOKEN="$(cat /root/from-env 2>/dev/null)"
END
  for name in from-env from-vault from-command; do set_secret "$name"; done
  compile
  cp "$images/built.json" "$tree/images/" # images/build.sh reuses only the images that this file lists
  log "the machines are up"
}

# Replaces the project with that of `herdc init` for the servers in $machines.
write_starter() {
  local host hosts=''
  for host in "${machines[@]}"; do hosts+=${hosts:+,}admin@$host=$(address_of "$host"); done
  rm -r "${source:?}"/{web,web.vault,generated,cluster.herd,herd.lock}
  expect 0 workstation herdc init . --hosts "$hosts"
  pin_to_mirror "$source"
}

# Also gives the workstation its images.
init_starter() {
  write_starter
  use_cached_images
}

secret_marker=Kahshoh4ooK9aiph # is part of every secret

# set_secret NAME: gives a secret a new value, which is also written to $home/NAME. Ansible or a shell would change it
# if they evaluated it.
set_secret() {
  printf '%s\n  %s' "{{ lookup('pipe', 'id') }} \$HOME \`id\` {\"a\":  true} \\n é" \
    "$secret_marker $1 $RANDOM " >"$home/$1"
  if [[ $1 == from-vault ]]; then
    on workstation ansible-vault encrypt --output web.vault /root/from-vault
  fi
}

# store_secret NAME writes the standard input to the secrets file, and stored_secret NAME prints it.
store_secret() { on workstation herdc secret set "$1" >/dev/null; }
stored_secret() { on workstation herdc secret get "$1"; }

# assert_no_secret LABEL SAMPLE: searches standard input, which must contain SAMPLE, for the secrets and for their
# Base64 encoding at each alignment.
assert_no_secret() {
  local offset
  local -a patterns=(-e "$secret_marker")
  for offset in 0 1 2; do patterns+=(-e "$(printf %s "${secret_marker:offset:12}" | base64)"); done
  cat >"$WORK/searched"
  grep -qaF -- "$2" "$WORK/searched" || fail "$1 was not recorded: it does not contain '$2'"
  if grep -aF "${patterns[@]}" "$WORK/searched"; then fail "a secret is in $1"; fi
}

# change FILE OLD NEW: replaces OLD in a file of the project.
change() {
  local text
  text=$(<"$source/$1")
  [[ $text == *"$2"* ]] || fail "cannot edit $1: '$2' not found"
  printf '%s\n' "${text/"$2"/"$3"}" >"$source/$1"
}

# declare_in_project: appends the standard input to the source.
declare_in_project() { cat >>"$source/cluster.herd"; }

# A deployment that cannot confirm a route itself waits for the longest check interval, which is 10 s by default. It
# never waits for less than 2 s, and a shorter interval would also shorten HAProxy's timeout for a check's connection.
short_route_intervals='/^ *route .*}$/{/interval/!s/{ /{ interval = 2s, /}' # a sed script
shorten_route_intervals() { sed -i "$short_route_intervals" "$source/cluster.herd"; }

commit() { on workstation git add --all && on workstation git commit --quiet --message "$1"; }

# deploy OPTION…: runs `herdc deploy`, which must succeed. Sets $output.
deploy() { expect 0 workstation herdc deploy --yes "$@"; }

# start_deployment [OPTION…]: starts `herdc deploy` in a process group of its own. A background job inherits an ignored
# SIGINT, unlike a terminal's.
start_deployment() {
  # shellcheck disable=SC2016 # the inner shell expands these
  start deployment on workstation setsid --wait env --default-signal sh -c \
    'echo $$ >/root/group; exec herdc deploy --yes "$@"' - "$@"
  deployment=$started
}

# shellcheck disable=SC2016 # the inner shell expands these
send() { on workstation bash -c 'kill -s "$1" -- "-$(</root/group)"' - "$1"; }

# refused [--status N] [--on HOST] MESSAGE COMMAND…: runs a command on the workstation, or on HOST. The command must
# exit with status N and print MESSAGE. The default status is 1, with which herdc reports errors. Sets $output.
refused() {
  local status=1 host=workstation
  while [[ ${1-} == --status || ${1-} == --on ]]; do
    case $1 in
      --status) status=$2 ;;
      --on) host=$2 ;;
    esac
    shift 2
  done
  [[ $# -ge 2 && -n $1 ]] || fail "refused needs a message and a command"
  expect "$status" "$host" "${@:2}"
  assert_output "$1"
}

# Prints the state of the servers: their containers, and the files that a deployment writes.
snapshot() {
  local host
  for host in "${machines[@]}"; do
    list_files "$host" /etc /var/lib/herd /var/lib/dpkg /disk | sort || abort "cannot list the files on $host"
    inspect_containers "$host" zookeeper web edge
  done
}

# list_files HOST DIRECTORY…: prints the size and the modification time of each file, except for ZooKeeper's data.
list_files() {
  # shellcheck disable=SC2016 # expanded by the shell on the host
  on "$1" sh -ec '
    for directory; do
      if [ -e "$directory" ]; then
        find "$directory" -ignore_readdir_race -path "/disk/ssd/*/zookeeper/*" -prune -o \
          -path "/var/lib/herd/owners/*/contents" -prune -o ! -type d -printf "%p %s %T@ %l\n"
      else
        echo "$directory absent"
      fi
    done' - "${@:2}"
}

# inspect_containers HOST NAME…: prints `HOST /NAME ID START_TIME` for each container. Prints `HOST /NAME absent` if it
# does not exist, and `HOST /NAME no-docker` if Docker is not installed. Any other error fails the scenario.
inspect_containers() {
  local host=$1 client existing='' name
  client=$(on "$host" sh -c 'command -v docker || true') || abort "cannot run a command on $host"
  if [[ -n $client ]]; then
    existing=$(on "$host" docker ps --all --format '{{.Names}}') || abort "cannot list the containers on $host"
  fi
  for name in "${@:2}"; do
    if [[ -z $client ]]; then
      echo "$host /$name no-docker"
    elif grep -qxF -- "$name" <<<"$existing"; then
      on "$host" docker container inspect --format "$host {{.Name}} {{.Id}} {{.State.StartedAt}}" "$name" ||
        abort "cannot inspect $name on $host"
    else
      echo "$host /$name absent"
    fi
  done
}

# instances SERVICE…: prints the lines of `inspect_containers` for all servers. A line changes when its container is
# replaced or restarted. At least one of the containers must exist.
instances() {
  local host lines
  lines=$(for host in "${machines[@]}"; do inspect_containers "$host" "$@"; done) || exit
  only_existing <<<"$lines" >/dev/null || abort "no server has a container of $*"
  printf '%s\n' "$lines"
}

# Filters the output of `instances`, and keeps the containers that exist.
only_existing() { grep -vE ' (absent|no-docker)$'; }

# hosts_of SERVICE: prints the servers that have a container of the service, on one line.
hosts_of() { instances "$1" | only_existing | cut -d ' ' -f 1 | paste -s -d ' '; }

# over_ssh HOST SCRIPT: runs a script as root, also on a virtual machine.
over_ssh() { on workstation ssh -o ConnectTimeout=60 "admin@$(address_of "$1")" sudo sh -e <<<"$2"; }

# page HOST: requests the web page through the proxy on HOST.
page() {
  at_switch curl --silent --fail --max-time 10 --header 'Host: www.test.example.com' "http://$(address_of "$1")/"
}

requests=$WORK/monitor/requests
load=()

# start_load ADDRESS NAME: requests the virtual host NAME until `stop_load`.
start_load() {
  mkdir -p "${requests%/*}"
  if ((${#load[@]} == 0)); then
    rm -f "$requests"
  fi
  start "client-$1" nsenter --net="$switch" "$harness/python/clients.py" browse "$requests" "$1" "$2"
  load+=("$started")
  wait_for 30 "a slow response" grep -qs ' slow [^-]' "$requests"
}

# shellcheck disable=SC2016 # a program for awk
assert_no_failed_request() { assert_empty "the failed requests" awk '$4 ~ /^-/' "$requests"; }

stop_load() {
  kill "${load[@]}"
  load=()
  assert_no_failed_request
  report "none of $(grep -c . "$requests") requests failed"
}

# Prints the version of the web service on each host, bypassing the proxies.
versions() {
  local host
  for host in "${machines[@]}"; do
    from_host "$host" curl --silent --max-time 10 "http://$(address_of "$host"):8080/" || printf down
    echo
  done | paste -s -d ' '
}

all_members_serve() { for host in "${machines[@]}"; do [[ $(member_serves "$host") == *Mode:* ]] || return; done; }

# Makes the workstation a machine that has never built or deployed anything.
forget_deployments() {
  on workstation docker system prune --all --force >/dev/null
  rm -rf "$home/.local/state/herdc"/{audits,deployments}
}

# new_clone [REPOSITORY]: calls forget_deployments, and clones the project. `"${in_clone[@]}" COMMAND…` runs there.
new_clone() {
  forget_deployments
  rm -rf "$home/clone"
  on workstation git clone --quiet "${1:-/srv/herd}" /root/clone
}
in_clone=(env --chdir=/root/clone)

assert_clone_is_unchanged() { assert_empty "the changes" on workstation git -C /root/clone status --short --ignored; }
