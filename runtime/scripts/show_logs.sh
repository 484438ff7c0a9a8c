#!/bin/sh
# show_logs.sh SERVICE OWNER [--tail=LINES] [--since=TIME] [--follow | --previous=N]: prints a service's log.
#
# The log consists of those that host/removal.sh has kept, and that of the present container. Each line starts with its
# time, and any other line is a message, unless it is empty. With --follow, the line `herd:following` separates the
# existing lines from the new ones, which continue until the service has left this host. --previous selects the Nth
# newest kept log, and leaves --since to the caller. TIME is in UTC, with nine decimals, as in the log.
#
# Exits with status 3 if there is no such log, and with 2 if the service on this host belongs to a deployment other than
# OWNER, which is the last line of its history; see host/records.sh.
#
# This is a program, not a module. `herdc logs` passes its text to `sh -c`. Only the kept logs need root.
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

own_claim=${HERD_ROOT-}/var/lib/herd/owners/${wanted%% *}/services/$service
all_logs=${HERD_ROOT-}/var/lib/herd/logs
kept_logs=$all_logs/${wanted%% *}/$service

for claim in "${HERD_ROOT-}"/var/lib/herd/owners/*/services/"$service"; do
  if [ -e "$claim" ] && owner=$(tail -n 1 "${claim%/services/*}/history") && [ "$owner" != "$wanted" ]; then
    echo "$service on this host belongs to another deployment: $owner" >&2
    exit 2
  fi
done

if [ -n "$previous" ]; then
  set -- "$kept_logs"/*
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

# Prints the kept lines that are not older than `since`. Docker's errors in those files are outdated.
print_kept_logs() {
  # shellcheck disable=SC2016 # the shell that reads the directory expands these
  set -- sh -c 'cat -- "$0"/* 2>/dev/null; :' "$kept_logs"
  if [ ! -d "$all_logs" ]; then
    return 0
  elif [ -x "$all_logs" ]; then
    "$@"
  elif ! sudo -n "$@" 2>/dev/null; then
    echo "the logs of previous containers are left out, because they need root or sudo without a password" >&2
  fi | LC_ALL=C awk -v since="$since" '/^[0-9]/ && $1 >= since'
}

# print_existing_lines [OPTION...]: passes the options to `docker logs`, and returns its status.
print_existing_lines() {
  set -- logs --timestamps ${lines:+"--tail=$lines"} ${since:+"--since=$since"} "$@" "$service"
  if [ -z "$lines" ]; then
    print_kept_logs
    docker "$@"
    return
  fi
  present_lines=$(docker "$@" 2>&1)
  status=$?
  lines=$((lines - $(printf '%s\n' "$present_lines" | grep -ac '^[0-9]'))) # without Docker's messages
  if [ "$lines" -gt 0 ]; then
    print_kept_logs | tail -n "$lines"
  fi
  printf '%s\n' "$present_lines"
  return "$status"
}

# Prints "ID START_TIME" for the service's container, or nothing if there is none.
print_present_run() { docker container inspect --format '{{.Id}} {{.State.StartedAt}}' "$service" 2>/dev/null; }

# await_next_run: waits until `run` is outdated, and updates it. Fails once the service has left this host.
await_next_run() {
  while [ -e "$own_claim" ]; do
    if next=$(print_present_run) && [ "$next" != "$run" ]; then
      run=$next
      return 0
    fi
    sleep 1
    echo || exit # which ends this program if its reader has gone
  done
  return 1
}

if [ -z "$follow" ]; then
  print_existing_lines
  exit
fi

run=$(print_present_run)
now=$(date +%s.%N)
print_existing_lines --until="$now" || exit
printf '\n%s\n' herd:following # the last line may be incomplete
docker logs --timestamps --since="$now" --follow "$service"

# A container can start again, also after another one, as in a rollback. It then continues where it was left.
ends='' # "ID=TIME" for each run that has been followed, the newest first
while ends="${run%% *}=$(date +%s.%N) $ends" && await_next_run; do
  id=${run%% *}
  case $ends in
    *"$id="*)
      since=${ends#*"$id="}
      docker logs --timestamps --since="${since%% *}" --follow "$id"
      ;;
    *)
      echo "following the new container of $service" >&2
      docker logs --timestamps --follow "$id"
      ;;
  esac
done
