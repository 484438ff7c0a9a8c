#!/bin/bash
# Entry point of the HAProxy image. Runs HAProxy in master-worker mode, together with haproxy-refresh and
# haproxy-certificates.
#
#   haproxy-start                   Run until stopped
#   haproxy-start check             Validate the configuration files
#   haproxy-start check --running   Wait until the running process has loaded the current files
#   haproxy-start handover SECONDS  Wait until each route that the last reload moved has a new server that is healthy
#   haproxy-start login             Ask Marathon for the tasks with the `user:password` on the standard input from now
#                                   on, until the next reload
#   haproxy-start health            Exit with status 0 if a worker responds
#
#   /etc/haproxy/herd/NAME.cfg      The configuration; there must be exactly one
#   /etc/haproxy/herd/NAME.routes   The route table, with the facts about that configuration
#   /etc/haproxy/herd/NAME.apps     The app table for haproxy-refresh; optional
#   /etc/haproxy/herd/NAME.settings Certificates, host names and the secret for Marathon; optional
#   /run/secrets/NAME               Certificates, and files of `user:hash` lines for `http_auth(NAME)`
#   /var/lib/haproxy                Saved server state and ACME certificates; should be a volume
#   /var/lib/haproxy/drained        The hosts whose servers are disabled, one per line; optional
#   /var/lib/haproxy/held           Regular expressions for the requests that a deployment answers with 503; optional
#
# SIGUSR2 reloads the files without dropping connections. If they are invalid, the previous configuration stays active.
# SIGTERM stops gracefully, after the last request or after HAPROXY_STOP_SECONDS (default: 50).
#
# HAPROXY_REFRESH_SECONDS is the interval for polling the schedulers (default: 2).
set -euo pipefail
export LC_ALL=C

# Paths. The overrides are for tests.
readonly config_directory=${HAPROXY_CONFIG_DIRECTORY:-/etc/haproxy/herd}
readonly secrets=${HAPROXY_SECRETS:-/run/secrets}
readonly run=${HAPROXY_RUN:-/run/haproxy}
readonly data=${HAPROXY_DATA:-/var/lib/haproxy}
readonly library=${HAPROXY_LIBRARY:-/usr/local/lib}
readonly refresher=${HAPROXY_REFRESHER:-/usr/local/bin/haproxy-refresh}
readonly certificates=/usr/local/bin/haproxy-certificates
readonly account=haproxy

log() { printf 'haproxy-start: %s\n' "$*" >&2; }

die() {
  log "$*"
  exit 1
}

config=''
route_table=''
find_config() {
  local -a found=("$config_directory"/*.cfg)
  [[ -f ${found[0]} ]] || die "no configuration found in $config_directory"
  ((${#found[@]} == 1)) || die "more than one configuration found in $config_directory: ${found[*]##*/}"
  config=${found[0]}
  route_table=${config%.cfg}.routes
  [[ -s $route_table ]] || die "the route table $route_table is missing"
}

# --- User lists ---

# user_lists FILE: writes a `userlist` section for each list that the configuration refers to, from the secret of that
# name. The hashes never appear in the generated directory or on a command line.
user_lists() {
  local name
  : >"$1"
  chmod 0600 "$1"
  while read -r name; do
    user_list "$name" >>"$1"
  done < <(sed -n 's/^users //p' "$route_table")
}

# The crypt(3) hashes that are accepted: SHA-512, SHA-256, yescrypt and bcrypt. MD5 and DES are rejected.
# shellcheck disable=SC2016 # each `$` is literal
readonly known_hash='^\$(5|6|y|2[aby])\$[A-Za-z0-9./$,=+-]+$'

user_list() {
  local file=$secrets/$1 user hash number=0
  [[ -f $file && -r $file ]] || die "the user list $file is missing"
  printf 'userlist %s\n' "$1"
  while IFS=: read -r user hash || [[ -n $user ]]; do
    number=$((number + 1))
    hash=${hash%$'\r'}
    [[ -n $user && $user != '#'* ]] || continue
    [[ $user =~ ^[A-Za-z0-9][A-Za-z0-9._@+-]*$ ]] ||
      die "line $number of $file: a user name may contain only letters, digits and . _ @ + -"
    [[ $hash =~ $known_hash ]] ||
      die "line $number of $file: unsupported password hash for $user;" \
        "use \`mkpasswd -m sha-512\`, \`openssl passwd -6\` or \`htpasswd -B\` (\$apr1\$ and {SHA} work only in Apache)"
    printf '  user %s password %s\n' "$user" "$hash"
  done <"$file"
}

