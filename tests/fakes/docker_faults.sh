#!/bin/bash
# Stands before the real docker: hands everything to it and, after the N-th call that changes something, signals the
# script that called. /tmp/kill-at says N, /tmp/signal which signal; /tmp/calls counts them.
# With /tmp/port-held docker holds a port for a container that is gone, until it is restarted (the stand-in `service`).
# With /tmp/no-start docker starts nothing, with /tmp/no-new-start only the next one of herdc's not.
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
# With /tmp/unhealthy no health command passes; with /tmp/hiccup docker fails once after the next start.
if [[ $1 == start && -e /tmp/hiccup ]]; then mv /tmp/hiccup /tmp/hiccup-now; fi
if [[ "$1 $2" == 'container inspect' && -e /tmp/hiccup-now ]]; then
  rm /tmp/hiccup-now
  exit 1
fi
if [[ "$1 $2" == 'container inspect' && -e /tmp/unhealthy ]]; then
  /usr/bin/docker "$@" | sed '2s/^healthy$/unhealthy/'
  exit
fi
if [[ $1 == run && -x /tmp/bin/gate ]]; then # a stand-in for what the container would do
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
      case $(cat /tmp/signal) in
        KILL) kill -KILL 0 ;; # the whole process group
        INT) kill -INT 0 ;; # as Ctrl-C does; bash pays no heed to one that only it gets
        # Field 5 is the process group, whose leader is the script itself.
        *) kill -"$(cat /tmp/signal)" "$(cut -d ' ' -f 5 /proc/$$/stat)" ;;
      esac
    fi
    ;;
esac
exit "$code"
