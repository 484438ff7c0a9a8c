# shellcheck shell=bash
# The systemd timer of a scheduled job.
import common/files common/lists common/messages common/paths common/project common/this_host host/timers job/definition
import service/container/changes service/container/settings

# Exits unless this host can run the job's schedule.
require_timers() {
  local output
  has_systemd || die "$could_not_run" "job $service has a schedule, which needs systemd"
  output=$(systemd-analyze calendar "${calendar[@]}" 2>&1) ||
    die "$could_not_run" "systemd rejects the schedule of job $service;" \
      "check its time zone with \`timedatectl list-timezones\`: ${output%%$'\n'*}"
}

# unit_file service|timer: returns the path of one of the job's units in REPLY.
unit_file() {
  timer_name "$service"
  REPLY=$unit_directory/$REPLY.$1
}

# Returns in REPLY a path of this script that stays valid across deployments. machines/deploy.sh links each job to the
# release that deployed it. Without it, prepare.sh links the generated directory.
installed_script() {
  local links=${path_of[deployed]%/*}
  if [[ -n ${HERD_RELEASE-} || $generated_directory/../services -ef $links ]]; then
    REPLY=$links/$service/core/$service.sh
  else
    REPLY=${path_of[tree]}/core/$service.sh
  fi
}

# unit_text service|timer: returns the contents of a unit in REPLY. systemd does not start a service that is still
# active, and --run exits with status 3 if another run is in progress.
unit_text() {
  local -a lines=("# Installed by core/$service.sh. Do not edit.")
  lines+=('[Unit]' "Description=Job $service of cluster $cluster")
  if [[ $1 == service ]]; then
    installed_script
    lines+=(Wants=docker.service After=docker.service '')
    lines+=('[Service]' Type=oneshot "Environment=HERD_HOST=$host" "ExecStart=$REPLY --run" SuccessExitStatus=3)
  else
    lines+=('' '[Timer]' "${calendar[@]/#/OnCalendar=}" AccuracySec=1s)
    lines+=('' '[Install]' WantedBy=timers.target)
  fi
  join_with $'\n' "${lines[@]}"
}

are_units_current() {
  local type file
  for type in service timer; do
    unit_file "$type"
    file=$REPLY
    unit_text "$type"
    has_contents "$file" "$REPLY" || return 1
  done
}

# Adds the differences of the installed timer to `changes`.
find_timer_changes() {
  local installed='' desired timer
  unit_file timer
  timer=${REPLY##*/}
  if [[ -e $REPLY ]]; then
    installed=$(sed -n 's/^OnCalendar=//p' "$REPLY")
    installed=${installed//$'\n'/ or }
  fi
  join_with ' or ' "${calendar[@]}"
  desired=$REPLY
  compare_setting schedule "${installed:-none}" "${desired:-none}"
  [[ $job == scheduled && $installed == "$desired" ]] || return 0

  if ! are_units_current; then
    add_change "the systemd units differ"
  fi
  installed_script
  if [[ ! -x $REPLY ]]; then
    add_change "the timer's script $REPLY is missing"
  fi
  if ! systemctl is-enabled --quiet "$timer" || ! systemctl is-active --quiet "$timer"; then
    add_change "the timer is stopped or disabled"
  fi
}

# Installs and starts the timer, or removes it if the job has no schedule.
install_timer() {
  local timer
  if [[ $job != scheduled ]]; then
    remove_timer "$service"
    return 0
  fi
  installed_script
  [[ -n ${HERD_RELEASE-} || -x $REPLY ]] ||
    die "$could_not_run" "the timer needs $REPLY; run $prepare_host first"

  unit_file timer
  timer=${REPLY##*/}
  if ! are_units_current; then
    # A running timer would count from its last run, and fire at once if the new schedule has passed since then.
    if [[ -e $unit_directory/$timer ]]; then
      systemctl stop "$timer"
    fi
    write_unit service
    write_unit timer
  fi
  { systemctl daemon-reload && systemctl enable --quiet --now "$timer"; } || die "$failed" "failed to start $timer"
}

# write_unit service|timer
write_unit() {
  unit_file "$1"
  local file=$REPLY
  unit_text "$1"
  write_durably "$file" 0644 "$REPLY" || die "$failed" "cannot write $file"
}

# Prints the time of the next scheduled run, if there is one.
print_next_run() {
  local next
  [[ $job == scheduled ]] || return 0
  timer_name "$service"
  next=$(TZ=UTC systemctl show --property=NextElapseUSecRealtime --value "$REPLY.timer") || return 0
  if [[ $next == *UTC ]]; then
    printf '%s' "${next#* }" # without the day of the week
  fi
}

# was_due_since EPOCH_SECONDS: tests whether the schedule has had an event since a time, and since the timer was
# installed, that is more than a minute old.
was_due_since() {
  local since installed due now
  unit_file timer
  installed=$(stat --format=%Y -- "$REPLY" 2>/dev/null) || return 1
  since=$(($1 > installed ? $1 : installed))
  printf -v now '%(%s)T' -1
  while read -r due; do
    (($(date --date="$due" +%s) + 60 >= now)) || return 0
  done < <(TZ=UTC systemd-analyze calendar --base-time="@$since" "${calendar[@]}" |
    sed -n 's/^ *Next elapse: [A-Za-z]* \(.* UTC\)$/\1/p') # without the day of the week
  return 1
}