# --- Settings from secrets ---

# setting KIND: prints the rest of that line of NAME.settings, if there is one.
setting() {
  if [[ -f ${config%.cfg}.settings ]]; then
    sed -n "s/^$1 //p" "${config%.cfg}.settings"
  fi
}

# Prints the `user:password` for Marathon, if the proxy has one.
marathon_login() {
  local name login=''
  name=$(setting marathon-credentials)
  [[ -n $name ]] || return 0
  IFS= read -r login <"$secrets/$name" || true
  [[ $login == ?*:?* ]] || die "secret $name must contain \`user:password\` for Marathon"
  printf '%s' "${login%$'\r'}"
}

# secret_config FILE: writes the configuration that depends on secrets, and the files that it refers to next to it.
# HAProxy loads FILE.global before the generated configuration, which reads its variables, and FILE after it, because
# version 3.0 refuses `nbthread` after a section other than `global`.
secret_config() {
  local login
  user_lists "$1"
  (umask 077 && printf 'global\n' >"$1.global")
  login=$(marathon_login) || return 1
  if [[ -n $login ]]; then
    printf '  setenv HERD_MARATHON_LOGIN %s\n' "$(printf %s "$login" | base64 --wrap=0)" >>"$1.global"
  fi
  if [[ -n $(setting acme) ]]; then
    "$certificates" prepare "${1%/*}/acme" >>"$1.global"
  fi
}

# --- The running process ---

admin_command() { printf '%s\n' "$1" | timeout 5 socat -t 5 - "UNIX-CONNECT:$run/admin.sock"; }
worker() { admin_command 'show info' 2>/dev/null | sed -n 's/^Pid: //p'; }

# Prints one digest of all configuration files and secrets.
files_digest() {
  local -a files=()
  mapfile -d '' -t files < <(find -L "$config_directory" "$secrets" -type f -print0 2>/dev/null | sort -z)
  sha256sum -- "${files[@]}" | sha256sum | cut -d ' ' -f 1
}

# Prints "NAME ADDRESS" for the DNS names and containers that resolve in time. HAProxy's own first answer would arrive
# after its first requests, and its `init-addr libc` would wait for one name after the other.
# `cat` ends after the last lookup. `wait` could fail here, because Bash 5.2 lets a subshell inherit a signal that has
# interrupted the `wait` of `main`.
resolve_names() {
  while read -r name; do
    timeout 2 getent ahostsv4 "$name." | awk -v name="$name" 'NR == 1 { print name, $1 }' &
  done < <(sed -n '/^server .* \(follows_dns\|private\)=/s/.* address=\([^ :]*\).*/\1/p' "$route_table" | sort -u) | cat
}

# Writes the server state file. A port in that file overrides the configuration, so only the servers that still match
# the configuration are kept.
save_state() {
  local dump
  resolve_names >"$run/resolved"
  if ! dump=$(admin_command 'show servers state' 2>/dev/null) || [[ $dump != 1$'\n'* ]]; then
    dump=''
  fi
  printf '%s\n' "$dump" >"$run/dump"
  if [[ -z $dump && -f $data/servers ]]; then cp "$data/servers" "$run/dump"; fi
  awk -v fresh="$1" -v handover="$run/handover" -v unproven="$run/unproven" -v drained="$data/drained" \
    -v resolved="$run/resolved" -f "$library/haproxy-state.awk" "$route_table" "$run/dump" >"$run/servers.state.new"
  mv "$run/servers.state.new" "$run/servers.state"
  rm -f "$run/dump" "$run/resolved" "$run/settled"
}

# --- Commands ---

check() {
  local scratch status=0
  find_config
  scratch=$(mktemp -d)
  # shellcheck disable=SC2064 # expand the variable now, because it is local
  trap "rm -rf '$scratch'" EXIT
  secret_config "$scratch/users.cfg"
  env -u HERD_RUN haproxy -c -f "$scratch/users.cfg.global" -f "$config" -f "$scratch/users.cfg" || status=$?
  if [[ -f ${config%.cfg}.apps ]]; then "$refresher" --check "${config%.cfg}.apps" || status=1; fi
  return "$status"
}

# Waits for a reload to finish. PID 1 writes the result to $run/loaded.
check_running() {
  local expected tries result=''
  expected=$(files_digest)
  for ((tries = 0; tries < 300; ++tries)); do
    read -r result <"$run/loaded" || true
    case $result in
      "$expected running")
        # The caller may stop the previous servers next. A scheduler that is down must not undo the reload, though.
        await_none 10 unsettled_groups || true
        return 0
        ;;
      "$expected refused") break ;;
    esac
    sleep 0.1
  done
  log "HAProxy has not loaded the files in $config_directory: ${result:-it has not started}"
  grep -F '[ALERT]' "$run/complaints" >&2 || true
  return 1
}

