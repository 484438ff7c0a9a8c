# shellcheck shell=bash
# /etc/docker/daemon.json, which enables live restore and limits the logs of all containers, including unmanaged ones.
# Missing settings are appended. Existing ones keep their values and their order.
import common/lists common/messages common/paths docker/client
import prepare/dockerd prepare/log_limits prepare/packages prepare/steps

readonly daemon_file=${path_of[daemon_json]}

declare -gA daemon_settings=() # those of the file that matter here; see read_settings.jq
missing_settings=()            # the names of those to add; add_settings.jq has the values

prepare_daemon_json() {
  local text=''
  if [[ -e $daemon_file ]]; then
    text=$(<"$daemon_file")
  fi
  if [[ $text != *[![:space:]]* ]]; then
    text='{}'
  fi

  provide_jq "$text" || return 0
  if ! read_daemon_settings "$text"; then
    manual_step "fix $daemon_file, which is not a valid JSON object; the file was not changed"
    return 0
  fi

  missing_settings=()
  check_live_restore
  check_log_options
  if ((${#missing_settings[@]} > 0)); then
    add_missing_settings "$text"
  else
    reload_if_stale
  fi
}

has_jq() { command -v jq >/dev/null; }

# provide_jq JSON: installs jq if it is missing. Fails if the file, which contains JSON, cannot be checked.
provide_jq() {
  local text=$1
  if has_jq; then
    return 0
  elif begin_change "add: the package jq"; then
    if ! install_package jq; then
      manual_step "install jq and $run_again; without it, $daemon_file is not checked"
      return 1
    fi
  elif [[ $text != '{}' ]]; then # a dry run without jq understands only an empty file
    begin_change "update in place: live-restore and log-opts in $daemon_file, unless it has them" || return 1
  fi
}

# read_daemon_settings JSON: fills `daemon_settings`. Fails unless JSON is one object.
read_daemon_settings() {
  local text=$1 program=${runtime_files['prepare/read_settings.jq']} members name value
  daemon_settings=()
  [[ $text != '{}' ]] || return 0
  members=$(exec jq --slurp --raw-output "$program" <<<"$text" 2>/dev/null) || return 1
  while read -r name value; do
    [[ -n $value ]] || continue
    daemon_settings[$name]=$value
  done <<<"$members"
}

# --- Finding the missing settings ---
#
# A flag of dockerd counts as a setting, because dockerd refuses to start if the file repeats it.

check_live_restore() {
  local value=${daemon_settings['live-restore']-}
  if [[ $value == true ]] || is_in_swarm; then # swarm mode is incompatible with live restore
    return 0
  elif [[ -n $value ]]; then
    manual_step "$daemon_file sets \"live-restore\": $value, but containers survive a restart of dockerd only if it" \
      "is true; herdc does not overwrite existing settings"
  elif ! is_flag_of_dockerd live-restore; then
    missing_settings+=(live-restore)
  fi
}

check_log_options() {
  local driver=${daemon_settings['log-driver']-'"json-file"'}
  is_listed "$driver" '"json-file"' '"local"' || return 0 # the other drivers have no size limit
  if [[ -z ${daemon_settings['log-opts']-} ]] && ! is_flag_of_dockerd log-opt && ! is_flag_of_dockerd log-driver; then
    missing_settings+=(log-opts)
  fi
}

# Tests whether this host is a swarm node. Works while dockerd is stopped.
is_in_swarm() {
  local data_root=${daemon_settings['data-root']-/var/lib/docker}
  if [[ -e $system_root$data_root/swarm/docker-state.json ]]; then
    return 0
  fi
  docker_setting Swarm.LocalNodeState 2>/dev/null && [[ $REPLY == active ]]
}

# --- Changing the file ---

# add_missing_settings JSON
add_missing_settings() {
  local text=$1 program=${runtime_files['prepare/add_settings.jq']} names desired=''
  join_with ' and ' "${missing_settings[@]}"
  names=$REPLY
  # Only a dry run gets here without jq.
  if has_jq && ! desired=$(jq "$program" --args "${missing_settings[@]}" <<<"$text" 2>/dev/null); then
    manual_step "add $names to $daemon_file; this version of jq would round the large numbers in it"
    return 0
  fi
  begin_change "update in place: $names in $daemon_file" || return 0

  read_daemon_settings "$desired" || die "$failed" "the new $daemon_file would be invalid; the file was not changed"
  if is_listed log-opts "${missing_settings[@]}"; then
    record_unlimited_logs
  fi
  install_daemon_file "$desired"
}

# install_daemon_file JSON: writes the file and reloads dockerd. Restores the previous file if dockerd rejects it.
install_daemon_file() {
  local text=$1 old=$daemon_file.herd-old new=$daemon_file.herd-new permissions=0644
  mkdir -p -- "${daemon_file%/*}"
  rm -f -- "$old"
  if [[ -e $daemon_file ]]; then
    permissions=$(stat --format=%a -- "$daemon_file")
    cp -p -- "$daemon_file" "$old"
  fi

  (umask 077 && printf '%s\n' "$text" >"$new") # it may contain the password of a proxy
  chmod "$permissions" "$new"
  if ! is_valid_for_dockerd "$new"; then
    rm -f -- "$new" "$old"
    die "$failed" "dockerd rejects the new $daemon_file (see the error above); the file was not changed"
  fi

  mv -T -- "$new" "$daemon_file"
  if ! reload_dockerd "${daemon_settings['live-restore']-}"; then
    if [[ -e $old ]]; then
      mv -T -- "$old" "$daemon_file"
    else
      rm -f -- "$daemon_file"
    fi
    reload_dockerd
    die "$failed" "dockerd did not accept the new $daemon_file (see its log); the previous file was restored"
  fi
  rm -f -- "$old"
}

# Reloads dockerd if an interrupted run wrote the file but did not reload it.
reload_if_stale() {
  [[ ${daemon_settings['live-restore']-} == true ]] && runs_with_live_restore false || return 0
  begin_change "update in place: reload dockerd to apply $daemon_file" || return 0
  if ! reload_dockerd true; then
    manual_step "dockerd does not accept $daemon_file; see its log"
  fi
}
