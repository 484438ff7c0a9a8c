# The rule of the ledger: a key that is in both ledgers keeps each of its values, unless something excuses it. This is
# the twin of compiler/model/ledger/conflicts.cpp, and docs/reference/ledger.md describes the entries.
#
#   LC_ALL=C awk [-v explain=1] -f conflicts.awk OLD_FILE NEW_FILE [NAME...]
#
# Prints the entries of the old ledger that are conflicts, in any order. The NAMEs are those of --allow-data-change.
# With `explain`, it prints these lines instead, with two tabs between their parts:
#
#   renamed OLD NEW                       an entry of the old ledger, and how the new one should have it
#   conflict LOST EXPECTED ACTUAL NAME    the same for a conflict, what the new one has instead, and the NAME for it
#
# An entry is its line, and a ledger is the set of its entries. The functions compare `before` with `after`.

BEGIN { exit print_conflicts() }

function print_conflicts(    i, expected) {
  if (!read_ledger(ARGV[1], before) || !read_ledger(ARGV[2], after)) return 2
  for (i = 3; i < ARGC; i++) changeable[ARGV[i]] = 1
  find_conflicts()
  if (explain) print_explanation()
  else for (expected in lost_as) print lost_as[expected]
  return 0
}

function print_explanation(    entry, lost, actual) {
  OFS = "\t\t"
  for (entry in before) {
    if (follow(entry) != entry) print "renamed", entry, follow(entry)
  }
  for (entry in lost_as) {
    lost = lost_as[entry]
    actual = actual_for[entry]
    print "conflict", lost, entry, actual, option_for(lost, actual)
  }
}

# --- Entries ---

