# shellcheck shell=bash
# Taking over a conflicting owner's services; see conflicts.sh. No container is touched. The new owner's line of the
# history is written last, so an interrupted take-over can be repeated.
import common/files common/messages common/paths common/project common/this_host
import docker/client host/conflicts host/lifetimes host/records

readonly lock_minutes=30 # after which an idle deployment lock expires
readonly cannot_merge='a take-over cannot merge deployments, so remove the service from one of them first'

# is_lock_active FILE: tests whether a deployment holds this lock and has used it recently.
is_lock_active() { [[ -s $1 && -z $(find "$1" -mmin "+$lock_minutes") ]]; }

# take_over_host SERVICE...: makes this deployment the owner of everything that its conflicting owner has on this host.
take_over_host() (
  local other_owner lock_file old_name
  lock_records
  find_conflict "$@"
  [[ -n $conflict ]] || exit 0
  can_take_over || die "$could_not_run" "$conflict; $cannot_merge"
  for other_owner in "${!other_owners[@]}"; do
    lock_file=${layout[deployment_lock]/<deployment>/$other_owner}
    if [[ $other_owner != "$deployment" ]] && is_lock_active "$lock_file"; then
      die "$could_not_run" "a deployment of $other_owner is in progress; if it has ended, delete $lock_file"
    fi
  done

  move_records
  if present_owner "$deployment" && [[ $REPLY != "$deployment "* ]]; then
    old_name=${REPLY%% *}
    move_files "$old_name"
    move_units "$old_name"
    move_hosts_block "$old_name"
    move_firewall_clients "$old_name"
    sync --file-system "$state_root" "$system_root/etc"
  fi
  append_owner
  record_layout_version || die "$could_not_run" "cannot write ${path_of[version]}"
)

# Ends the history with this deployment's line.
append_owner() {
  local -a lines=()
  if is_recorded_owner; then
    return 0
  elif has_history "$deployment"; then
    mapfile -t lines <"${path_of[history]}"
  fi
  write_record "${path_of[history]}" "${lines[@]}" "$deployment $host $identity"
}

# Gives the records of the conflicting owner, if there is one, the name of this deployment.
move_records() {
  local other_owner
  for other_owner in "${!other_owners[@]}"; do
    record_unrecorded "$other_owner"
    if [[ $other_owner != "$deployment" ]]; then
      rm -rf -- "${path_of[records]}" # it has no services
      mv -T -- "${layout[records]/<deployment>/$other_owner}" "${path_of[records]}"
    fi
  done
}

# record_unrecorded OTHER_OWNER: writes the records that a conflicting owner lacks.
record_unrecorded() {
  local other_owner=$1 row other name id container_name
  ((${#unrecorded[@]} > 0)) || return 0
  if has_docker_client; then
    require_docker # otherwise the containers would be left out
  fi
  for row in "${unrecorded[@]}"; do
    read -r other name id container_name <<<"$row"
    if [[ $other == "$other_owner" && -n $name ]]; then
      record_service "$other_owner" "$name" "$id" "$container_name"
    fi
  done
  if ! has_history "$other_owner"; then
    write_record "${layout[history]/<deployment>/$other_owner}" "$other_owner $host $other_owner::unknown"
  fi
}

# record_service DEPLOYMENT SERVICE ID CONTAINER: adds a container, if ID is not empty, and the volumes of its service.
record_service() {
  local other=$1 name=$2 id=$3 container_name=$4
  local claim_file=${layout[claim]/<deployment>/$other} volumes_file=${layout[volumes]/<deployment>/$other}
  local -a lines=()
  if has_claim "$other" "$name"; then
    mapfile -t lines <"${claim_file/<service>/$name}"
  fi
  if [[ -d ${path_of[jobs]/<service>/$name} ]]; then
    lines+=("$container_name") # until it is deployed again, its timer creates containers without recording their IDs
  fi
  write_record "${claim_file/<service>/$name}" "${lines[@]}" "$id"

  if [[ -f ${path_of[known_volumes]/<service>/$name} && ! -e ${volumes_file/<service>/$name} ]]; then
    mapfile -t lines <"${path_of[known_volumes]/<service>/$name}"
    write_record "${volumes_file/<service>/$name}" "${lines[@]/#/- }"
  fi
}

# move_units OLD_NAME: renames the boot unit, and points it and the other units to the moved releases. A unit is
# recognized by its command, because the name of one deployment can be a prefix of another's.
move_units() {
  local old_name=$1 unit text
  local command="^(Exec(Start|Stop)=(${path_of[tree]%/*}|${path_of[releases]%/*}))/${old_name//./\\.}/"
  for unit in "$unit_directory"/herd-*.service; do
    grep -qsE -- "$command" "$unit" || continue
    text=$(sed -E "s#$command#\\1/$deployment/#" "$unit")
    if [[ $text == *HERD_BOOT=* ]]; then
      rename_boot_unit "$unit" "$unit_directory/herd-$deployment-${unit#"$unit_directory/herd-$old_name-"}" "$text"
    else
      write_durably "$unit" 0644 "$text"
    fi
  done
  if has_systemd; then
    systemctl daemon-reload
  fi
}

# rename_boot_unit OLD_FILE NEW_FILE TEXT: also moves the unit's drop-ins, and keeps it enabled.
rename_boot_unit() {
  local old=$1 new=$2 wanted=$unit_directory/multi-user.target.wants
  write_durably "$new" 0644 "$3"
  [[ $new != "$old" ]] || return 0
  if [[ -d $old.d ]]; then
    mkdir -p -- "$new.d"
    cp -a -- "$old.d/." "$new.d"
  fi
  if [[ -L $wanted/${old##*/} ]]; then
    replace_link "$new" "$wanted/${new##*/}"
  fi
  rm -rf -- "${wanted:?}/${old##*/}" "$old.d" "$old"
}

# move_hosts_block OLD_NAME: renames the deployment's block in /etc/hosts.
move_hosts_block() {
  local pattern=${1//./\\.}
  grep -qsxF -- "# herd end $1" "$system_hosts_file" || return 0
  if grep -qxF -- "# herd begin $deployment" "$system_hosts_file"; then
    sed -i "/^# herd begin $pattern\$/,/^# herd end $pattern\$/d" "$system_hosts_file"
  else
    sed -i -E "s/^(# herd (begin|end)) $pattern\$/\\1 $deployment/" "$system_hosts_file"
  fi
}

# move_firewall_clients OLD_NAME: points the rules that admit the hosts of that block to its new name. They expand to
# the same addresses, so nothing needs to be loaded. See load_firewall.sh.
move_firewall_clients() {
  local pattern="^@${1//./\\.} " file
  for file in "${path_of[firewall]}"/*.rules*; do
    if grep -qs -- "$pattern" "$file"; then
      write_durably "$file" 0644 "$(sed "s/$pattern/@$deployment /" "$file")"
    fi
  done
}
