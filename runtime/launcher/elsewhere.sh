# shellcheck shell=bash
# Refusing the first launch of an app whose data is on another scheduler, or in another namespace. `herdc deploy` knows
# that from the deployment record, but a launcher has to ask the schedulers.
import common/messages launcher/current launcher/data launcher/engine launcher/mounts launcher/options launcher/process
import launcher/state launcher/tables

# Exits if the current app is new here, and has data elsewhere that nothing gives up. A dry run reports that instead.
guard_first_launch() {
  local found volume place
  [[ -z $is_run_by_herdc && $kind == app && -z $exists ]] && declares_data || return 0
  found=$(list_data_elsewhere) || exit
  [[ -n $found ]] || return 0
  IFS=$'\t' read -r volume place <<<"$found"
  refuse_launch "it would run without its data in volume $volume, which remains $place. If you copy the data \
yourself, or it is not needed, use $(quoted "--allow-data-change=$volume"), or add the \`previous\` block that \
\`herdc plan\` prints."
}

# Prints VOLUME and a description of its place, separated by a tab, for each such volume of the current app.
list_data_elsewhere() {
  local other script
  if has_hook data_in_other_namespaces; then
    engine data_in_other_namespaces
  fi
  for other in "${schedulers[@]%% *}"; do
    if [[ $other != "$scheduler" ]]; then
      HERD_MARATHON='' NOMAD_ADDR='' ask_launcher "$directory/launch.sh" "--scheduler=$other" # those name this one
    fi
  done
  for script in "$generated_directory"/*/launch.sh; do
    if [[ $script != "$directory/launch.sh" ]] && grep -qs '^declare -A data_mounts=' "$script"; then
      ask_launcher "$script"
    fi
  done
}

# ask_launcher SCRIPT [OPTION]: does the same for the schedulers of a launcher. One that does not answer is no evidence
# of data: it may not be deployed yet, or this machine may have no login for it.
ask_launcher() {
  local script=$1 answer
  answer=$(HERD_NO_RETRY=yes "$BASH" "$script" "${@:2}" --dry-run --json "--remove=$name" \
    "${changeable_volumes[@]/#/--allow-data-change=}" 2>/dev/null </dev/null) ||
    print_error "cannot tell whether $name has data on another scheduler; see why with" \
      "\`$(quoted "${script#"$generated_directory"/}" "${@:2}" --dry-run)\`"
  jq -r '"\(.needed_volumes[]?)\ton \(.scheduler)"' <<<"$answer"
}
