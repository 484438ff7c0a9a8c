# shellcheck shell=bash
# The running dockerd process.
import common/paths

# Returns the PID of dockerd in REPLY. Fails if there is no PID file.
pid_of_dockerd() {
  REPLY=''
  if [[ -r $dockerd_pid_file ]]; then
    read -r REPLY <"$dockerd_pid_file" || true # the file has no final newline
  fi
  [[ -n $REPLY ]]
}

# is_flag_of_dockerd NAME: tests whether dockerd was started with --NAME.
is_flag_of_dockerd() {
  local flag=--$1 file word
  local -a words
  pid_of_dockerd || return 1
  file=$system_root/proc/$REPLY/cmdline
  [[ -r $file ]] || return 1

  mapfile -d '' words <"$file"
  for word in "${words[@]}"; do
    if [[ ${word%%=*} == "$flag" ]]; then
      return 0
    fi
  done
  return 1
}

# Tests whether dockerd runs a deleted executable. Debian's docker.io package does not restart it on upgrade.
runs_replaced_dockerd() { pid_of_dockerd && [[ $(readlink -- "$system_root/proc/$REPLY/exe") == *' (deleted)' ]]; }

# runs_with_live_restore true|false: tests the setting that is in effect. A reload changes it, so it is not cached.
runs_with_live_restore() { [[ $(exec docker info --format '{{.LiveRestoreEnabled}}' 2>/dev/null) == "$1" ]]; }

# is_valid_for_dockerd FILE: validates a configuration file, if dockerd can. That requires Docker 23 or later.
is_valid_for_dockerd() {
  if [[ $(dockerd --help 2>&1) == *--validate* ]]; then
    dockerd --validate --config-file="$1" >/dev/null
  fi
}

# reload_dockerd [LIVE_RESTORE]: makes a running dockerd read its file again. `docker info` shows no other setting than
# live-restore, so only with LIVE_RESTORE does this wait for the result. Fails if it is not in effect after 10 s.
reload_dockerd() {
  local wanted=${1-} attempt
  if ! pid_of_dockerd || ! kill -HUP "$REPLY" 2>/dev/null; then
    return 0 # a stopped dockerd reads the file when it starts
  fi
  [[ -n $wanted ]] || return 0

  for ((attempt = 0; attempt < 20; ++attempt)); do
    sleep 0.5
    if runs_with_live_restore "$wanted"; then
      return 0
    fi
  done
  return 1
}
