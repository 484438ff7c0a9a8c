# Compares the record of a volume, which is the first file, with the output of list_volume.pl on the standard input.
# contents.sh describes the record. Prints `held` or `emptied`, and then the lines for a new record.
#
# A volume is emptied if at most a tenth of the recorded files remain, unless the program has replaced them itself.
# Only the entries before the line `more` count for that. The same holds for the bytes, but of the whole volume. While
# at least half of the recorded files are unchanged, a loss of bytes only adds the line `shrunk`, with the time `now`.

BEGIN {
  max_samples = 256
  byte_samples = 64
  min_data_bytes = 65536 # below that, a single file with settings can outweigh all others
  warning_seconds = 24 * 60 * 60
}

# Names a file independently of its inode, so that a copy or a restore of it counts too.
function fingerprint() { return $6 " " $3 " " $4 }

# Tests for the name of a log or a temporary file, whose bytes come and go.
function is_scratch(name) {
  if (length(name) == 24 && name ~ /^[0-9A-F]+$/) return 1 # a segment of PostgreSQL's WAL
  return tolower(name) ~ /(^|[._-])(log|wal|journal|(ib)?tmp|temp|part)[0-9]*([._-]|$)/
}

# Returns what the names in a series have in common, which differ in a number, a date or a hash.
function series_of(name) {
  gsub(/[0-9a-fA-F]*[0-9][0-9a-fA-F]*/, "#", name)
  return name
}

FILENAME != "-" {
  if (FNR == 1) {
    state = $1
    kind = $2
  } else if ($1 == "count") {
    recorded_count = $2
    recorded_bytes = $3
    recorded_data_bytes = $4
  } else if ($1 == "shrunk") {
    shrunk_at = $2
  } else if ($1 == "share") {
    shares[++share_count] = $0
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
$1 == "incomplete" { is_incomplete = 1 }

$1 == "file" {
  size_by_identity[$2] = $3
  fingerprints[fingerprint()] = 1
  if (!is_scratch($6)) {
    data_files[++data_count] = $0
    data_size[data_count] = $3
    data_bytes += $3
  }
}

is_large { next }

# `rm -r *` leaves the hidden entries, so those prove nothing.
($2 in was_recorded) && $5 == "visible" { has_survivor = 1 }

$1 == "directory" { directories[++directory_count] = $0 }

$1 == "file" {
  files[++count] = $0
  bytes += $3
  if ($5 == "visible") visible_files[++visible_count] = $0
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

# Tests whether at least half of the recorded files have the same name, size and time of modification.
function is_half_unchanged(    i, unchanged) {
  for (i = 1; i <= samples; ++i) unchanged += (sample_fingerprint[i] in fingerprints)
  return unchanged > 0 && unchanged * 2 >= samples
}

# Counts the files whose name now belongs to a new one, with at least a tenth of the size.
function count_rewritten(    i, rewritten) {
  for (i = 1; i <= samples; ++i) {
    rewritten += (sample_name[i] in size_of) && size_of[sample_name[i]] * 10 >= sample_size[i]
  }
  return rewritten
}

# Tests whether at most a tenth of the recorded bytes remain. Only a complete listing can show that.
function has_few_bytes() { return share_count > 0 && !is_incomplete && data_bytes * 10 < recorded_data_bytes }

# Tests whether other instances have filled the volume again. If all have started from scratch, the bytes are missing.
function was_refilled() { return kind == "replicated" && !has_few_bytes() }

# Tests for the turnover of a database that compacts its files. One that starts from scratch has the same names and as
# many files as before, but its directories are new too.
function was_replaced_in_operation() {
  if (count * 2 <= recorded_count) return 0
  if (was_refilled()) return 1
  if (state == "emptied") return 0
  # A compaction can also shrink the data that much, but then rewrites an index, as Valkey does.
  if (bytes * 10 < recorded_bytes && count_rewritten() == 0) return 0
  return has_survivor || is_large || (!had_directories && !is_nearly_none(count_rewritten()))
}

# Tests whether the file in the current line still has its data, or a copy of it does.
function has_remained() {
  return (($2 in size_by_identity) && size_by_identity[$2] > 0) || (fingerprint() in fingerprints)
}

# Sets `largest` by name, and `latest` to the time of the last change in each series, without the recorded names.
function index_data_files(    i, is_recorded, series) {
  for (i = 1; i <= share_count; ++i) {
    $0 = shares[i]
    is_recorded[$6] = 1
  }
  for (i = 1; i <= data_count; ++i) {
    $0 = data_files[i]
    if ($3 > largest[$6]) largest[$6] = $3
    series = series_of($6)
    if (!($6 in is_recorded) && $4 > latest[series]) latest[series] = $4
  }
}

# Tests whether the file in the current line was rewritten, or is followed by another in its series.
function has_successor() { return largest[$6] * 10 >= $3 || latest[series_of($6)] >= $4 }

# Tests whether nearly all bytes are gone, with their files. After such a loss, only those files or a refill end it.
function has_lost_bytes(    is_new_loss, i, kept) {
  if (share_count == 0 || was_refilled()) return 0
  is_new_loss = state != "emptied"
  if (is_new_loss) {
    if (!has_few_bytes()) return 0
    if (kind == "replicated" && has_survivor) return 0 # it has not started from scratch; etcd shrinks like that
    index_data_files()
  }
  for (i = 1; i <= share_count; ++i) {
    $0 = shares[i]
    if (has_remained() || (is_new_loss && has_successor())) kept += $7
  }
  return kept * 10 <= byte_samples
}

# Picks bytes at equal distances, and prints the line of each file that has some, followed by their number.
function print_shares(    step, position, i, end, hits) {
  step = data_bytes / byte_samples
  position = step / 2
  for (i = 1; i <= data_count; ++i) {
    end += data_size[i]
    for (hits = 0; position < end; position += step) ++hits
    if (hits > 0) print "share" substr(data_files[i], length("file") + 1), hits
  }
}

# Prints at most `max_samples` of the lines, at equal distances.
function print_sample(lines, total,    step, position) {
  step = total > max_samples ? total / max_samples : 1
  for (position = 1; position <= total; position += step) print lines[int(position)]
}

END {
  has_lost_files = samples > 0 && is_nearly_none(count_remaining()) && !was_replaced_in_operation()
  is_emptied = has_lost_files || has_lost_bytes()
  if (is_emptied && is_half_unchanged()) {
    is_emptied = 0
    shrunk_at = now
  }
  print is_emptied ? "emptied" : "held"
  printf "count %d %.0f %.0f\n", count, bytes, data_bytes
  if (shrunk_at != "" && now - shrunk_at < warning_seconds) print "shrunk", shrunk_at
  if (data_bytes >= min_data_bytes) print_shares()
  if (visible_count > 0) {
    print_sample(visible_files, visible_count)
  } else {
    print_sample(files, count)
  }
  print_sample(directories, directory_count)
}
