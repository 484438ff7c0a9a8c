# shellcheck shell=bash
# A fake of the proxy `lb` and its runtime API, for the unit tests of the runtime. It intercepts the calls of `docker`
# that concern this container, and replaces ask_proxy.pl and send_checks.pl, which proxy_clients.bats tests. Source:
# HAProxy's management guide, sections 9.1 and 9.3.
#
# $FAKE/haproxy has assignments to the array `ha`, in which SERVER is BACKEND/NAME:
#
#   state             that of the container, or `deaf` if it runs but its API does not respond
#   servers           the SERVERs, separated by spaces
#   SERVER.admin      `ready` (the default), `drain` or `maint`
#   SERVER.health     `UP` (the default), `UP 2/3`, `DOWN` or `no check`
#   SERVER.check      the result of the last check (default: L7OK or L4CON, as `health` suggests)
#   SERVER.next       the health after the next check, which takes place when time has passed since `health down`
#   SERVER.busy       for how many seconds after the start of the test it has a session
#   SERVER.address    ADDRESS:PORT
#   SERVER.old_busy   the same as `busy`, for the worker from before a reload
#   workers           their IDs, the newest first (default: 8)
#   held              the patterns of the held routes; it adds none if `rejects_patterns` is set to the empty string
#   response          the status with which a server answers an HTTP check (default: it does not answer)
#   exec.PROGRAM      "STATUS OUTPUT" of PROGRAM in the container
# shellcheck disable=SC2154 # the file declares the elements

docker() {
  if [[ "$* " != *' lb '* || ! $* =~ ^(exec|container\ inspect\ --format\ ..\.State\.Status) ]]; then
    command docker "$@"
    return
  fi
  local -A ha=()
  # shellcheck source=/dev/null
  source "$FAKE/haproxy"
  log_call docker "$@"

  case ${ha[state]}:$* in
    *:container*) echo "${ha[state]/deaf/running} 77 lb-id" ;;
    running:exec\ --interactive*) ha_run_program "${4##*/}" ;;
    running:*) ha_run_program "${3##*/}" ;;
    *) return 1 ;;
  esac
}

# perl -e PROGRAM -- ROOT SOCKET SECONDS MAX_BYTES PATTERN COMMAND...
perl() {
  if [[ $2 == '# send_checks.pl '* ]]; then # the servers answer the host as they answer the proxy
    nsenter "--net=$HERD_ROOT/proc/77/ns/net" perl "$@"
    return
  elif [[ $1 == -MSocket ]]; then
    echo unused
    return
  elif [[ $2 != '# ask_proxy.pl '* ]]; then
    command perl "$@"
    return
  fi
  local -A ha=()
  # shellcheck source=/dev/null
  source "$FAKE/haproxy"
  log_call ask_proxy "$5"
  [[ ${ha[state]} == running && $4 == "$HERD_ROOT/proc/77/root" ]] || return 1

  local ha_line ha_commands
  printf -v ha_commands '%s;' "${@:9}"
  while IFS= read -r ha_line; do
    if [[ $ha_line =~ ^($8)$ ]]; then
      echo "$ha_line"
    fi
  done <<<"$(ha_serve <<<"$ha_commands")"
}

# nsenter --net=PATH perl -e PROGRAM -- CHECK...
nsenter() {
  local ha_check
  local -A ha=()
  # shellcheck source=/dev/null
  source "$FAKE/haproxy"
  log_call send_checks "${@:6}"
  [[ $1 == "--net=$HERD_ROOT/proc/77/ns/net" ]] || return 1
  for ha_check in "${@:6}"; do
    if [[ $ha_check != *' '* ]]; then
      echo 200
    else
      echo "${ha[response]-000}"
    fi
  done
}

# ha_run_program PROGRAM
ha_run_program() {
  local ha_result=${ha["exec.$1"]-0}
  if [[ $ha_result == *' '* ]]; then
    printf '%b\n' "${ha_result#* }"
  fi
  return "${ha_result%% *}"
}

# Responds to the commands on the standard input.
ha_serve() {
  local ha_request ha_requests
  IFS=';' read -r -a ha_requests
  for ha_request in "${ha_requests[@]}"; do
    ha_respond "$ha_request"
    # shellcheck source=/dev/null
    source "$FAKE/haproxy"
  done
}

