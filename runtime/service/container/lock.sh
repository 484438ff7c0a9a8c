# shellcheck shell=bash
# The lock that serializes the runs which change one service on this host.
import common/messages common/paths host/ownership service/container/options service/container/settings

service_lock='' # its file descriptor

# Takes the lock until the script exits.
lock_service() {
  lock_file_of "$service"
  local file=$REPLY
  make_run_directory || die "$could_not_run" "cannot create $run_root; run this script as root"
  exec {service_lock}>"$file" || die "$could_not_run" "cannot open $file"
  show_activity "waiting for another run of the script of $service"
  flock --wait "${options[wait]}" "$service_lock" ||
    die "$could_not_run" "timed out after ${options[wait]} s waiting for another run to release $file;" \
      "nothing was changed"
  end_activity
}
