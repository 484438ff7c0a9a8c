# shellcheck shell=bash
# --- /etc/docker/daemon.json ---
#
# Existing content is preserved byte for byte. Missing settings are inserted after the opening brace.

readonly daemon_file=/etc/docker/daemon.json

# read_settings JSON: fills `settings` with the top-level members, as compact JSON. Fails if JSON is not one object.
declare -A settings=()
read_settings() {
  local members name value
  settings=()
  [[ $1 != '{}' ]] || return 0 # a dry run on a new host has no jq
  members=$(jq --slurp --raw-output 'if map(type) == ["object"] then .[0] | to_entries[] | "\(.key | @uri) \(.value | tojson)" else error end' \
    <<<"$1" 2>/dev/null) || return 1
  while read -r name value; do [[ -z $value ]] || settings[$name]=$value; done <<<"$members"
}

pid_of_dockerd() { if [[ -r /run/docker.pid ]]; then cat /run/docker.pid; fi; }

# Tests whether dockerd was started with --NAME. dockerd refuses to start if a setting is both a flag and in the file.
is_flag_of_dockerd() {
  local pid
  pid=$(pid_of_dockerd)
  [[ -n $pid && -r /proc/$pid/cmdline ]] && grep -qzE -- "^--$1(=|\$)" "/proc/$pid/cmdline"
}

# ensure_setting NAME VALUE REASON [FLAG]: appends the setting to `additions`, unless the file or a flag already sets
# it.
additions=''
ensure_setting() {
  local there=${settings[$1]-}
  if [[ -z $there ]]; then
    if ! is_flag_of_dockerd "${4-$1}"; then
      additions+="  \"$1\": $2"$',\n'
    fi
  elif [[ $there != "${2//[[:space:]]/}" && -z ${4-} ]]; then
    manual_step "$daemon_file sets \"$1\": $there, but $3; herdc does not overwrite existing settings"
  fi
}

