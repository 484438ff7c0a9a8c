# shellcheck shell=bash
# A fake of the proxy `lb` and its runtime API, for the unit tests of the runtime. It intercepts the calls of `docker`
# that concern this container. Source: HAProxy's management guide, sections 9.1 and 9.3.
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
#   exec.PROGRAM      "STATUS OUTPUT" of `docker exec lb PROGRAM`
# shellcheck disable=SC2154 # the file declares the elements

docker() {
  if [[ "$* " != *' lb '* || ! $* =~ ^(exec|container\ inspect\ --format\ ..\.State\.Status) ]]; then
    command docker "$@"
    return
  fi
  local -A ha=()
  local ha_request ha_result
  # shellcheck source=/dev/null
  source "$FAKE/haproxy"
  log_call docker "$@"

  case ${ha[state]}:$* in
    *:container*) echo "${ha[state]/deaf/running}" ;;
    running:*admin.sock) read -r ha_request && ha_respond "$ha_request" ;;
    running:*master.sock) printf '%s\n' '1 master 1' '8 worker 0' ;;
    running:*)
      ha_result=${ha["exec.${3##*/}"]-0}
      if [[ $ha_result == *' '* ]]; then
        printf '%b\n' "${ha_result#* }"
      fi
      return "${ha_result%% *}"
      ;;
    *) return 1 ;;
  esac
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
  ha_server=${ha_words[2]}
  case $1 in
    'show stat '*) ha_show_stat "${ha_words[2]}" "$ha_now" ;;
    'show servers state') ha_show_servers ;;
    'set server '*' state '*) ha_put "$ha_server.admin" "${ha_words[4]}" ;;
    'set server '*' health '*) ha_put "$ha_server.health" "${ha_words[4]^^}" && ha_put "$ha_server.since" "$ha_now" ;;
    'set server '*' addr '*) ha_put "$ha_server.address" "${ha_words[4]}:${ha_words[6]}" ;;
    'add server '*) ha_put servers "${ha[servers]} $ha_server" && ha_put "$ha_server.admin" maint ;;
    'del server '*) ha_put servers "${ha[servers]/ $ha_server/}" ;;
    'enable health '* | 'disable health '*) ;;
    *) echo "the fake HAProxy does not support: $1" >>"$FAKE/unsupported" ;;
  esac
}

# ha_show_stat BACKEND|-1 TIME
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
    sessions=$(($2 < ${ha["$name.busy"]-0}))
    echo "${name/\//,},,,$sessions,,,,,,,,,,,,,$health,,,,,,,,,,,,,,,,,,,${ha["$name.check"]-$check},"
  done
}

ha_show_servers() {
  local name target state
  printf '%s\n' 1 '# be_id be_name srv_id srv_name srv_addr srv_op_state'
  for name in ${ha[servers]-}; do
    target=${ha["$name.address"]-10.0.0.1:80}
    state=2
    if [[ ${ha["$name.health"]-} == DOWN ]]; then
      state=0
    fi
    echo "3 ${name%/*} 1 ${name#*/} ${target%:*} $state 0 1 1 9 6 3 4 6 0 0 0 - ${target#*:} -"
  done
}
