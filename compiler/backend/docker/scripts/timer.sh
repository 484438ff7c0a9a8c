# shellcheck shell=bash
# --- Timers of scheduled jobs ---

calendar=() # the OnCalendar values of a scheduled job

timer_name() { printf 'herd-%s-job-%s' "$first_name" "$1"; } # JOB
timer_path() { printf '/etc/systemd/system/%s.%s' "$(timer_name "$1")" "$2"; } # JOB TYPE

require_timers() {
  local output
  [[ -d /run/systemd/system ]] || die "$could_not_run" "job $service has a schedule, which needs systemd"
  output=$(systemd-analyze calendar "${calendar[@]}" 2>&1) ||
    die "$could_not_run" "systemd rejects the schedule of job $service; check its time zone with \`timedatectl list-timezones\`: ${output%%$'\n'*}"
}

# Prints a path of this script that stays valid across deployments. machines/deploy.sh links each job to the release
# that deployed it. Without it, prepare.sh links the generated directory.
installed_script() {
  local links=$state_root/releases/$deployment/services
  if [[ -n ${HERD_RELEASE-} || $tree/../services -ef $links ]]; then
    printf '%s' "$links/$service/core/$service.sh"
  else
    printf '%s' "$state_root/tree/$deployment/core/$service.sh"
  fi
}

# Prints a unit file. systemd does not start a service that is still active, and --run exits with status 3 if another
# run is in progress.
print_unit() { # TYPE
  printf '%s\n' "# Installed by core/$service.sh. Do not edit." '[Unit]' "Description=Job $service of cluster $cluster"
  if [[ $1 == service ]]; then
    printf '%s\n' Wants=docker.service After=docker.service '' '[Service]' Type=oneshot "Environment=HERD_HOST=$host" \
      "ExecStart=$(installed_script) --run" SuccessExitStatus=3
  else
    printf '%s\n' '' '[Timer]' "${calendar[@]/#/OnCalendar=}" AccuracySec=1s '' '[Install]' WantedBy=timers.target
  fi
}

is_unit_current() { print_unit "$1" | cmp --silent - "$(timer_path "$service" "$1")"; } # TYPE

is_timer_running() {
  systemctl is-enabled --quiet "$(timer_name "$service").timer" && systemctl is-active --quiet "$(timer_name "$service").timer"
}

# Adds the differences of the installed timer to `changes`.
find_timer_changes() {
  local file installed='' desired count=${#changes[@]}
  file=$(timer_path "$service" timer)
  [[ ! -e $file ]] || installed=$(sed -n 's/^OnCalendar=//p' "$file")
  desired=$(printf '%s\n' "${calendar[@]}")
  installed=${installed//$'\n'/ or } desired=${desired//$'\n'/ or }
  compare schedule "${installed:-none}" "${desired:-none}"
  [[ $job == scheduled ]] && ((${#changes[@]} == count)) || return 0
  { is_unit_current timer && is_unit_current service; } || changes+=("the systemd units differ")
  is_timer_running || changes+=("the timer is stopped or disabled")
}

install_timer() {
  local type file timer
  if [[ $job != scheduled ]]; then
    remove_timer "$service"
    return
  fi
  [[ -n ${HERD_RELEASE-} || -x $(installed_script) ]] ||
    die "$could_not_run" "the timer needs $(installed_script); run machines/GROUP/prepare.sh first"
  timer=$(timer_name "$service").timer
  if ! is_unit_current timer || ! is_unit_current service; then
    # A running timer would count from its last run, and fire at once if the new schedule has passed since then.
    [[ ! -e $(timer_path "$service" timer) ]] || systemctl stop "$timer"
    for type in service timer; do
      file=$(timer_path "$service" "$type")
      print_unit "$type" >"$file.herd-new"
      mv -T -- "$file.herd-new" "$file"
    done
  fi
  { systemctl daemon-reload && systemctl enable --quiet --now "$timer"; } || die "$failed" "failed to start $timer"
}

remove_timer() { # JOB
  [[ -e $(timer_path "$1" timer) ]] || return 0
  systemctl disable --quiet --now "$(timer_name "$1").timer" || die "$failed" "failed to stop $(timer_name "$1").timer"
  systemctl reset-failed "$(timer_name "$1").service" 2>/dev/null || true
  rm -f -- "$(timer_path "$1" service)" "$(timer_path "$1" timer)"
  systemctl daemon-reload
}

# Prints the time of the next scheduled run, if there is one.
next_run() {
  local next
  [[ $job == scheduled ]] || return 0
  next=$(TZ=UTC systemctl show --property=NextElapseUSecRealtime --value "$(timer_name "$service").timer") || return 0
  [[ $next != *UTC ]] || printf '%s' "${next#* }"
}
