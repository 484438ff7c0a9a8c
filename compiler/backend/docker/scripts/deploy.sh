# shellcheck shell=bash
# --- The host's side of a deployment ---

host='' token='' work=''
present_name=$deployment # the name under which the host knows this deployment; another one before a take-over

# Each version of the files is a release, named after its checksums. `current` and `previous` link to releases, and so
# does services/NAME for each service, so that a reboot starts the version of it that was last deployed.
# former/NAME links to the release of the version before that.
readonly releases=$state_root/releases/$deployment current=$state_root/tree/$deployment
readonly lock_file=/run/herd/$deployment.deployment
readonly locked=4 foreign=5 # exit statuses

deploy_usage() {
  cat <<END
Usage: bash DIRECTORY/${0##*/} DEPLOYMENT IDENTITY HOST TOKEN OPERATION [ARG...]

Run one step of a deployment on this host, and report the result as JSON lines. \`herdc deploy\` and the
playbook copy this script to a private directory and run it as root. See "Host reports" in herdc's reference.

Exit status: that of the script that ran, 4 another deployment holds the lock, 5 the host belongs to another deployment.
END
}

# --- Identification ---

refuse() { # REASON
  report_string error "$1"
  report_list changes "${rivals[@]}"
  [[ -z $claimable ]] || report_flag claimable
  print_report host "$host"
  die "$foreign" "$1"
}

# admit SERVICE...: exits unless this deployment may run the services here, after the take-over if one is requested.
admit() {
  find_conflict "$@"
  [[ -n $conflict ]] || return 0
  can_take_over || refuse "$conflict; $cannot_merge"
  [[ -n $taking_over ]] || refuse "$conflict"
  ((${#rivals[@]} == 0)) || present_name=${!rivals[*]}
}

identify() { # SERVICE...
  local line='' action=keep
  local -a admitted addresses
  admit "$@"
  [[ -z $conflict ]] || action='take over'
  [[ ! -f $owners/$present_name/record ]] || IFS= read -r line <"$owners/$present_name/record" || true
  report_string action "$action"
  report_list changes ${conflict:+"$conflict"}
  report_string record "$line"
  report_string architecture "$architecture"
  report_string machine "$(</proc/sys/kernel/random/boot_id) $HOSTNAME"
  mapfile -t addresses < <(ip -o -4 address show scope global 2>/dev/null | awk '{ sub("/.*", "", $4); print $4 }')
  report_list addresses "${addresses[@]}"
  [[ ! -e $drained_marker ]] || report_flag is_drained
  grep -qsxF -- "# herd begin $present_name" /etc/hosts || report_flag is_new
  if grep -qsF -- "@$present_name " /etc/herd/firewall/*.rules; then
    mapfile -t admitted < <(sed -n "/^# herd begin $present_name\$/,/^# herd end /s/^[0-9.]* //p" /etc/hosts | tr ' ' '\n')
    report_list admits "${admitted[@]}"
  fi
  print_report host "$host"
}

record() { # SERVICE...
  taking_over=yes admit "$@"
  [[ ! -f $owners/$present_name/record ]] || cat -- "$owners/$present_name/record" >&"$report_fd"
}

# Installs the file `record`. If that is empty, as it is from the playbook, marks the present record as stale instead.
store_record() {
  local file=$owners/$deployment/record
  find_conflict
  [[ -z $conflict ]] || return 0 # the run has ended before its take-over
  if [[ -s $work/record ]]; then
    claim && install -m 0600 -- "$work/record" "$file.herd-new" && sync -- "$file.herd-new" && mv -T -- "$file.herd-new" "$file"
  elif [[ -f $file ]]; then
    sed -i -E '1s/^([0-9]+) (stale )?/\1 stale /' -- "$file"
  fi
}

take_over() { # SERVICE...
  taking_over=yes
  admit "$@"
  take_over_host "$@"
}

# --- Deployment lock ---

# Waits for the running operation, which may belong to a deployment that has lost its connection. Descriptor 9 holds that
# lock until this script exits, so commands that may start a daemon run with `9>&-`.
enter() {
  [[ -d /run/herd ]] || mkdir -p /run/herd
  exec 9>"$lock_file.busy"
  flock --wait 900 9 || die "$could_not_run" "a step of another deployment has been running for more than 15 minutes"
}

holder_token='' holder='' holder_identity=''

# Tests whether this run holds the lock, and sets the variables above.
holds_lock() {
  holder_token='' holder='' holder_identity=''
  { read -r holder_token holder && read -r holder_identity; } 2>/dev/null <"$lock_file" || true
  [[ $holder_token == "$token" ]]
}

# Reports the holder and exits, unless the lock is free, idle for too long, or held by BREAK (a token, or `any`).
require_free() { # BREAK
  ! holds_lock && is_lock_active "$lock_file" || return 0
  [[ ${holder_identity:-$identity} == "$identity" || -n $taking_over ]] ||
    refuse "this host is locked by $(describe_identity "$holder_identity")"
  [[ $1 != "$holder_token" && $1 != any ]] || return 0
  [[ $holder != '{'*:*'}' ]] || report_members=,${holder:1:-1}
  [[ $holder == *'"token":'* ]] || report_string token "$holder_token"
  print_report lock "$host"
  die "$locked" "another deployment holds the lock: $holder"
}

lock() { # OWNER BREAK
  require_free "$2" # without waiting for the holder's current step
  enter
  # Ctrl-C does not end that wait. The write fails if the caller has gone, in which case nobody would release the lock.
  echo >&2 || exit "$could_not_run"
  require_free "$2"
  printf '%s %s\n%s\n' "$token" "${1//$'\n'/}" "$identity" >"$lock_file"
}

require_lock() {
  enter
  holds_lock || die "$could_not_run" "this deployment lost its lock: the host rebooted, or another deployment took over"
  touch --no-create "$lock_file"
}

# Does not wait for a running operation, so that Ctrl-C takes effect at once. The next `lock` waits for it.
unlock() {
  local status=0
  if ! holds_lock; then
    [[ ! -s $work/record ]] || die "$could_not_run" "this deployment lost its lock: the host rebooted, or another deployment took over"
    return 0
  fi
  [[ ! -f $work/record ]] || store_record || status=$failed
  log_command || status=$failed
  rm -f "$lock_file"
  return "$status"
}

# --- Releases ---

is_intact() { # DIRECTORY
  [[ -f $1/SHA256SUMS && $(<"$1/SHA256SUMS") == "$(<"$work/tree/SHA256SUMS")" ]] &&
    (cd "$1" && exec sha256sum --status --check SHA256SUMS 2>/dev/null)
}

# deliver RELEASE SERVICE...: installs the release and makes it current. The SERVICEs already match it.
deliver() {
  local release=$releases/$1 service
  admit "${@:2}"
  # First, so that a deployment can repair a host whose disk is full.
  [[ ! -e $current || ! -f $work/tree/images/gc.sh ]] || bash "$work/tree/images/gc.sh" >&2 9>&- || true
  claim
  mkdir -p "$releases"/{services,former} "${current%/*}"
  if ! is_intact "$release"; then
    rm -rf "$releases/new"
    cp -a "$work/tree" "$releases/new"
    is_intact "$releases/new" || die "$failed" "the delivered files do not match the manifest"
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

run_with_json() { bash "$1" --json "${@:2}"; } # SCRIPT [ARG...]

run() { # SCRIPT [ARG...]
  local runner=run_with_json
  case $1 in
    images/gc.sh) runner=as_log ;;
    slaves/*/provision.sh)
      admit agent:
      claim agent:
      ;;
  esac
  capture "$runner" "$HERD_RELEASE/$1" "${@:2}"
}

update() { # SERVICE [OPTION...]
  local routes=$HERD_RELEASE/haproxy/$1.cfg deployed status=0
  admit "$1"
  [[ ! -f $routes || " $* " == *' --force '* ]] || require_new_servers "$1" "$routes"
  deployed=$(readlink -- "$releases/services/$1") || deployed=$HERD_RELEASE
  run "core/$1.sh" "${@:2}" || status=$?
  if ((status == failed)) && [[ $deployed != "$HERD_RELEASE" ]] && has_new_secrets "$deployed" "$1"; then
    # Other services may already have stopped accepting the previous secrets. If the new ones fail too, this rolls back.
    echo "deploying the previous version of $1 with the new secrets" >&2
    run_release "$deployed" "$@" || true
  fi
  ((status == 0)) || return "$status"
  mkdir -p "$releases/former"
  link "$deployed" "$releases/former/$1"
  link "$HERD_RELEASE" "$releases/services/$1"
  sync "$releases/services"
}

# Tests whether a service has a copy of a delivered secret with another value. A job has nothing running to repair.
has_new_secrets() { # RELEASE_DIRECTORY SERVICE
  local file
  [[ -e $1/core/$2.sh && ! -e $state_root/jobs/$2/definition ]] || return 1
  for file in "$state_root"/{secrets,env-secrets}/"$2"/*; do
    [[ ! -f $file || ! -f $work/secrets/${file##*/} ]] || cmp --silent -- "$file" "$work/secrets/${file##*/}" || return 0
  done
  return 1
}

# Runs the script of a service from an earlier release. Its report is left out, because it describes another version.
run_release() { # RELEASE_DIRECTORY SERVICE [OPTION...]
  local file status=0
  for file in "$state_root"/{secrets,env-secrets}/"$2"/*; do # the source may no longer have each of its secrets
    [[ ! -f $file || -e $work/secrets/${file##*/} ]] || cp -- "$file" "$work/secrets/"
  done
  HERD_RELEASE=$1 collect run_with_json "$1/core/$2.sh" "${@:3}" || status=$?
  printf %s "$captured_log" >&2 || true
  return "$status"
}

# Deploys the version that the last `update` of a service has replaced.
revert() { # SERVICE [OPTION...]
  local former
  admit "$1"
  former=$(readlink -e -- "$releases/former/$1") || true
  [[ -n $former && ! $former -ef $HERD_RELEASE ]] ||
    die "$could_not_run" "this host has no other version of $1"
  run_release "$former" "$@"
  link "$former" "$releases/services/$1"
  sync "$releases/services"
}

# Runs the script that last deployed a service.
run_deployed() { # SERVICE [OPTION...]
  admit "$1"
  HERD_RELEASE=$(readlink -e -- "$releases/services/$1") || die "$could_not_run" "$1 has not been deployed to this host"
  run "core/$1.sh" "${@:2}"
}

# Reports the state of a service for the built-in gate. This needs no deployment lock.
member() { # RELEASE SERVICE
  HERD_RELEASE=$(readlink -e -- "$releases/services/$2") || HERD_RELEASE=$releases/$1
  [[ -e $HERD_RELEASE/core/$2.sh ]] || die "$could_not_run" "$2 has not been deployed to this host"
  export HERD_RELEASE
  run "core/$2.sh" --status
}

remove() { # GROUP SERVICE
  local script=core/herd.retire.sh
  [[ ! -e $HERD_RELEASE/core/$1-up.sh ]] || script=core/$1-up.sh
  run "$script" --remove "$2"
  rm -f "$releases"/{services,former}/"$2"
}

pull() { # SERVICE...
  local service status=0
  for service in "$@"; do run "core/$service.sh" --pull || status=$?; done
  return "$status"
}

# Runs the deployed version of a job, if its files match SHA256SUMS. This needs no deployment lock.
run_job() { # JOB [--dry-run] [-- ARGUMENT...]
  local release=$releases/services/$1
  (cd "$release" && sha256sum --quiet --check "$work/SHA256SUMS") &>/dev/null ||
    die "$could_not_run" "this version of it is not deployed; run \`herdc deploy --only $1\` first"
  capture as_log "$release/core/$1.sh" --run "${@:2}"
}

# Runs a script of the files that were sent, without installing them. This needs no deployment lock.
run_script() { capture as_log bash "$work/tree/$1" "${@:2}"; } # SCRIPT [ARG...]

load() { docker load --quiet; }

# Prints the number of these layers, from the bottom up, that an image on this host starts with.
count_layers() { # DIGEST...
  local chains count=$#
  chains=$(docker image ls --all --quiet --no-trunc | sort -u | xargs -r docker image inspect --format '={{join .RootFS.Layers " "}}') || true
  until ((count == 0)) || [[ $chains == *"=${*:1:count}"* ]]; do count=$((count - 1)); done
  echo "$count" >&"$report_fd"
}

has_launch_tools() { command -v curl >/dev/null && command -v jq >/dev/null; }

install_launch_tools() { apt-get update && DEBIAN_FRONTEND=noninteractive apt-get install --yes --no-install-recommends curl jq; }

launch() { # SCHEDULER [SCRIPT ARG...]
  has_launch_tools || capture as_log install_launch_tools
  (($# == 1)) || forwards_log=yes run "${@:2}"
  touch "$releases/launched-$1"
}

deploy_main() {
  local operation=${5-}
  case ${1-} in --help | -h) deploy_usage && return ;; esac
  [[ -n $operation && -n $4 && $identity == *:*:* && $deployment =~ ^[^./][^/]*$ ]] ||
    die "$could_not_run" "expected a deployment, its identity, a host, a token and an operation; see --help"
  host=${3,,} token=$4 work=$0
  [[ $work == /* ]] || work=$PWD/$work
  work=${work%/*}
  shift 5
  umask 022
  trap '' PIPE HUP
  export HERD_HOST=$host PATH=$PATH:/usr/sbin:/sbin
  [[ ! -d $work/secrets ]] || export HERD_SECRETS=$work/secrets
  [[ ! -e $drained_marker ]] || export HERD_DRAINED=yes
  start_reports
  read_secrets
  # Each operation is the function of that name. This checks its preconditions, and consumes the common arguments.
  case $operation in
    identify | probe | lock | record) [[ ${1-} != --take-over ]] || { taking_over=yes && shift; } ;;
    unlock) ;;
    drain | recheck | resume | restore_routes | hand_over | routes | certificates) admit ;;
    run_job | run_script | count_layers | rebooted | log_command | read_log | check_reinstall | read_os | measure | member) admit ;;
    take_over | deliver) require_lock ;;
    mark | exclude | reboot | fetch_os | reinstall | end_adoptions | prune_adopted)
      require_lock
      admit
      ;;
    run | run_deployed | update | revert | remove | pull | load | launch)
      require_lock
      admit
      export HERD_RELEASE=$releases/$1
      shift
      ;;
    *) die "$could_not_run" "unknown operation $operation" ;;
  esac
  "$operation" "$@"
}
