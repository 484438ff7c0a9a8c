# shellcheck shell=bash
# Making a job without a schedule pending again, because a restore has undone its effects. job/definition.sh describes
# its files.
import common/files common/messages common/paths

# forget_runs JOB SECONDS: removes the definitions that have succeeded at or after that time since 1970 from the record
# of a job, so that they run again.
forget_runs() {
  local directory=${path_of[jobs]/<service>/$1} limit key time last_key='' last_result='' last_time='' kept=''
  [[ -f $directory/succeeded ]] || return 0
  limit=$(date --utc --date="@$2" '+%F %T') || die "$could_not_run" "$2 is not a time"
  if [[ -f $directory/last ]]; then # `herdc run` may have repeated a definition
    read -r _ last_key last_result last_time <"$directory/last"
  fi

  while read -r key time; do
    if [[ $key == "$last_key" && $last_result == succeeded ]]; then
      time=$last_time
    fi
    if [[ -n $key && $time < $limit ]]; then
      kept+=${kept:+$'\n'}"$key $time"
    fi
  done <"$directory/succeeded"
  write_durably "$directory/succeeded" 0644 "$kept" || die "$failed" "cannot write $directory/succeeded"
}
