# shellcheck shell=bash
# The logs of tasks.
import common/messages launcher/http launcher/json launcher/options launcher/process

# stream_log ALLOCATION TYPE QUERY: prints stdout or stderr of the generated task.
stream_log() {
  send "/v1/client/fs/logs/$1?task=$(query live '.TaskGroups[0].Tasks[0].Name')&type=$2&plain=true&$3" \
    --fail --no-buffer
}

# print_log ALLOCATION TYPE LINES: prints the end of a log, or all of it if LINES is empty. Obeys --follow.
print_log() {
  local allocation=$1 type=$2 lines=$3
  if [[ -z $lines ]]; then
    stream_log "$allocation" "$type" "origin=start&follow=$(true_or_false "$follow")"
  else
    stream_log "$allocation" "$type" origin=start | tail -n "$lines"
    if [[ -n $follow ]]; then
      stream_log "$allocation" "$type" 'origin=end&offset=0&follow=true'
    fi
  fi
}

# print_logs [LINES]: prints the logs of the running tasks in $work/allocations, or else those of the last one that
# started. If there are several, each line starts with the ID of its task.
print_logs() {
  local lines=${1-${given[tail]-}} allocation type
  local -a allocations filter=(cat)
  mapfile -t allocations < <(query_names allocations '
    map(select(any(.TaskStates[]?; .StartedAt != null and (.StartedAt | startswith("0001") | not))))
    | sort_by(.CreateIndex) | (map(select(.ClientStatus == "running")) | select(length > 0)) // .[-1:]
    | .[].ID')
  if [[ -n $follow ]]; then
    set -m # gives each stream a process group, which the launcher ends when it exits
  fi

  for allocation in "${allocations[@]}"; do
    if ((${#allocations[@]} > 1)); then
      filter=(sed -u "s,^,${allocation:0:8} | ,") # a name has no comma
    fi
    for type in stdout stderr; do
      (
        if [[ $type == stderr ]]; then
          exec >&2
        fi
        print_log "$allocation" "$type" "$lines" | "${filter[@]}"
      ) &
      if [[ -n $follow ]]; then
        add_stream "-$!"
      else
        wait "$!" || raise "$failed"
      fi
    done
  done
  set +m
  wait
}
