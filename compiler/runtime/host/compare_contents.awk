# Compares the record of a volume, which is the first file, with the output of list_volume.pl on the standard input.
# contents.sh describes the record. Prints `held` or `emptied`, and then the lines for a new record.
#
# A volume is emptied if at most a tenth of the recorded files remain, unless the program has replaced them itself.

BEGIN { max_samples = 256 }

# Names a file independently of its inode, so that a copy or a restore of it counts too.
function fingerprint() { return $6 " " $3 " " $4 }

FILENAME != "-" {
  if (FNR == 1) {
    state = $1
    kind = $2
  } else if ($1 == "count") {
    recorded_count = $2
    recorded_bytes = $3
  } else if ($1 == "file") {
    ++samples
    sample_identity[samples] = $2
    sample_fingerprint[samples] = fingerprint()
    sample_size[samples] = $3
    sample_name[samples] = $6
    was_recorded[$2] = 1
  } else if ($1 == "directory") {
    had_directories = 1
    was_recorded[$2] = 1
  }
  next
}

$1 == "more" { is_large = 1 }

# `rm -r *` leaves the hidden entries, so those prove nothing.
($2 in was_recorded) && $5 == "visible" { has_survivor = 1 }

$1 == "directory" { directories[++directory_count] = $0 }

$1 == "file" {
  files[++count] = $0
  bytes += $3
  if ($5 == "visible") visible_files[++visible_count] = $0
  size_by_identity[$2] = $3
  fingerprints[fingerprint()] = 1
  size_of[$6] = $3
}

function is_nearly_none(part) { return part * 10 <= samples }

# Tests whether a recorded file still exists, and was not truncated to nothing.
function is_intact(i) {
  return (sample_identity[i] in size_by_identity) && (size_by_identity[sample_identity[i]] > 0 || sample_size[i] == 0)
}

function count_remaining(    i, remaining) {
  for (i = 1; i <= samples; ++i) {
    remaining += is_intact(i) || (sample_fingerprint[i] in fingerprints)
  }
  return remaining
}

# Counts the files whose name now belongs to a new one, with at least a tenth of the size.
function count_rewritten(    i, rewritten) {
  for (i = 1; i <= samples; ++i) {
    rewritten += (sample_name[i] in size_of) && size_of[sample_name[i]] * 10 >= sample_size[i]
  }
  return rewritten
}

# Tests for the turnover of a database that compacts its files. One that starts from scratch has the same names and as
# many files as before, but its directories are new too.
function was_replaced_in_operation() {
  if (count * 2 <= recorded_count) return 0
  if (kind == "replicated") return 1 # the other instances have filled it again
  if (state == "emptied") return 0
  # A compaction can also shrink the data that much, but then rewrites an index, as Valkey does.
  if (bytes * 10 < recorded_bytes && count_rewritten() == 0) return 0
  return has_survivor || is_large || (!had_directories && !is_nearly_none(count_rewritten()))
}

# Prints at most `max_samples` of the lines, at equal distances.
function print_sample(lines, total,    step, position) {
  step = total > max_samples ? total / max_samples : 1
  for (position = 1; position <= total; position += step) print lines[int(position)]
}

END {
  is_emptied = samples > 0 && is_nearly_none(count_remaining()) && !was_replaced_in_operation()
  print is_emptied ? "emptied" : "held"
  printf "count %d %.0f\n", count, bytes
  if (visible_count > 0) {
    print_sample(visible_files, visible_count)
  } else {
    print_sample(files, count)
  }
  print_sample(directories, directory_count)
}