# Prints the groups of slots that still have the previous servers of their route. See state.awk.
unsettled_groups() { grep -vxFf <(cat "$run/settled" 2>/dev/null) "$run/handover" || true; }

# Prints the backends that lost a server in the last reload, and in which no server in use has passed a check. The
# columns are the status, the weight and the result of the last check. Source: HAProxy's management guide, section 9.1.
unproven_backends() {
  grep -vxFf <(admin_command 'show stat -1 4 -1' | awk -F , '$18 ~ /^UP/ && $19 > 0 && $37 ~ /L[467]OK/ { print $1 }') \
    "$run/unproven" || true
}

unfinished_moves() { unsettled_groups && unproven_backends; }

# await_none SECONDS FUNCTION: waits until the function prints no route.
await_none() {
  local deadline=$((SECONDS + $1)) pending
  while pending=$("$2") && [[ -n $pending ]]; do
    if ((SECONDS >= deadline)); then
      log "no new server has passed the health check of ${pending//$'\n'/, }; do not stop the previous ones"
      return 1
    fi
    sleep 0.2
  done
}

health() { [[ -n $(worker) ]] || die "no worker is responding"; }

master=''
refresher_pid=''
renewer_pid=''
stopping=''

# Starts HAProxy, whose errors go to the file descriptor 3.
start_master() {
  export HERD_RUN=$run HERD_HELD=$data/held
  if [[ ! -e $HERD_HELD ]]; then
    (set -o noclobber && : >"$HERD_HELD")
  fi
  haproxy -W -db -S "$run/master.sock,mode,600" -f "$run/users.cfg.global" -f "$config" -f "$run/users.cfg" 2>&3 3>&- &
  master=$!
}

# share_secret FILE: copies standard input to a new file for the unprivileged user, who cannot read a delivered secret.
share_secret() {
  (umask 077 && set -o noclobber && cat >"$1") || return
  if ((EUID == 0)); then
    chown --no-dereference "$account" "$1"
  fi
}

# Implements `login`. The refresher reads the file for each request.
replace_login() {
  local login
  IFS= read -r login || true
  rm -f "$run/marathon.new"
  printf '%s\n' "${login%$'\r'}" | share_secret "$run/marathon.new"
  mv --no-target-directory "$run/marathon.new" "$run/marathon"
}

# share_refresher_secrets TABLE
share_refresher_secrets() {
  local name login
  if login=$(marathon_login) && [[ -n $login ]]; then
    printf '%s\n' "$login" | share_secret "$run/marathon"
  fi
  while read -r name; do
    share_secret "$run/secret.$name" <"$secrets/$name" || log "cannot read the secret $name"
  done < <(awk '$1 == "tls" { for (i = 4; i <= NF; ++i) if (!seen[$i]++) print $i }' "$1")
}

# Starts haproxy-refresh as the unprivileged user, because the responses of schedulers are untrusted.
start_refresher() {
  if [[ -n $refresher_pid ]]; then
    kill -TERM "$refresher_pid" 2>/dev/null || true
  fi
  refresher_pid=''
  rm -f "$run/marathon" "$run"/secret.*
  local table=${config%.cfg}.apps
  [[ -f $table && -z $stopping ]] || return 0
  local -a as_account=(setpriv "--reuid=$account" "--regid=$account" --clear-groups --no-new-privs --)
  if ((EUID != 0)); then
    as_account=()
  fi
  (share_refresher_secrets "$table")
  HAPROXY_MARATHON_CREDENTIALS=$run/marathon HAPROXY_API_SECRETS=$run/secret. HAPROXY_SETTLED=$run/settled \
    "${as_account[@]}" "$refresher" "$table" "$run/admin.sock" "$data/servers" &
  refresher_pid=$!
}

uses_acme() { [[ -n $(setting acme) ]]; }

start_renewer() {
  if [[ -n $renewer_pid ]]; then
    kill -TERM "$renewer_pid" 2>/dev/null || true
  fi
  renewer_pid=''
  (uses_acme) && [[ -z $stopping ]] || return 0
  "$certificates" renew &
  renewer_pid=$!
}

# Restarts a helper that has exited.
revive() { # NAME PID FUNCTION
  if [[ -z $stopping && -n $2 ]] && ! kill -0 "$2" 2>/dev/null; then
    log "$1 exited; restarting it"
    sleep 1
    "$3"
  fi
}