# Tests whether this host is a swarm node. Works while dockerd is stopped.
is_in_swarm() {
  local data=${settings[data-root]-/var/lib/docker}
  [[ -e ${data//\"/}/swarm/docker-state.json || $(docker info --format '{{.Swarm.LocalNodeState}}' 2>/dev/null) == active ]]
}

# Enables live restore, and limits the log size of all containers, including unmanaged ones.
ensure_settings() {
  additions=''
  is_in_swarm || # swarm mode is incompatible with live restore
    ensure_setting live-restore true "containers survive a restart of dockerd only if it is true"
  case ${settings[log-driver]-'"json-file"'} in
    '"json-file"' | '"local"')
      ensure_setting log-opts '{ "max-size": "10m", "max-file": "3" }' '' log-opt
      ;;
  esac
}

# Prints the JSON text with `additions` inserted after the opening brace.
with_additions() { # TEXT
  local rest=${1#*\{}
  if ((${#settings[@]} == 0)); then
    printf '{\n%s\n}\n' "${additions%$',\n'}"
  else
    printf '%s{\n%s%s\n' "${1%%\{*}" "$additions" "${rest#$'\n'}"
  fi
}

prepare_daemon() {
  local text='' desired
  if [[ -e $daemon_file ]]; then text=$(<"$daemon_file"); fi
  [[ $text == *[![:space:]]* ]] || text='{}'
  if ! command -v jq >/dev/null; then
    if ! begin_change "add: the package jq"; then
      [[ $text == '{}' ]] || begin_change "update in place: live-restore and log-opts in $daemon_file, unless it has them" || return 0
    elif ! install_package jq; then
      manual_step "install jq and run this script again; without it, $daemon_file is not checked"
      return
    fi
  fi
  if ! read_settings "$text"; then
    manual_step "fix $daemon_file, which is not a valid JSON object; the file was not changed"
    return
  fi
  ensure_settings
  if [[ -z $additions ]]; then
    reload_if_stale
    return
  fi
  begin_change "update in place: $(names_of_additions) in $daemon_file" || return 0
  desired=$(with_additions "$text")
  read_settings "$desired" || die "$failed" "the new $daemon_file would be invalid; the file was not changed"
  [[ $additions != *'"log-opts"'* ]] || record_unlimited_logs
  install_daemon_file "$desired"
}

# Reloads dockerd if an interrupted run wrote the file but did not reload it.
reload_if_stale() {
  [[ ${settings[live-restore]-} == true && $(docker info --format '{{.LiveRestoreEnabled}}' 2>/dev/null) == false ]] || return 0
  begin_change "update in place: reload dockerd to apply $daemon_file" || return 0
  reload_docker || manual_step "dockerd does not accept $daemon_file; see its log"
}

# dockerd applies log limits only at startup, not on reload. This file has the PID of a dockerd that runs without them.
readonly unlimited_logs_file=/run/herd/unbounded

record_unlimited_logs() {
  mkdir -p -- "${unlimited_logs_file%/*}"
  pid_of_dockerd >"$unlimited_logs_file"
}

apply_log_limits() {
  local pid running
  pid=$(pid_of_dockerd)
  [[ -n $pid && -r $unlimited_logs_file && $(<"$unlimited_logs_file") == "$pid" ]] && kill -0 "$pid" 2>/dev/null || return 0
  # On a new host, nothing can be disturbed by a restart.
  if [[ -d /run/systemd/system ]] && running=$(docker ps --quiet) && [[ -z $running ]]; then
    begin_change "update in place: restart Docker, which runs no containers, to limit the size of logs" || return 0
    ! systemctl restart docker || return 0
  fi
  manual_step "run systemctl restart docker; until then, container logs have no default size limit"
}

names_of_additions() { sed -n 's/^  "\([^"]*\)": .*/\1/p' <<<"$additions" | sed ':a;N;$!ba;s/\n/ and /'; }

# Writes the file and reloads dockerd. Restores the previous file if dockerd rejects the new one.
install_daemon_file() {
  local mode=0644
  mkdir -p /etc/docker
  rm -f "$daemon_file.herd-old"
  if [[ -e $daemon_file ]]; then
    mode=$(stat -c %a "$daemon_file")
    cp -p "$daemon_file" "$daemon_file.herd-old"
  fi
  (umask 077 && printf '%s\n' "$1" >"$daemon_file.herd-new")
  chmod "$mode" "$daemon_file.herd-new"
  if ! is_valid_for_dockerd "$daemon_file.herd-new"; then
    rm -f "$daemon_file.herd-new" "$daemon_file.herd-old"
    die "$failed" "dockerd rejects the new $daemon_file (see the error above); the file was not changed"
  fi
  mv -T "$daemon_file.herd-new" "$daemon_file"
  if ! reload_docker; then
    if [[ -e $daemon_file.herd-old ]]; then mv -T "$daemon_file.herd-old" "$daemon_file"; else rm -f "$daemon_file"; fi
    reload_docker || true
    die "$failed" "dockerd did not accept the new $daemon_file (see its log); the previous file was restored"
  fi
  rm -f "$daemon_file.herd-old"
}

# Validates a configuration file. `dockerd --validate` requires Docker 23 or later.
is_valid_for_dockerd() {
  if [[ $(dockerd --help 2>&1) == *--validate* ]]; then dockerd --validate --config-file="$1" >/dev/null; fi
}

# Reloads a running dockerd and waits for the new setting. A stopped dockerd reads the file when it starts.
reload_docker() {
  local pid tries desired=${settings[live-restore]-}
  pid=$(pid_of_dockerd)
  if [[ -z $pid ]] || ! kill -HUP "$pid" 2>/dev/null; then return 0; fi
  [[ -n $desired ]] || return 0 # `docker info` shows none of the changed settings
  for ((tries = 0; tries < 20; ++tries)); do
    sleep 0.5
    [[ $(docker info --format '{{.LiveRestoreEnabled}}' 2>/dev/null) != "$desired" ]] || return 0
  done
  return 1
}