# ha_put KEY VALUE
ha_put() { printf 'ha[%q]=%q\n' "$1" "$2" >>"$FAKE/haproxy"; }

# ha_respond COMMAND
ha_respond() {
  local ha_now ha_server ha_words
  log_call haproxy "$1"
  read -r -a ha_words <<<"$1"
  read -r ha_now _ <"$HERD_ROOT/proc/uptime"
  ha_now=$((${ha_now%.*} - 1000))
  ha_server=${ha_words[2]-}
  case $1 in
    'show stat '*) ha_show_stat "${ha_words[2]}" "$ha_now" busy ;;
    '@!'*' show stat '*) ha_show_stat "${ha_words[3]}" "$ha_now" old_busy ;;
    'show proc') tr ' ' '\n' <<<"${ha[workers]-8}" | sed 's/$/ worker 0/' ;;
    'show servers state'*) ha_show_servers "${ha_words[3]-}" ;;
    'set server '*' state '*) ha_put "$ha_server.admin" "${ha_words[4]}" ;;
    'set server '*' health '*) ha_put "$ha_server.health" "${ha_words[4]^^}" && ha_put "$ha_server.since" "$ha_now" ;;
    'set server '*' addr '*) ha_put "$ha_server.address" "${ha_words[4]}:${ha_words[6]}" ;;
    'add server '*) ha_put servers "${ha[servers]} $ha_server" && ha_put "$ha_server.admin" maint ;;
    'del server '*) ha_put servers "${ha[servers]/ $ha_server/}" ;;
    'add acl '*) ha_put held "${ha[held]-}${ha[rejects_patterns]- ${ha_words[3]}}" ;;
    'clear acl '*) ha_put held '' ;;
    'show acl '*) tr ' ' '\n' <<<"${ha[held]-}" | sed -n 's/^./0x1 &/p' ;;
    'enable health '* | 'disable health '*) ;;
    *) echo "the fake HAProxy does not support: $1" >>"$FAKE/unsupported" ;;
  esac
}

# ha_show_stat BACKEND|-1 TIME busy|old_busy
ha_show_stat() {
  local name health check sessions
  echo '# pxname,svname,qcur,qmax,scur'
  for name in ${ha[servers]-}; do
    [[ $1 == -1 || $name == "$1"/* ]] || continue
    health=${ha["$name.health"]-UP}
    if [[ $health == DOWN && ${ha["$name.admin"]-} != maint ]] && (($2 > ${ha["$name.since"]-$2})); then
      health=${ha["$name.next"]-UP}
    fi
    case $health in
      UP*) check=L7OK ;;
      DOWN*) check=L4CON ;;
      *) check='' ;;
    esac
    case ${ha["$name.admin"]-}:$health in
      maint:*) health=MAINT ;;
      drain:UP) health=DRAIN ;;
    esac
    sessions=$(($2 < ${ha["$name.$3"]-0}))
    echo "${name/\//,},,,$sessions,,,,,,,,,,,,,$health,,,,,,,,,,,,,,,,,,,${ha["$name.check"]-$check},"
  done
}

# ha_show_servers [BACKEND]
ha_show_servers() {
  local name target state result check_state
  local -A admin_state=([ready]=0 [maint]=1 [drain]=8)
  printf '%s\n' 1 '# be_id be_name srv_id srv_name srv_addr srv_op_state'
  for name in ${ha[servers]-}; do
    [[ -z $1 || $name == "$1"/* ]] || continue
    target=${ha["$name.address"]-10.0.0.1:80}
    state=2 result=3 check_state=6
    if [[ ${ha["$name.health"]-} == DOWN ]]; then
      state=0
    fi
    if [[ ${ha["$name.check"]-} == '* '* ]]; then
      result=0 check_state=7
    fi
    echo "3 ${name%/*} 1 ${name#*/} ${target%:*} $state ${admin_state[${ha["$name.admin"]-ready}]} 1 1 9 6 $result 4" \
      "$check_state 0 0 0 - ${target#*:} - 0 0"
  done
}
