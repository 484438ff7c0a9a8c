# shellcheck shell=bash
# --- Taking over a host ---
#
# No container is touched. The new owner's line is written last, so an interrupted take-over can be repeated.

readonly lock_minutes=30 # after which an idle deployment lock expires
readonly cannot_merge='a take-over cannot merge deployments, so remove the service from one of them first'

is_lock_active() { [[ -s $1 && -z $(find "$1" -mmin "+$lock_minutes") ]]; } # FILE

link() { ln -sfn -- "$1" "$2.herd-new" && mv -T -- "$2.herd-new" "$2"; } # TARGET NAME

take_over_host() ( # SERVICE...
  lock_owners
  find_conflict "$@"
  [[ -n $conflict ]] || exit 0
  can_take_over || die "$could_not_run" "$conflict; $cannot_merge"
  for rival in "${!rivals[@]}"; do
    [[ $rival == "$deployment" ]] || ! is_lock_active "/run/herd/$rival.deployment" ||
      die "$could_not_run" "a deployment of $rival is in progress; if it has ended, delete /run/herd/$rival.deployment"
  done
  move_records
  if read_history "$deployment" && [[ ${history[-1]} != "$deployment "* ]]; then
    move_releases "${history[-1]%% *}"
    move_units "${history[-1]%% *}"
    move_hosts_block "${history[-1]%% *}"
    sync --file-system "$state_root" /etc
  fi
  append_owner
)

append_owner() { owns || write_record "$deployment/history" "${history[@]}" "$deployment $host $identity"; }

# Gives the records of the conflicting deployment, if there is one, the name of this deployment.
move_records() {
  local rival
  for rival in "${!rivals[@]}"; do
    import_unrecorded "$rival"
    [[ $rival != "$deployment" ]] || continue
    rm -rf -- "${owners:?}/$deployment" # it has no services
    mv -T -- "$owners/$rival" "$owners/$deployment"
  done
}

import_unrecorded() { # DEPLOYMENT
  local row name service id container
  local -a lines
  ((${#unrecorded[@]} > 0)) || return 0
  ! command -v docker >/dev/null || require_docker # otherwise the containers would be left out
  for row in "${unrecorded[@]}"; do
    read -r name service id container <<<"$row"
    [[ $name == "$1" && -n $service ]] || continue
    lines=()
    ! has_claim "$1" "$service" || mapfile -t lines <"$owners/$1/services/$service"
    # Until it is deployed again, the timer of a job creates containers without recording their IDs.
    [[ ! -d $state_root/jobs/$service ]] || lines+=("$container")
    write_record "$1/services/$service" "${lines[@]}" "$id"
    [[ -f $state_root/volumes/$service && ! -e $owners/$1/volumes/$service ]] || continue
    mapfile -t lines <"$state_root/volumes/$service"
    write_record "$1/volumes/$service" "${lines[@]/#/- }"
  done
  read_history "$1" || write_record "$1/history" "$1 $host $1::unknown"
}

move_releases() { # OLD_NAME
  local old=$state_root/releases/$1 new=$state_root/releases/$deployment path target
  if [[ -d $old ]]; then
    rm -rf -- "$new"
    mv -T -- "$old" "$new"
  fi
  [[ ! -L $state_root/tree/$1 ]] || mv -T -- "$state_root/tree/$1" "$state_root/tree/$deployment"
  for path in "$state_root/tree/$deployment" "$new/previous" "$new"/{services,former}/*; do
    target=$(readlink -- "$path") || continue
    [[ $target != "$old"/* ]] || link "$new${target#"$old"}" "$path"
  done
  for path in drained drained.next drained.watched drained.surge; do
    [[ ! -e /run/herd/$1.$path ]] || mv -T -- "/run/herd/$1.$path" "/run/herd/$deployment.$path"
  done
}

# Renames the boot unit, and points it and the units of jobs to the moved releases. A unit is recognized by its command,
# because the name of one deployment can be a prefix of another's.
move_units() { # OLD_NAME
  local units=/etc/systemd/system old new text
  local wanted=$units/multi-user.target.wants command="^(ExecStart=$state_root/(tree|releases))/${1//./\\.}/"
  for old in "$units"/herd-*.service; do
    grep -qsE -- "$command" "$old" || continue
    text=$(sed -E "s#$command#\\1/$deployment/#" "$old") new=$old
    [[ $text != *HERD_BOOT=* ]] || new=$units/herd-$deployment-${old#"$units/herd-$1-"}
    write_durably "$new" 0644 "$text"
    [[ $new != "$old" ]] || continue
    [[ ! -d $old.d ]] || cp -aT -- "$old.d" "$new.d"
    [[ ! -L $wanted/${old##*/} ]] || link "$new" "$wanted/${new##*/}"
    rm -rf -- "${wanted:?}/${old##*/}" "$old.d" "$old"
  done
  [[ ! -d /run/systemd/system ]] || systemctl daemon-reload
}

move_hosts_block() { # OLD_NAME
  local old=${1//./\\.}
  grep -qsxF -- "# herd end $1" /etc/hosts || return 0
  if grep -qxF -- "# herd begin $deployment" /etc/hosts; then
    sed -i "/^# herd begin $old\$/,/^# herd end $old\$/d" /etc/hosts
  else
    sed -i -E "s/^(# herd (begin|end)) $old\$/\\1 $deployment/" /etc/hosts
  fi
}
