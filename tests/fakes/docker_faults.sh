#!/bin/bash
# Wraps the real Docker client to inject faults, controlled by files in /tmp:
#
#   kill-at, signal   After mutating call number kill-at, send this signal to the calling script
#   calls             Counts the mutating calls
#   port-held         `start` fails with a stale port, until the `service` stub removes the file
#   no-start          Every `start` fails
#   no-new-start      The next `start` of a managed container fails
is_ours() { [[ -n $(/usr/bin/docker inspect --format '{{index .Config.Labels "org.herdc.service"}}' "$1") ]]; }
if [[ $1 == start && -e /tmp/no-start ]]; then
  echo 'Error response from daemon: out of luck' >&2
  exit 1
fi
if [[ $1 == start && -e /tmp/port-held ]]; then
  echo 'Error response from daemon: Bind for 10.0.0.110:2181 failed: port is already allocated' >&2
  exit 1
fi
if [[ $1 == start && -e /tmp/no-new-start ]] && is_ours "$2"; then
  rm /tmp/no-new-start
  exit 1
fi
# With /tmp/unhealthy, every container is unhealthy. With /tmp/hiccup, one `inspect` fails after the next `start`.
if [[ $1 == start && -e /tmp/hiccup ]]; then mv /tmp/hiccup /tmp/hiccup-now; fi
if [[ "$1 $2" == 'container inspect' && -e /tmp/hiccup-now ]]; then
  rm /tmp/hiccup-now
  exit 1
fi
if [[ "$1 $2" == 'exec --env=HERD_CHECK='* && -e /tmp/unhealthy ]]; then
  exit 1
fi
if [[ $1 == run && -x /tmp/bin/gate ]]; then # a fake gate replaces the container
  /tmp/bin/gate "${@: -6}"
else
  /usr/bin/docker "$@"
fi
code=$?
case $1 in
  create | start | stop | rename | update | rm | run | kill | restart)
    calls=$(($(cat /tmp/calls) + 1))
    echo "$calls" >/tmp/calls
    if ((calls == $(cat /tmp/kill-at))); then
      script=$(cut -d ' ' -f 6 /proc/$$/stat) # the leader of the session, and of the process group that Ctrl-C reaches
      case $(cat /tmp/signal) in
        KILL) kill -KILL -- "-$script" 0 ;;
        INT) kill -INT -- "-$script" ;; # bash ignores a SIGINT that its child did not receive too
        *) kill -"$(cat /tmp/signal)" "$script" ;;
      esac
    fi
    ;;
esac
exit "$code"
