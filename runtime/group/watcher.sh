# shellcheck shell=bash
# What Docker does not do for the containers of a deployment: it makes only one attempt to start a container whose disk
# is missing, and with live-restore it stops none at shutdown.
# prepare/boot.sh installs the unit that runs this module.
import common/files common/lists common/messages common/paths
import docker/containers host/ownership host/inventory host/records

readonly max_delays=5 # of 5 seconds each, while containers keep starting and stopping

is_shutting_down() { [[ $(systemctl is-system-running) == stopping ]]; }

# containers_in_order ARRAY_NAME SERVICE...: fills an array with this deployment's containers. Those of the SERVICEs
# come first, in that order.
containers_in_order() {
  local -n ordered=$1
  local name id
  ordered=()
  for name in "${@:2}"; do
    for id in "${!service_of[@]}"; do
      if [[ ${service_of[$id]} == "$name" ]]; then
        ordered+=("$id")
      fi
    done
  done
  for id in "${!service_of[@]}"; do
    is_listed "$id" "${ordered[@]}" || ordered+=("$id")
  done
}

# --- Shutting down ---

# stop_at_shutdown SERVICE...: stops the containers, in the reverse order of the SERVICEs. Does nothing if only the unit
# is stopped or restarted.
stop_at_shutdown() {
  local id name
  local -a ids running=()
  is_shutting_down || return 0
  require_inventory
  containers_in_order ids "$@"
  for id in "${ids[@]}"; do
    if is_running_state "${container[$id.state]}"; then
      running=("$id" "${running[@]}")
    fi
  done

  (update_record "${path_of[shut_down]}" "${running[@]}") || true # a full disk must not prevent the rest
  for id in "${running[@]}"; do
    name=${container[$id.name]}
    if [[ -d ${path_of[jobs]/<service>/$name} ]]; then
      write_durably "${path_of[jobs]/<service>/$name}/interrupted" 0644 "$id" || true
    fi
    log "stopping $name"
    change_container stop "$name" || log_error "failed to stop $name" # the container has its own timeout
  done
}

# --- Watching ---

# watch_mounts UNIT SERVICE...: starts the containers that should be running, and returns when the mounts have changed.
# They also change when a container starts or stops.
watch_mounts() {
  local unit=$1 table=$system_root/proc/self/mountinfo handled='' present='' previous postponed=0
  if may_call_docker; then
    handled=$(<"$table")
    require_inventory
    inspect_containers "${!service_of[@]}" 2>/dev/null || true # one may have been removed in the meantime
    order_after_disks "$unit"
    resume_containers "${@:2}" || handled=''
  fi
  while sleep 5; do
    previous=$present present=$(<"$table")
    [[ $present != "$handled" ]] || ((postponed > 0)) || continue # a container that came and went may have failed
    # While a deployment replaces one container after another, examining all of them once afterwards is enough.
    if [[ $present != "$previous" ]] && has_same_disks "$present" "$handled" && ((++postponed <= max_delays)); then
      continue
    elif may_call_docker; then
      return 0
    fi
  done
}

# has_same_disks TABLE TABLE: tests whether two mount tables differ only in the mounts that each container has.
has_same_disks() {
  local first
  without_container_mounts "$1"
  first=$REPLY
  without_container_mounts "$2"
  [[ $REPLY == "$first" ]]
}

# without_container_mounts TABLE: returns the other lines in REPLY.
without_container_mounts() {
  local line kept=''
  while IFS= read -r line; do
    if [[ ! $line =~ \ -\ (overlay|nsfs|tmpfs\ shm)\  ]]; then
      kept+=$line$'\n'
    fi
  done <<<"$1"
  REPLY=$kept
}

# A call would start a dockerd that the user has stopped, through its socket.
may_call_docker() { systemctl is-active --quiet docker.service && ! is_shutting_down; }

# resume_containers SERVICE...: starts the inspected containers that Docker has failed to start, and those that the last
# shutdown has stopped, which `unless-stopped` takes for a manual stop. Docker still refuses one without its disk.
# Fails if it must be repeated even if the mounts seem unchanged: it has skipped a container because a script is
# changing that service, or has started one, which can fail again before its mounts are noticed.
resume_containers() {
  local id status must_repeat=''
  local -a ids stopped remaining=()
  mapfile -t stopped < <(print_files "${path_of[shut_down]}")
  containers_in_order ids "$@"
  for id in "${ids[@]}"; do
    [[ ${container[$id.state]} == exited && ${container[$id.restart]:-no} != no ]] || continue
    [[ -n ${container[$id.has_start_error]-} ]] || is_listed "$id" "${stopped[@]}" || continue
    status=0
    start_unless_locked "$id" || status=$?
    if ((status == 0 || status == waiting)); then
      must_repeat=yes
    fi
    if ((status != 0)) && is_listed "$id" "${stopped[@]}"; then
      remaining+=("$id") # Docker records no error if `docker start` finds that the source of a mount is missing
    fi
  done
  if ((${#stopped[@]} > 0)); then # otherwise a shutdown may have just written it
    update_record "${path_of[shut_down]}" "${remaining[@]}"
  fi
  [[ -z $must_repeat ]]
}

# start_unless_locked ID: returns `waiting` if a script has the lock of the container's service.
start_unless_locked() (
  local id=$1
  lock_file_of "${service_of[$id]}"
  make_run_directory && exec 8>"$REPLY" && flock --nonblock 8 || exit "$waiting"
  log "starting ${container[$id.name]}"
  change_container start "$id"
)

# order_after_disks UNIT: makes systemd unmount the disks of the inspected containers only after it has stopped the
# unit. The file is in /run, because at boot the same order would make the unit wait for a missing disk.
order_after_disks() {
  local drop_in=$system_root/run/systemd/system/$1.d/disks.conf id number text
  local -a sources=("$state_root") mount_points
  for id in "${!service_of[@]}"; do
    for number in ${container[$id.all_mounts]-} ${container[$id.guards]-}; do
      sources+=("${container[$id.mount.$number.source]}")
    done
  done
  mapfile -t mount_points < <(df --output=target -- "${sources[@]}" 2>/dev/null | grep ^/ | sort --unique)
  text=$'[Unit]\nAfter='$(systemd-escape --path --suffix=mount -- "${mount_points[@]}")
  if ! has_contents "$drop_in" "$text"; then
    { write_durably "$drop_in" 0644 "$text" && systemctl daemon-reload; } || log_error "failed to update $drop_in"
  fi
}