# await_worker OLD: returns 0 once a worker other than OLD responds, and 1 if the master fails or the wait times out.
await_worker() {
  local tries now
  for ((tries = 0; tries < 150; ++tries)); do
    kill -0 "$master" 2>/dev/null || return 1
    now=$(worker) || true
    [[ -z $now || $now == "$1" ]] || return 0
    sleep 0.1
    if [[ -n $1 ]] && has_failed; then return 1; fi
  done
  return 1
}

failures=0
count_failures() {
  local text
  text=$(printf 'show proc\n' | timeout 5 socat -t 5 - "UNIX-CONNECT:$run/master.sock" 2>/dev/null) || return 0
  sed -n 's/.*\[failed: \([0-9]*\)\].*/\1/p' <<<"$text"
}
has_failed() {
  local now
  now=$(count_failures)
  [[ -n $now ]] && ((now > failures))
}

record() { printf '%s %s\n' "$1" "$2" >"$run/loaded.new" && mv "$run/loaded.new" "$run/loaded"; }

# Has HAProxy load the present files, and records the result.
load_files() {
  local digest old
  digest=$(files_digest)
  old=$(worker) || true
  failures=$(count_failures)
  failures=${failures:-0}
  if (find_config && secret_config "$run/users.new"); then
    find_config
    mv "$run/users.new" "$run/users.cfg"
    mv "$run/users.new.global" "$run/users.cfg.global"
    save_state ''
    : >"$run/complaints"
    kill -USR2 "$master" 2>/dev/null || return 0 # the master has stopped in the meantime
    if await_worker "$old"; then
      record "$digest" running
      return
    fi
  fi
  log "HAProxy rejected the new files and keeps the previous configuration"
  record "$digest" refused
}

reload() {
  local result
  (load_files)
  read -r _ result <"$run/loaded"
  if [[ $result == running ]]; then
    find_config
    start_refresher
    start_renewer
  fi
}

stop() {
  stopping=yes
  if [[ -n $refresher_pid ]]; then
    kill -TERM "$refresher_pid" 2>/dev/null || true
  fi
  if [[ -n $renewer_pid ]]; then
    kill -TERM "$renewer_pid" 2>/dev/null || true
  fi
  # Stop gracefully. The signal is repeated, because HAProxy ignores it during a reload.
  (while kill -USR1 "$master"; do sleep 1; done) 2>/dev/null &
  (sleep "${HAPROXY_STOP_SECONDS:-50}" && kill -TERM "$master") 2>/dev/null &
}

prepare_directories() {
  mkdir -p "$run" "$data"
  if ((EUID == 0)); then
    chown "$account:$account" "$run" "$data"
  fi
  chmod 0750 "$run"
  rm -f "$run"/*.sock "$run/loaded"
}

# Bash 5.2 exits if a trap runs while it parses a command substitution, so only subshells have one after the `trap`s.
main() {
  find_config
  prepare_directories
  secret_config "$run/users.cfg"
  save_state yes
  local digest wake='' code
  digest=$(files_digest)
  # The errors are also saved for `check --running`, because they are hard to find in the request log.
  exec 3> >(exec tee -a "$run/complaints" >&2)
  trap 'wake=reload' USR2
  trap stop TERM INT USR1
  start_master
  (await_worker '') || die "HAProxy did not start"
  record "$digest" running
  start_refresher
  start_renewer
  while :; do
    code=0
    if [[ -z $wake ]]; then # a signal may have arrived during the start or the last reload
      wait -n || code=$?
    fi
    if [[ $wake == reload ]]; then
      wake=''
      if [[ -z $stopping ]]; then
        reload
      fi
      continue
    fi
    kill -0 "$master" 2>/dev/null || break
    revive haproxy-refresh "$refresher_pid" start_refresher
    revive haproxy-certificates "$renewer_pid" start_renewer
  done
  wait "$master" || code=$?
  [[ -z $stopping ]] || exit 0
  die "HAProxy exited with status $code"
}

case "${1-}" in
  '') main ;;
  check) if [[ ${2-} == --running ]]; then check_running; else check; fi ;;
  handover)
    [[ ${2-} =~ ^(0|[1-9][0-9]*)$ ]] || die 'usage: haproxy-start handover SECONDS'
    await_none "$2" unfinished_moves
    ;;
  login) replace_login ;;
  health) health ;;
  *) die "unknown command $(printf %q "$1"); expected check, check --running, handover, login or health" ;;
esac
