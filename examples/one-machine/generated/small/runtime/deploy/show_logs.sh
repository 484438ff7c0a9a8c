#!/bin/sh
# show_logs.sh SERVICE OWNER [--tail=LINES] [--since=TIME] [--follow | --previous=N]: prints a service's log.
#
# Each line of the log starts with its time, and any other line is a message. With --follow, the line `herd:following`
# separates the existing lines from the new ones. --previous selects the Nth newest log that host/removal.sh has kept,
# and leaves --since to the caller.
#
# Exits with status 3 if there is no such log, and with 2 if the service on this host belongs to a deployment other than
# OWNER, which is the last line of its history; see host/records.sh.
#
# This is a program, not a module. `herdc logs` passes its text to `sh -c`. Only --previous needs root.
service=$1 wanted=$2 lines='' since='' follow='' previous=''
shift 2
for option in "$@"; do
  case $option in
    --tail=*) lines=${option#*=} ;;
    --since=*) since=${option#*=} ;;
    --follow) follow=yes ;;
    --previous=*) previous=${option#*=} ;;
  esac
done

for claim in "${HERD_ROOT-}"/var/lib/herd/owners/*/services/"$service"; do
  if [ -e "$claim" ] && owner=$(tail -n 1 "${claim%/services/*}/history") && [ "$owner" != "$wanted" ]; then
    echo "$service on this host belongs to another deployment: $owner" >&2
    exit 2
  fi
done

if [ -n "$previous" ]; then
  set -- "${HERD_ROOT-}/var/lib/herd/logs/${wanted%% *}/$service"/*
  if [ ! -e "$1" ]; then
    echo "no log of a previous container of $service has been kept" >&2
    exit 3
  elif [ "$previous" -gt $# ]; then
    echo "the oldest kept log of $service is --previous=$#" >&2
    exit 3
  fi
  shift $(($# - previous))
  [ -s "$1" ] || echo "the kept log is empty: the container printed nothing, or the disk was full" >&2
  exec tail -n "${lines:-+1}" "$1"
fi

set -- ${lines:+"--tail=$lines"} ${since:+"--since=$since"}
if [ -z "$follow" ]; then
  exec docker logs --timestamps "$@" "$service"
fi
now=$(date +%s.%N)
docker logs --timestamps "$@" --until="$now" "$service" || exit
printf '\n%s\n' herd:following # the last line may be incomplete
exec docker logs --timestamps --since="$now" --follow "$service"
