# shellcheck shell=bash
# The host's side of a deployment:  bash host.sh CLUSTER HOST TOKEN OPERATION [ARG...]
#
# The `herd` action unpacks this script into a private directory in /run and runs it as root. That directory also holds
# what the operation needs: the host's generated files in tree/, their checksums in tree/SHA256SUMS, and secrets in
# secrets/. TOKEN identifies the deployment.
#
# Exit status: that of the generated script that the operation runs, or 4 if another deployment holds the lock.
set -euo pipefail
umask 022
export LC_ALL=C PATH=$PATH:/usr/sbin:/sbin

readonly cluster=$1 token=$3 operation=$4 work=${0%/*}
export HERD_HOST=$2
shift 4

# Each version of the files is a release, named after its checksums. `current` and `previous` link to releases, and so
# does services/NAME for each service, so that a reboot starts the version of it that was last deployed.
readonly releases=/var/lib/herd/releases/$cluster current=/var/lib/herd/tree/$cluster
readonly lock_file=/run/herd/$cluster.deployment lock_minutes=30 locked=4
[[ ! -d $work/secrets ]] || export HERD_SECRETS=$work/secrets

# shellcheck source=/dev/null # checked separately
. "$work/proxy.sh"

die() {
  printf '%s\n' "${*:2}" >&2
  exit "$1"
}

# --- Deployment lock ---

# Waits for the running operation, which may belong to a deployment that has lost its connection.
enter() {
  mkdir -p /run/herd
  exec 9>"$lock_file.busy"
  flock --wait 900 9 || die 2 "a step of another deployment has been running for more than 15 minutes"
}

holder() { cut -d ' ' -f 1 "$lock_file" 2>/dev/null || true; }

# Exits with the holder's record unless the lock is free, idle for too long, or held by BREAK (a token, or `any`).
require_free() { # BREAK
  local other
  other=$(holder)
  [[ -z $other || $other == "$token" || $other == "$1" || $1 == any ]] ||
    [[ -n $(find "$lock_file" -mmin "+$lock_minutes") ]] || die "$locked" "$(<"$lock_file")"
}

lock() { # OWNER BREAK
  require_free "$2" # without waiting for the holder's current step
  enter
  require_free "$2"
  printf '%s %s\n' "$token" "$1" >"$lock_file"
}

require_lock() {
  enter
  [[ $(holder) == "$token" ]] || die 2 "this deployment lost its lock: the host rebooted, or another deployment took over"
  touch "$lock_file"
}

unlock() { [[ $(holder) != "$token" ]] || rm -f "$lock_file"; }

# --- Probing ---

# section TITLE COMMAND...: prints "STATUS TITLE", followed by the command's output with each line indented.
section() {
  local output status=0
  output=$("${@:2}" 2>&1 </dev/null 9>&-) || status=$?
  printf '%s %s\n' "$status" "$1"
  [[ -z $output ]] || printf ' %s\n' "${output//$'\n'/$'\n' }"
}

is_intact() { cmp --silent "$work/tree/SHA256SUMS" "$1/SHA256SUMS" && (cd "$1" && sha256sum --quiet --check SHA256SUMS); } 2>/dev/null

describe_release() {
  local link
  if [[ $current -ef $HERD_RELEASE ]] && is_intact "$HERD_RELEASE"; then echo current; fi
  for link in "$releases"/services/*; do
    [[ ! $link -ef $HERD_RELEASE ]] || echo "linked ${link##*/}"
  done
}

list_containers() {
  timeout 20 docker ps --all --format '{{.Names}} {{.State}} {{.Image}} {{.Label "org.herdc.cluster"}} {{.Label "org.herdc.service"}}'
}