function read_ledger(file, ledger,    line, status) {
  while ((status = (getline line < file)) > 0) {
    if (line !~ /^(#|$)/) ledger[parse_entry(line)] = 1
  }
  close(file)
  return status == 0
}

# Returns the entry of a line. Its columns are then in `workload_of` and the following arrays.
function parse_entry(line,    columns) {
  sub(/(\t-?)+$/, "", line)
  if (line in workload_of) return line
  split(line, columns, "\t")
  workload_of[line] = text_of(columns[1])
  kind_of[line] = text_of(columns[2])
  subject_of[line] = text_of(columns[3])
  host_of[line] = text_of(columns[4])
  value_of[line] = text_of(columns[5])
  name_of[line] = text_of(columns[6])
  site_of[line] = text_of(columns[7])
  return line
}

# The concatenation makes it a string. As numbers, the versions 9.1 and 9.10 would be equal.
function text_of(column) { return column == "-" ? "" : column "" }
function column_of(text) { return text == "" ? "-" : text }

function make_entry(workload, kind, subject, host, value, name, site,    key) {
  key = column_of(workload) "\t" kind "\t" column_of(subject) "\t" column_of(host)
  return parse_entry(key "\t" column_of(value) "\t" column_of(name) "\t" column_of(site))
}

function with_kind(entry, kind) {
  return make_entry(workload_of[entry], kind, subject_of[entry], host_of[entry], value_of[entry], name_of[entry],
                    site_of[entry])
}

function is_entry_of(entry, workload, kind) { return workload_of[entry] == workload && kind_of[entry] == kind }
function is_data(entry) { return kind_of[entry] == "data" || kind_of[entry] == "unconfirmed" }
function is_on_scheduler(entry) { return is_data(entry) && site_of[entry] != "" }
function location_of(entry) { return host_of[entry] ":" value_of[entry] }

function has_same_location(one, other) {
  if (value_of[one] != value_of[other] || site_of[one] != site_of[other]) return 0
  return site_of[one] != "" || host_of[one] == host_of[other]
}

# Decides between equal candidates, because awk visits a set in any order. `best` is empty until there is one.
function precedes(candidate, best) { return best == "" || candidate < best }

# Fills `workloads` and `hosts` with an entry for each name, `placed` with each workload and host, and `lines` with
# the action and the location of each `previous` entry.
function index_ledger(ledger, workloads, hosts, placed, lines,    entry, workload) {
  for (entry in ledger) {
    workload = workload_of[entry]
    if (kind_of[entry] == "workload" && precedes(entry, workloads[workload])) workloads[workload] = entry
    if (kind_of[entry] == "host" && entry > hosts[host_of[entry]]) hosts[host_of[entry]] = entry
    if (kind_of[entry] == "host") placed[workload, host_of[entry]] = 1
    if (kind_of[entry] == "previous") lines[subject_of[entry], location_of(entry)] = entry
  }
}

# --- Renames ---

# Sets `new_name_of_host`, `successor_of` for removed workloads, and `heir_of` for their data.
function find_renames(    entry, workload, deciding) {
  index_ledger(before, old_workloads, old_hosts, was_placed, old_previous)
  index_ledger(after, new_workloads, new_hosts, is_placed, new_previous)
  find_renamed_hosts()
  for (entry in before) {
    workload = workload_of[entry]
    if (workload in new_workloads || !is_data(entry) || !find_heir(entry)) continue
    if (workload_of[heir_of[entry]] in old_workloads || !precedes(entry, deciding[workload])) continue
    deciding[workload] = entry
    successor_of[workload] = workload_of[heir_of[entry]]
  }
  for (entry in before) {
    if (kind_of[entry] == "members" && !(workload_of[entry] in new_workloads)) find_ensemble(entry)
  }
}

function find_renamed_hosts(    old, now, address) {
  for (old in old_hosts) {
    address = value_of[old_hosts[old]]
    if (old in new_hosts || address == "") continue
    for (now in new_hosts) {
      if (now in old_hosts || value_of[new_hosts[now]] != address) continue
      if (precedes(now, new_name_of_host[old])) new_name_of_host[old] = now
    }
  }
}

function find_heir(data,    candidate, score, best, heir) {
  for (candidate in after) {
    score = kind_of[candidate] == "data" ? likeness(data, candidate) : 0
    if (score == 0 || score < best || (score == best && !precedes(candidate, heir))) continue
    best = score
    heir = candidate
  }
  if (heir != "") heir_of[data] = heir
  return heir != ""
}

# Only their clients would show which of several new ensembles is the successor, so this assumes the worst.
function find_ensemble(members,    removed, entry, same, other) {
  removed = workload_of[members]
  for (entry in after) {
    if (kind_of[entry] != "members" || !looks_like(removed, workload_of[entry])) continue
    if (value_of[entry] == value_of[members] && precedes(entry, same)) same = entry
    if (value_of[entry] != value_of[members] && entry > other) other = entry
  }
  if (same != "" && !(removed in successor_of)) successor_of[removed] = workload_of[same]
  if (other != "") successor_of[removed] = workload_of[other]
}

# Tests whether `added` is a new workload of the same kind and image as `removed`.
function looks_like(removed, added,    old, now) {
  if (!(removed in old_workloads) || added in old_workloads) return 0
  old = old_workloads[removed]
  now = new_workloads[added]
  return value_of[old] != "" && subject_of[old] == subject_of[now] && value_of[old] == value_of[now]
}

function is_job(workloads, workload) { return workload in workloads && subject_of[workloads[workload]] == "job" }

# Returns how well `candidate` explains where the `data` of a removed workload went; 0 is not at all.
function likeness(data, candidate,    owner, has_mount_point, has_name, is_in_place, mount, shared_it, had_volume) {
  owner = workload_of[candidate]
  has_mount_point = subject_of[candidate] == subject_of[data]
  has_name = name_of[candidate] == name_of[data]
  if (!has_mount_point && !has_name) return 0
  # A job that mounts the data, as a backup does, is not its new owner.
  if (is_job(new_workloads, owner) && !is_job(old_workloads, workload_of[data])) return 0
  for (mount in before) {
    if (!is_entry_of(mount, owner, "data")) continue
    if (has_same_location(mount, data)) shared_it = 1
    if (name_of[mount] == name_of[data]) had_volume = 1
  }
  is_in_place = has_same_location(follow(data), candidate)
  if (has_mount_point && is_in_place) return 5
  if (has_name && shared_it) return 4
  if (has_mount_point && looks_like(workload_of[data], owner)) return 3
  if (!has_name || had_volume) return 0
  return is_in_place ? 2 : 1
}

# Returns an entry of the old ledger as the new one should have it.
function follow(entry,    workload, subject, host, is_about_disks) {
  workload = workload_of[entry]
  subject = subject_of[entry]
  host = host_of[entry]
  if (entry in heir_of) {
    workload = workload_of[heir_of[entry]]
    subject = subject_of[heir_of[entry]]
  } else if (kind_of[entry] != "previous" && workload in successor_of) {
    workload = successor_of[workload]
  }
  # A renamed host is a new member of an ensemble, so its fixed values may change.
  is_about_disks = kind_of[entry] == "host" || (is_data(entry) && !is_on_scheduler(entry))
  if (is_about_disks && host in new_name_of_host) host = new_name_of_host[host]
  return make_entry(workload, kind_of[entry], subject, host, value_of[entry], name_of[entry], site_of[entry])
}

# --- The rule ---

# A conflict is an entry that `after` should have. Sets `lost_as` to its old form, and `actual_for` to what `after` has
# instead, which may be nothing for data.
function find_conflicts(    lost, expected, actual) {
  find_renames()
  for (lost in before) renamed[follow(lost)] = 1
  for (lost in before) {
    expected = is_data(lost) ? with_kind(follow(lost), "data") : follow(lost)
    if (expected in after || !(workload_of[expected] in new_workloads)) continue
    if (kind_of[expected] !~ /^(data|members|fixed)$/) continue
    actual = is_data(lost) ? find_mount(expected) : find_key(expected)
    if (!is_changed(expected, actual) || is_excused(lost, expected, actual)) continue
    if (precedes(lost, lost_as[expected])) lost_as[expected] = lost
    actual_for[expected] = actual
  }
}

# Returns the data at the mount point of `expected`, as close to its location as possible, or nothing.
function find_mount(expected,    entry, closest) {
  for (entry in after) {
    if (!is_entry_of(entry, workload_of[expected], "data") || subject_of[entry] != subject_of[expected]) continue
    if (has_same_location(entry, expected)) return entry
    if (closest == "" || host_of[entry] == host_of[expected]) closest = entry
  }
  return closest
}

function find_key(expected,    entry) {
  for (entry in after) {
    if (!is_entry_of(entry, workload_of[expected], kind_of[expected])) continue
    if (subject_of[entry] != subject_of[expected] || host_of[entry] != host_of[expected]) continue
    if (site_of[entry] == site_of[expected]) return entry
  }
  return ""
}

function is_changed(expected, actual) {
  if (is_data(expected)) return actual == "" || !has_same_location(actual, expected)
  return actual != "" && value_of[actual] != value_of[expected]
}

function is_excused(lost, expected, actual) {
  if (is_exempt(expected)) return 1
  if (!is_data(expected)) return has_new_suppression(expected)
  return is_new_previous("leave", location_of(lost)) || is_changeable(lost, actual) || has_enough_survivors(expected)
}

function is_new_previous(action, location) {
  return (action, location) in new_previous && !((action, location) in old_previous)
}

function is_exempt(expected,    entry, site, has_place) {
  for (entry in after) {
    if (!is_entry_of(entry, workload_of[expected], "exempt")) continue
    if (subject_of[entry] != subject_of[expected] || name_of[entry] != name_of[expected]) continue
    site = site_of[entry]
    has_place = site == "" ? host_of[entry] == host_of[expected] : index(site_of[expected], site) == 1
    if (value_of[entry] == "" || (value_of[entry] == value_of[expected] && has_place)) return 1
  }
  return 0
}

function has_new_suppression(expected,    entry) {
  for (entry in after) {
    if (!is_entry_of(entry, workload_of[expected], "allow")) continue
    if (subject_of[entry] == name_of[expected] && !(entry in renamed)) return 1
  }
  return 0
}

function is_changeable(lost, actual) { return name_of[lost] in changeable || option_for(lost, actual) in changeable }

# Returns the name that every caller accepts for --allow-data-change. A scheduler does not know former volumes.
function option_for(lost, actual) {
  if (!is_on_scheduler(lost) && !is_on_scheduler(actual)) return name_of[lost]
  return actual != "" ? name_of[actual] : subject_of[lost]
}

# Returns how many hosts of a service must stay, or nothing if each one has the only copy of its data.
function survivors_of(service,    entry) {
  for (entry in after) {
    if (is_entry_of(entry, service, "survivors")) return subject_of[entry]
  }
  return ""
}

# Tests whether the data is on a host that its service leaves, while enough others stay.
function has_enough_survivors(data,    service, needed, entry, is_counted, old_count, new_count, kept) {
  service = workload_of[data]
  needed = survivors_of(service)
  if (needed == "" || is_on_scheduler(data) || (service, host_of[data]) in is_placed) return 0
  for (entry in renamed) {
    if (!is_entry_of(entry, service, "host") || is_counted[host_of[entry]]++) continue
    old_count++
    if ((service, host_of[entry]) in is_placed) kept++
  }
  for (entry in after) new_count += is_entry_of(entry, service, "host")
  return needed == "none" || (kept > 0 && (needed == "one" || kept == new_count || 2 * kept > old_count))
}
