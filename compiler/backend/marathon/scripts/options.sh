# shellcheck shell=bash
# --- Command line ---

usage() {
  cat <<END
Usage: ${0##*/} [--plan | --status | --rollback] [OPTION]... [APP]...

Deploy the apps of cluster $cluster to Marathon in dependency order, from the JSON files next to this script. If APPs are
given, only those are deployed. The script is idempotent.

Options:
  --plan               Show what would be done (dry run)
  --status             Print the status of each app
  --rollback           Restore the previous configuration of the given apps
  --prune              Remove this cluster's apps that are no longer declared, unless they have persistent volumes
  --remove=ID          Launch nothing, and remove only this app, which is no longer declared
  --destroy=ID         Let --prune remove the app ID, which deletes the data in its persistent volumes
  --restart=APP        Replace the tasks of APP even if it has not changed, so that they read a new secret
  --instances=keep     Keep the instance count of manually scaled apps (default)
  --instances=set      Reset the instance count to the declared value
  --wait SECONDS       Timeout for each app to become healthy (default: $wait_seconds)
  --force              Override a deployment that is in progress
  --adopt              Take over an app that was deployed manually
  --scheduler NAME     Act only on this Marathon service
  --marathon URL       Use this Marathon address (default: \$HERD_MARATHON, or the declared addresses)
  --credentials FILE   Read user:password from FILE, which must be accessible only to its owner
  --help               Show this help and exit

Apps:$(for row in "${apps[@]}"; do read -r name _ <<<"$row"; printf ' %s' "$name"; done)
Exit status: 0 success, 1 failure, 2 could not run, 3 timed out while a deployment is in progress.
END
}

set_mode() {
  [[ $mode == launch || $mode == "$1" ]] || die "$could_not_run" "--$mode and --$1 are mutually exclusive"
  mode=$1
}

planning=false
given_name='' # the Marathon that --scheduler selects, or that --marathon overrides

parse_options() {
  while (($# > 0)); do
    case $1 in
      --plan | --dry-run) planning=true ;;
      --status | --rollback) set_mode "${1#--}" ;;
      --prune | --force | --adopt) printf -v "${1#--}" true ;;
      --instances=keep | --instances=set) instances=${1#*=} ;;
      --wait | --restart | --remove | --scheduler | --destroy | --marathon | --credentials | --instances)
        (($# > 1)) || die "$could_not_run" "$1 requires a value"
        set -- "" "$1=$2" "${@:3}"
        ;;
      --restart=*) restarted+=("${1#*=}") ;;
      --remove=*) removed+=("${1#*=}") prune=true ;;
      --scheduler=*) given_name=${1#*=} ;;
      --destroy=*) destroyed+=("${1#*=}") ;;
      --wait=*) wait_seconds=${1#*=} ;;
      --marathon=*) given_marathon=${1#*=} ;;
      --credentials=*) credentials=${1#*=} ;;
      --help | -h) usage && exit 0 ;;
      -*) die "$could_not_run" "unknown option $1; see --help" ;;
      *) selected+=("$1") ;;
    esac
    shift
  done
  check_options
}

check_options() {
  [[ $wait_seconds =~ ^[0-9]{1,5}$ ]] || die "$could_not_run" "--wait requires a number of seconds, got $wait_seconds"
  wait_seconds=$((10#$wait_seconds))
  [[ $given_marathon =~ ^$|^https?://[^/@]+/?$ ]] ||
    die "$could_not_run" "--marathon requires http://HOST:PORT; pass credentials with --credentials"
  if [[ $mode == rollback && ${#selected[@]} == 0 ]]; then
    die "$could_not_run" "--rollback requires the names of the apps to roll back; see --help"
  fi
  if ((${#removed[@]})) && [[ $mode != launch || ${#selected[@]} != 0 ]]; then
    die "$could_not_run" "--remove cannot be combined with --status, --rollback or the names of apps"
  fi
  [[ -z $given_name || " ${marathons[*]%% *} " == *" $given_name "* ]] || die "$could_not_run" "unknown scheduler $given_name"
  check_selected
}

is_selected() {
  local one
  ((${#selected[@]})) || return 0
  for one in "${selected[@]}"; do
    [[ $one != "$1" && $one != "$2" ]] || return 0
  done
  return 1
}

check_selected() {
  local one row
  for one in "${selected[@]}" "${restarted[@]}"; do
    for row in "${apps[@]}"; do
      read -r name id _ <<<"$row"
      [[ $one != "$name" && $one != "$id" ]] || continue 2
    done
    die "$could_not_run" "unknown app $one; see --help"
  done
}

# find_addresses MARATHON: sets `addresses`. MARATHON is `-` if the cluster declares no Marathon.
find_addresses() {
  local row
  local -a words
  if [[ -n $given_marathon ]]; then
    addresses=("${given_marathon%/}")
    return 0
  fi
  for row in "${marathons[@]}"; do
    read -ra words <<<"$row"
    if [[ ${words[0]} == "$1" ]]; then
      addresses=("${words[@]:1}")
      return 0
    fi
  done
  die "$could_not_run" "the address of Marathon is unknown; pass --marathon http://HOST:PORT or set HERD_MARATHON"
}

# With --marathon, all selected apps must belong to the same Marathon.
check_marathon_option() {
  local row
  [[ -n $given_marathon && -z $given_name ]] || return 0
  for row in "${apps[@]}"; do
    read -r name id marathon <<<"$row"
    is_selected "$name" "$id" || continue
    [[ -z $given_name || $given_name == "$marathon" ]] ||
      die "$could_not_run" "--marathon applies to one Marathon, but the selected apps run on $given_name and $marathon; select apps by name"
    given_name=$marathon
  done
}

# Reports or removes the undeclared apps of each Marathon, unless apps were selected by name.
handle_undeclared() {
  local row
  [[ $mode == launch && ${#selected[@]} == 0 ]] || return 0
  for row in "${marathons[@]:--}"; do
    read -r marathon _ <<<"$row"
    [[ -z $given_name || $marathon == "$given_name" ]] || continue
    find_addresses "$marathon"
    remove_undeclared
  done
}

launch_main() {
  local row worst=$converged code
  parse_options "$@"
  require_programs
  make_work_directory
  check_credentials
  check_marathon_option
  for row in "${apps[@]}"; do
    read -r name id marathon <<<"$row"
    is_selected "$name" "$id" || continue
    [[ ${#removed[@]} == 0 && (-z $given_name || $marathon == "$given_name") ]] || continue
    if [[ $mode == launch ]] && ! require_pins "$name"; then
      worst=$failed
      continue
    fi
    find_addresses "$marathon"
    code=0
    case $mode in
      launch) if $planning; then plan; else launch; fi ;;
      status) status_of || code=$? ;;
      rollback) rollback ;;
    esac
    ((code == converged || worst == failed)) || worst=$code
  done
  handle_undeclared
  return "$worst"
}