# probe OWNER BREAK RELEASE TITLE=COMMAND...: takes the lock unless OWNER is empty, and runs each COMMAND, which is a
# generated script with quoted arguments. /run may be mounted with noexec, so the scripts are passed to bash.
probe() {
  local entry kind scheduler
  [[ -z $1 ]] || lock "$1" "$2"
  export HERD_RELEASE=$releases/$3
  cd "$work/tree"
  section release describe_release
  section containers list_containers
  section drained list_drained
  for entry in haproxy/*.settings; do
    [[ -f $entry ]] || continue
    entry=$(basename "$entry" .settings)
    section "certificates $entry" certificates "$entry" 0
  done
  for entry in "${@:4}"; do
    read -r kind scheduler _ <<<"$entry"
    if [[ $kind == launcher ]] && ! has_launched "$scheduler"; then continue; fi
    section "${entry%%=*}" eval "bash ${entry#*=}"
  done
}

# A launcher would wait a minute for a scheduler that this deployment has yet to start.
has_launched() { has_launch_tools && [[ -e $releases/launched-$1 ]]; } # SCHEDULER

has_launch_tools() { command -v curl >/dev/null && command -v jq >/dev/null; }

# --- Releases ---

link() { ln -sfn -- "$1" "$2.herd-new" && mv -T -- "$2.herd-new" "$2"; } # TARGET NAME

# deliver RELEASE SERVICE...: installs the release and makes it current. The SERVICEs already match it.
deliver() {
  local release=$releases/$1 service
  mkdir -p "$releases/services" "${current%/*}"
  if ! is_intact "$release" >/dev/null; then
    rm -rf "$releases/new"
    cp -a "$work/tree" "$releases/new"
    is_intact "$releases/new" || die 1 "the delivered files do not match the manifest"
    sync --file-system "$releases/new"
    rm -rf "$release"
    mv -T "$releases/new" "$release"
  fi
  if [[ ! $current -ef $release ]]; then
    [[ ! -e $current ]] || link "$(readlink "$current")" "$releases/previous"
    link "$release" "$current"
  fi
  for service in "${@:2}"; do link "$release" "$releases/services/$service"; done
  remove_unused_releases
}

remove_unused_releases() {
  local release used
  used=$(find "$current" "$releases" -maxdepth 2 -type l -printf '%l\n')
  for release in "$releases"/*; do
    [[ ! ${release##*/} =~ ^[0-9a-f]{16}$ || $used == *"$release"* ]] || rm -rf "$release"
  done
}

# --- Running the generated scripts ---

# Runs a command with its output in a file, so that it finishes even if the connection is lost. Then prints the output
# without the secrets, which a failing container may have logged.
capture() {
  local output status=0 file secret
  "$@" >"$work/output" 2>&1 </dev/null 9>&- || status=$?
  output=$(tr -d '\0' <"$work/output")
  for file in "$work"/secrets/*; do
    [[ -f $file ]] || continue
    while IFS= read -r secret || [[ -n $secret ]]; do
      ((${#secret} < 4)) || output=${output//"$secret"/********}
    done <"$file"
  done
  printf '%s\n' "$output" || true
  return "$status"
}

run() { capture "$HERD_RELEASE/$1" "${@:2}"; } # SCRIPT [ARG...]

update() { # SERVICE [OPTION...]
  local routes=$HERD_RELEASE/haproxy/$1.cfg
  [[ ! -f $routes || " $* " == *' --force '* ]] || require_new_servers "$1" "$routes"
  run "core/$1.sh" "${@:2}"
  link "$HERD_RELEASE" "$releases/services/$1"
  sync "$releases/services"
}

remove() { # GROUP SERVICE
  run "core/$1-up.sh" --remove "$2"
  rm -f "$releases/services/$2"
}

pull() { # SERVICE...
  local service status=0
  for service in "$@"; do run "core/$service.sh" --pull || status=$?; done
  return "$status"
}

# Runs the deployed version of a job, if its files match SHA256SUMS. This needs no deployment lock.
run_job() { # JOB
  local release=$releases/services/$1
  (cd "$release" && sha256sum --quiet --check "$work/SHA256SUMS") &>/dev/null ||
    die 2 "this version of it is not deployed; run \`herdc deploy --only $1\` first"
  capture "$release/core/$1.sh" --run
}

# Runs a script of the files that were sent, without installing them. This needs no deployment lock.
run_script() { capture bash "$work/tree/$1" "${@:2}"; } # SCRIPT [ARG...]

load() { capture docker load --quiet --input "$1"; } # FILE

install_launch_tools() { apt-get update && DEBIAN_FRONTEND=noninteractive apt-get install --yes --no-install-recommends curl jq; }

launch() { # SCHEDULER SCRIPT [ARG...]
  has_launch_tools || capture install_launch_tools
  run "${@:2}"
  touch "$releases/launched-$1"
}

trap '' PIPE HUP
case $operation in
  lock | unlock | probe | drain | recheck | resume | hand_over | certificates | run_job | run_script) "$operation" "$@" ;;
  deliver) require_lock && deliver "$@" ;;
  run | update | remove | pull | load | launch)
    require_lock
    export HERD_RELEASE=$releases/$1
    "$operation" "${@:2}"
    ;;
  *) die 2 "unknown operation $operation" ;;
esac
