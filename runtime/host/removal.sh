# shellcheck shell=bash
# Removing a container, and keeping the end of its log for `herdc logs`.
#
# The logs of a service are the files /var/lib/herd/logs/DEPLOYMENT/SERVICE/TIME-ID, which scripts/show_logs.sh reads.
# Each has the output of `docker logs --timestamps`, including its errors, and is empty if the disk was full. The
# service's secrets are hidden in it.
import common/capture common/messages common/paths common/untrusted docker/answers docker/client docker/containers
import host/inventory host/records

readonly kept_logs_root=${layout[logs]%/*}
readonly max_logs=10 # for each service
readonly max_log_lines=10000
readonly max_log_bytes=$((1 << 20))
readonly max_log_seconds=5 # the time limit for reading one
readonly orphaned_log_days=30

# remove_container [OPTION...] NAME: keeps the log, and runs `docker rm`. Reading a log takes time, so a service that is
# down should be started first.
remove_container() {
  local name=${*: -1}
  keep_log "$name"
  docker_quiet rm "$@" || return 1
  forget_container "$name"
}

# keep_log NAME: keeps the log of a service's container, unless that has never run or was kept before. Never fails.
keep_log() {
  local name=$1 id=${container_named[$1]-} directory
  [[ -n $id && -n ${service_of[$id]-} && ${container[$id.state]} != created ]] || return 0
  directory=${path_of[logs]}/${service_of[$id]}
  if compgen -G "$directory/*-$id" >/dev/null; then
    return 0
  fi

  write_log "$id" "$directory" || log_error "cannot keep the log of $name"
  delete_old_logs "$directory" || true
}

# write_log ID DIRECTORY: adds a container's log to the directory, and fails if it cannot be written.
write_log() (
  local id=$1 directory=$2 status=0
  local temporary=$directory/.new
  umask 077
  make_state_directory logs && make_directory "$directory" || return 1
  if ! print_log_to_keep "$id" | accept_message "$max_log_bytes" | hide_secrets_of "$id" >"$temporary"; then
    status=1
    : >"$temporary" || return 1 # the deployment needs the remaining space
  fi
  log_time_of "$id"
  mv -T -- "$temporary" "$directory/$REPLY-$id" && return "$status"
)

# print_log_to_keep ID: prints the last lines of a log, or the reason why it cannot be read.
print_log_to_keep() {
  docker_within "$max_log_seconds" logs --timestamps --tail="$max_log_lines" "$1" 2>&1 </dev/null || true
}

# hide_secrets_of ID: copies the standard input without any version of the secrets of a container's service.
hide_secrets_of() {
  local service=${service_of[$1]}
  local files=${path_of[secrets]/<service>/$service} variables=${path_of["env-secrets"]/<service>/$service}
  add_secret_lines {"$files","$variables"}{,.next,.prev,.aside,.surge}/*
  if has_secret_lines; then
    forward_log
  else
    cat
  fi
}

# log_time_of ID: returns in REPLY the time that orders a log among the others. A surge container is removed after the
# one that it has stood in for, which must still count as the previous one.
log_time_of() {
  local id=$1 now=$EPOCHREALTIME
  if [[ ${container[$id.name]} == *.surge ]] && inspect_containers "$id"; then
    REPLY=$(date --utc --date="${container[$id.created]}" +%Y%m%dT%H%M%S.%NZ)
  else
    TZ=UTC printf -v REPLY '%(%Y%m%dT%H%M%S)T.%s000Z' "${now%.*}" "${now#*.}"
  fi
}

# delete_old_logs DIRECTORY: keeps the newest logs in the directory. Also deletes those of any service that has left
# this host, once they have expired.
delete_old_logs() {
  local directory path
  local -a logs=("$1"/*) orphans=()
  if ((${#logs[@]} > max_logs)); then
    rm -f -- "${logs[@]:0:${#logs[@]}-max_logs}"
  fi

  for directory in "$kept_logs_root"/*/*; do
    path=${directory#"$kept_logs_root"/}
    if [[ -d $directory ]] && ! has_claim "${path%/*}" "${path#*/}"; then
      orphans+=("$directory")
    fi
  done
  if ((${#orphans[@]} > 0)); then
    find "${orphans[@]}" -maxdepth 0 -mtime "+$((orphaned_log_days - 1))" -exec rm -rf -- {} +
  fi
}
