# shellcheck shell=bash
# Copying a volume to another host with rsync.
#
# herdc runs send_volume on one host and receive_volume on the other, and connects their standard streams. So the data
# travels through its two SSH connections, and neither host can log in to the other, or choose the other's arguments.
# Both run in a jail, because the other one may be hostile.
import common/apt common/capture common/messages common/report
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

# is_hidden DIRECTORY: tests whether a directory above this canonical one denies the search to other users.
is_hidden() {
  local directory=$1
  while directory=${directory%/*} && [[ -n $directory ]]; do
    if (((8#$(stat --format %a -- "$directory") & 8#001) == 0)); then
      return 0
    fi
  done
  return 1
}

# is_open DIRECTORY: tests whether its mode admits anyone but its owner and the group root.
is_open() {
  local mode group
  read -r mode group < <(stat --format '%a %g' -- "$1")
  ((8#$mode & (group == 0 ? 8#007 : 8#077)))
}

# require_visible_attributes STORAGE DIRECTORY: exits if the copy would silently lack an extended attribute.
require_visible_attributes() {
  local file
  file=$({ find "$2" -print0 2>/dev/null || true; } | perl -e "${runtime_files['deploy/find_trusted_attribute.pl']}") ||
    die "$could_not_run" "cannot list the extended attributes in $1"
  [[ -z $file ]] ||
    die "$could_not_run" "$file has an extended attribute trusted.*, which a move cannot copy; put the data of $1 in" \
      "place yourself, and use --allow-data-change for it"
}

# offer_volume STORAGE: prepares for send_volume, and reports the size and what keeps other users out.
offer_volume() {
  local directory
  directory_of "$1"
  directory=$REPLY
  report_string used "$(print_size "$directory")"
  if is_hidden "$directory"; then
    report_flag is_hidden
  fi
  if is_open "$directory"; then
    report_flag is_open
  fi
  if was_emptied "$1"; then
    die "$could_not_run" "$1 has lost nearly all of its files; restore the volume or leave it behind instead of" \
      "moving it, or first accept the loss with --init-volume"
  fi
  require_visible_attributes "$1" "$directory"
  require_rsync
  report_string name size
  print_report usage "$1"
}

# expect_volume STORAGE BYTES [--hidden]: prepares for receive_volume. Exits unless the disk has room for a copy of that
# size. With the option, only a directory above the old copy keeps other users out, so the new one needs that too.
expect_volume() {
  local storage=$1 size=$2 directory missing
  [[ $size =~ ^[1-9][0-9]{0,15}$|^0$ ]] || die "$could_not_run" "expected a number of bytes"
  directory_of "$storage"
  directory=$REPLY
  if [[ ${3-} == --hidden ]] && ! is_hidden "$directory"; then
    die "$could_not_run" "other users of this host could reach the data in $storage, whose old copy is in a private" \
      "directory; no data was copied. Choose a path below a directory that is private or does not exist yet, or" \
      "close the top directory of the old copy with \`chmod go=\`"
  fi
  measure_space "$directory" || die "$could_not_run" "cannot measure the free space in $directory"
  missing=$((size + size * spare_percent / 100 - $(print_size "$directory") - (space[max_bytes] - space[bytes])))
  ((missing <= 0)) ||
    die "$could_not_run" "the disk of $storage needs $(((missing >> 20) + 1)) MiB more free space for the copy"
  require_rsync
}

# send_volume STORAGE: serves it for reading, on the standard input and output.
send_volume() {
  directory_of "$1"
  run_in_jail send "$REPLY" >&"$report_fd"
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
  run_in_jail receive "$1" --archive --hard-links --acls --xattrs --sparse --numeric-ids --delete --no-inc-recursive \
    --modify-window=-1 --compress --compress-level=1 --exclude='/.herd-volume*' --exclude=/lost+found \
    "${@:2}" 3<&0 4>&"$report_fd" </dev/null
}

# run_in_jail send|receive DIRECTORY [OPTION...]: passes on neither the lock nor the descriptor of the reports.
run_in_jail() {
  unshare --mount --net --pid --ipc --fork --kill-child \
    bash --norc -c "${runtime_files['deploy/transfer_jail.sh']}" deploy/transfer_jail.sh "$@" 9>&- {report_fd}>&-
}
