# shellcheck shell=bash
# Copying a volume to another host with rsync.
#
# herdc runs send_volume on one host and receive_volume on the other, and connects their standard streams. So the data
# travels through its two SSH connections, and neither host can log in to the other, or choose the other's arguments.
import common/apt common/capture common/messages common/paths common/report
import host/contents host/space host/storage host/volume_states

readonly spare_percent=10 # for the data that is written meanwhile, and for rsync's temporary file

# Exit statuses of rsync 3.2, from rsync(1).
readonly partial_transfer=23
readonly vanished_files=24

install_rsync() { apt_get update && apt_get install --yes --no-install-recommends rsync; }

require_rsync() {
  command -v rsync >/dev/null || collect as_log install_rsync ||
    die "$failed" "failed to install rsync: $(tail -n 1 <<<"${captured_log%$'\n'}")"
}

# print_size DIRECTORY: prints the bytes that it occupies. du fails if a file vanishes, but still prints the sum.
print_size() { { du --summarize --block-size=1 -- "$1" 2>/dev/null || true; } | cut -f 1; }

# offer_volume STORAGE: prepares for send_volume, and reports the size.
offer_volume() {
  directory_of "$1"
  report_string used "$(print_size "$REPLY")"
  if was_emptied "$1"; then
    die "$could_not_run" "$1 has lost nearly all of its files; restore the volume or leave it behind instead of" \
      "moving it, or first accept the loss with --init-volume"
  fi
  require_rsync
  report_string name size
  print_report usage "$1"
}

# expect_volume STORAGE BYTES: prepares for receive_volume. Exits unless the disk has room for a copy of that size.
expect_volume() {
  local storage=$1 size=$2 directory missing
  [[ $size =~ ^[1-9][0-9]{0,15}$|^0$ ]] || die "$could_not_run" "expected a number of bytes"
  directory_of "$storage"
  directory=$REPLY
  measure_space "$directory" || die "$could_not_run" "cannot measure the free space in $directory"
  missing=$((size + size * spare_percent / 100 - $(print_size "$directory") - (space[max_bytes] - space[bytes])))
  ((missing <= 0)) ||
    die "$could_not_run" "the disk of $storage needs $(((missing >> 20) + 1)) MiB more free space for the copy"
  require_rsync
}

# send_volume STORAGE: serves it for reading, on the standard input and output.
send_volume() {
  local config=${path_of[rsync_config]}
  directory_of "$1"
  # rsyncd.conf has no quotes, but it expands variables.
  printf '%s\n' 'reverse lookup = no' '[volume]' 'path = %HERD_VOLUME%' 'read only = yes' 'use chroot = yes' \
    'uid = 0' 'gid = 0' 'numeric ids = yes' 'munge symlinks = no' >"$config"
  HERD_VOLUME=$REPLY rsync --server --daemon --config="$config" . >&"$report_fd"
}

# receive_volume first|last|repair|verify STORAGE: makes an incoming volume equal to the one that send_volume serves.
# The log has lines "PERCENT%", rsync's summary, and "finished". The passes are:
#
#   first    The files may be changing. Returns 3 if some could not be copied, which another attempt may do.
#   last     Copies the files whose size or time differs.
#   repair   Copies those whose contents differ.
#   verify   Changes nothing. Returns 3 if any contents or attributes differ, and logs the first of them.
receive_volume() {
  local pass=$1 storage=$2 directory status=0
  read_volume_states
  has_state "$storage" incoming || die "$could_not_run" "$storage is not being filled"
  directory_of "$storage"
  directory=$REPLY
  case $pass in
    first | last) copy_files "$directory" --timeout=900 || status=$? ;;
    repair) copy_files "$directory" --checksum || status=$? ;;
    verify) compare_files "$directory" || status=$? ;;
    *) die "$could_not_run" "unknown pass $pass" ;;
  esac

  case $pass:$status in
    first:0 | first:"$vanished_files") sync --file-system "$directory" ;; # while the service still runs
    first:"$partial_transfer" | verify:"$waiting") return "$waiting" ;;
    *:0) ;;
    *) return "$failed" ;;
  esac
  echo finished >&2
}

# copy_files DIRECTORY [OPTION...]
copy_files() {
  run_receiver "$@" --info=progress2,stats1 --no-human-readable |
    perl -e "${runtime_files['deploy/transfer_progress.pl']}" >&2
}

# compare_files DIRECTORY: rsync lists the differences, but exits with status 0.
compare_files() {
  local differences status=0
  differences=$(run_receiver "$1" --dry-run --checksum --itemize-changes | head -c 1000) || status=$?
  if [[ -n $differences ]]; then
    printf '%s\n' "$differences" >&2
    return "$waiting"
  fi
  ((status == 0)) || return "$failed"
}

# run_receiver DIRECTORY [OPTION...]: runs rsync, which can write only to that directory. Without --modify-window, it
# would skip a file that has changed within a second of its last copy. Without --compress, it would send holes as zeros.
# --checksum needs unlimited time, because the sender is silent while it reads.
run_receiver() {
  # shellcheck disable=SC2261 # descriptor 4 is that of the reports, whose own number is then closed
  unshare --mount --net --pid --ipc --fork --kill-child \
    bash --norc -c "${runtime_files['deploy/transfer_jail.sh']}" deploy/transfer_jail.sh \
    "$1" --archive --hard-links --acls --xattrs --sparse --numeric-ids --delete --no-inc-recursive \
    --modify-window=-1 --compress --compress-level=1 --exclude='/.herd-volume*' --exclude=/lost+found \
    "${@:2}" 3<&0 4>&"$report_fd" </dev/null 9>&- {report_fd}>&-
}
