# shellcheck shell=bash
# What identifies a job, and its files in /var/lib/herd/jobs/NAME:
#
#   definition    the description of the deployed definition
#   last          the result of the last run: CONTAINER_ID KEY RESULT DETAIL
#   succeeded     KEY and time of each definition that has succeeded; never pruned
#   last-success  the time at which the last successful run ended
#   last-backup   the time of the latest backup, as the last successful run of a first backup has printed it
#   interrupted   the ID of the last container that a shutdown has stopped
import common/files common/messages common/paths host/ownership job/guard service/container/definition
import service/container/description service/container/image service/container/settings service/inputs/inputs

# The settings that only the script of a job has.
image_source=''   # identifies the source of the image; empty if it is unknown
timeout_seconds=0 # 0 for no limit
calendar=()       # the OnCalendar values of a scheduled job
backs_up=()       # the services of whose data it makes a backup
restores=()       # the names of the volumes that it fills from a backup

is_first_backup='' # set if its `backup_role` is "first"
may_fail=''        # set if a deployment continues after a failed run

job_directory=''   # see above
job_key=''         # a hash of what the job does; a job without a schedule runs once for each key
job_description='' # the contents for the file `definition`

# Tests whether a success describes something outside the definition: the volumes of a guard, or the destination of a
# first backup. Only the last run of such a job counts.
is_success_temporary() { [[ -n $is_first_backup ]] || is_guard; }

# Sets `job_directory`.
locate_job() { job_directory=${path_of[jobs]/<service>/$service}; }

# Sets `job_key` and `job_description`. The desired state must have been loaded.
describe_job() {
  job_key=$(print_job_identity | sha256sum)
  job_key=${job_key%% *}
  job_description=$desired_description
  if ((timeout_seconds > 0)); then
    job_description+=$'\n'--timeout=${timeout_seconds}s
  fi
}

# Prints what `job_key` covers. Limits, host names and the values of secrets are left out. Any change of this output
# would run every job again.
print_job_identity() {
  local flag i
  printf '%s\0' herd-job-1 "$first_name" "${image_source:-$image_id}"
  for flag in "${flags[@]}"; do
    case $flag in
      --entrypoint=* | --env=* | --mount=* | --user=* | --workdir=*) printf '%s\0' "$flag" ;;
    esac
  done
  for i in "${!input_kinds[@]}"; do
    if [[ ${input_kinds[i]} == config ]]; then
      printf '%s\0' "${input_names[i]}" "$(sha256sum <"${input_sources[i]}")"
    fi
  done
  printf '%s\0' "${secret_env[@]}" -- "${args[@]}"
}

# write_job_file NAME TEXT
write_job_file() {
  local file=$job_directory/$1
  { make_state_directory jobs && make_private_directory "$job_directory" &&
    write_durably "$file" 0644 "$2"; } || die "$failed" "cannot write $file"
}
