# The rule of the ledger: a key that is in both ledgers keeps each of its values, unless something excuses it. This is
# the twin of conflicts.cpp and renames.cpp in compiler/model/ledger. docs/reference/ledger.md describes the entries.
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

BEGIN {
  # How well a mount explains where the data of a removed workload went.
  MOUNT_POINT = 1; VOLUME = 2; LOCATION = 3; IMAGE = 4; DECLARED_MOVE = 5; SHARED_VOLUME = 6; UNCHANGED = 7
  exit print_conflicts()
}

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

function is_data(entry) { return kind_of[entry] == "data" || kind_of[entry] == "unconfirmed" }
function is_on_scheduler(entry) { return is_data(entry) && site_of[entry] != "" }
function location_of(entry) { return host_of[entry] ":" value_of[entry] }

function place_of(entry) { return (site_of[entry] == "" ? host_of[entry] : "\t" site_of[entry]) "\t" value_of[entry] }
function has_same_location(one, other) { return place_of(one) == place_of(other) }

# A table has a list for each key. `table[key]` is its length, and `item` counts from 1.
function append(table, key, value) { table[key "\n" (++table[key])] = value }
function item(table, key, i) { return table[key "\n" i] }

# Decides between equal candidates, because awk visits a set in any order. `best` is empty until there is one.
function precedes(candidate, best) { return best == "" || candidate < best }

# Fills `workloads` and `hosts` with an entry for each name, `placed` with each workload and host, `lines` with the
# action and the location of each `previous` entry, and the table `entries` by workload and kind.
function index_ledger(ledger, workloads, hosts, placed, lines, entries,    entry, workload) {
  for (entry in ledger) {
    workload = workload_of[entry]
    append(entries, workload SUBSEP kind_of[entry], entry)
    if (kind_of[entry] == "workload" && precedes(entry, workloads[workload])) workloads[workload] = entry
    if (kind_of[entry] == "host" && entry > hosts[host_of[entry]]) hosts[host_of[entry]] = entry
    if (kind_of[entry] == "host") placed[workload, host_of[entry]] = 1
    if (kind_of[entry] == "previous") lines[subject_of[entry], location_of(entry)] = entry
  }
}

function old_entry(workload, kind, i) { return item(old_entries, workload SUBSEP kind, i) }
function new_entry(workload, kind, i) { return item(new_entries, workload SUBSEP kind, i) }

function is_new_previous(action, location) {
  return (action, location) in new_previous && !((action, location) in old_previous)
}

function is_left(data) { return is_new_previous("leave", location_of(data)) }

# --- Renames ---

# Sets `new_name_of_host`, `successor_of` for removed workloads, and `heir_of` for their data.
function find_renames(    entry, workload, orphans, deciding, without_heir) {
  index_ledger(before, old_workloads, old_hosts, was_placed, old_previous, old_entries)
  index_ledger(after, new_workloads, new_hosts, is_placed, new_previous, new_entries)
  find_renamed_hosts()
  for (entry in before) {
    if (is_data(entry) && !(workload_of[entry] in new_workloads)) orphans[entry] = 1
  }
  for (entry in orphans) {
    if (!is_indexed++) index_mounts()
    add_claims(entry)
  }
  for (entry in orphans) {
    workload = workload_of[entry]
    if (!find_heir(entry)) {
      if (!is_left(entry)) without_heir[workload] = 1
    } else if (is_added(workload_of[heir_of[entry]]) && precedes(entry, deciding[workload])) {
      deciding[workload] = entry
      successor_of[workload] = workload_of[heir_of[entry]]
    }
  }
  for (workload in without_heir) {
    if (!(workload in successor_of)) find_successor_without_data(workload)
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

# Fills the tables of the new mounts, and `new_volumes` with those of the new `previous` lines, by location. In
# `by_volume` and `by_mount_point`, one host stands for all. The latter has only the added workloads.
function index_mounts(    entry, workload, is_known) {
  for (entry in before) {
    if (kind_of[entry] != "data") continue
    old_places[workload_of[entry], place_of(entry)] = 1
    old_volumes[workload_of[entry], name_of[entry]] = 1
  }
  for (entry in after) {
    workload = workload_of[entry]
    if (kind_of[entry] == "previous" && subject_of[entry] != "leave" &&
        is_new_previous(subject_of[entry], location_of(entry))) {
      append(new_volumes, location_of(entry), workload)
      is_moved_to[location_of(entry), workload] = 1
    }
    if (kind_of[entry] != "data") continue
    append(by_place, place_of(entry), entry)
    if (is_known[workload, subject_of[entry], name_of[entry]]++) continue
    append(by_volume, name_of[entry], entry)
    if (is_added(workload)) append(by_mount_point, subject_of[entry], entry)
  }
}

# --- Renamed workloads ---

function is_added(workload) { return !(workload in old_workloads) }
function is_job(workloads, workload) { return workload in workloads && subject_of[workloads[workload]] == "job" }

# A record keeps a workload that an earlier change has removed, but without its image.
function is_just_removed(workload) { return workload in old_workloads && value_of[old_workloads[workload]] != "" }

# Tests whether one change removes a workload and adds another one of the same kind.
function is_replaced(removed, added) {
  if (!is_just_removed(removed) || !is_added(added)) return 0
  return subject_of[old_workloads[removed]] == subject_of[new_workloads[added]]
}

# Tests whether they have the same image too.
function looks_like(removed, added) {
  if (!is_replaced(removed, added)) return 0
  return without_version(value_of[old_workloads[removed]]) == without_version(value_of[new_workloads[added]])
}

function without_version(image) {
  sub(/@.*/, "", image)
  sub(":[^/]*$", "", image)
  return image ""
}

# A resemblance does not count if the data shows that either workload belongs to a third one.
function may_succeed(removed, added) { return removed in has_claims ? (removed, added) in claims : !(added in claimed) }

# Apps have no hosts, and a launcher does not know their images.
function runs_alike(removed, added,    old, i) {
  old = old_workloads[removed]
  if (subject_of[old] == "app") return value_of[old] != "any"
  if (subject_of[old] != "service" || !has_same_ports(removed, added)) return 0
  for (i = old_entries[removed, "host"]; i > 0; i--) {
    if ((added, host_of[follow(old_entry(removed, "host", i))]) in is_placed) return 1
  }
  return 0
}

function has_same_ports(removed, added,    i, old, now, port) {
  for (i = old_entries[removed, "port"]; i > 0; i--) old[subject_of[old_entry(removed, "port", i)]] = 1
  for (i = new_entries[added, "port"]; i > 0; i--) now[subject_of[new_entry(added, "port", i)]] = 1
  for (port in old) if (!(port in now)) return 0
  for (port in now) if (!(port in old)) return 0
  return 1
}

# Finds the new name of a workload that has dropped its mounts.
function find_successor_without_data(removed,    added, best) {
  for (added in new_workloads) {
    if (!looks_like(removed, added) || !may_succeed(removed, added)) continue
    if (precedes(new_workloads[added], best) && runs_alike(removed, added)) best = new_workloads[added]
  }
  if (best != "") successor_of[removed] = workload_of[best]
}

# Only their clients would show which of several new ensembles is the successor, so this assumes the worst.
function find_ensemble(members,    removed, added, entry, same, other) {
  removed = workload_of[members]
  for (added in new_workloads) {
    entry = new_entry(added, "members", 1)
    if (entry == "" || !looks_like(removed, added)) continue
    if (value_of[entry] == value_of[members] && precedes(entry, same)) same = entry
    if (value_of[entry] != value_of[members] && entry > other) other = entry
  }
  if (same != "" && !(removed in successor_of)) successor_of[removed] = workload_of[same]
  if (other != "") successor_of[removed] = workload_of[other]
}

# --- The heirs of data ---

# A job that mounts the data, as a backup does, is not its new owner.
function may_own(data, mount) {
  return !is_job(new_workloads, workload_of[mount]) || is_job(old_workloads, workload_of[data])
}

function add_items(table, key, set,    i) {
  for (i = table[key]; i > 0; i--) set[item(table, key, i)] = 1
}

# Adds the mounts that are at the location of `data`, or to which a new `previous` line takes it.
function find_holders(data, mounts,    i) {
  add_items(by_place, place_of(follow(data)), mounts)
  for (i = new_volumes[location_of(data)]; i > 0; i--) {
    add_items(by_volume, item(new_volumes, location_of(data), i), mounts)
  }
}

# Notes the added workloads that hold data of a removed one.
function add_claims(data,    removed, mounts, mount) {
  removed = workload_of[data]
  if (!is_just_removed(removed)) return
  find_holders(data, mounts)
  for (mount in mounts) {
    if (!is_added(workload_of[mount]) || !may_own(data, mount)) continue
    has_claims[removed] = claims[removed, workload_of[mount]] = claimed[workload_of[mount]] = 1
  }
}

# Judges by the location and by the volume. Returns one of the ranks, or 0.
function likeness(data, mount,    owner, is_in_place, has_volume, gains_volume) {
  if (!may_own(data, mount)) return 0
  owner = workload_of[mount]
  is_in_place = has_same_location(follow(data), mount)
  has_volume = name_of[mount] == name_of[data]
  if (is_in_place && subject_of[mount] == subject_of[data]) return UNCHANGED
  if (has_volume && (owner, place_of(data)) in old_places) return SHARED_VOLUME
  if (is_added(owner) && (location_of(data), name_of[mount]) in is_moved_to) return DECLARED_MOVE
  gains_volume = has_volume && !((owner, name_of[data]) in old_volumes)
  if (is_in_place && (gains_volume || (is_just_removed(workload_of[data]) && is_added(owner)))) return LOCATION
  return gains_volume ? VOLUME : 0
}

# Makes `mount` the entry of `heirs` for `key`, unless that has a better one.
function consider(heirs, ranks, key, mount, rank) {
  if (rank == 0 || rank < ranks[key] || (rank == ranks[key] && !precedes(mount, heirs[key]))) return
  heirs[key] = mount
  ranks[key] = rank
}

# Judges by the mount point and by the image, which are the same on all hosts. Returns a key of `guesses`.
function guess_heir(data,    removed, key, i, mount, added) {
  removed = workload_of[data]
  key = removed SUBSEP subject_of[data]
  if (key in guess_ranks) return key
  guess_ranks[key] = 0
  for (i = by_mount_point[subject_of[data]]; i > 0; i--) {
    mount = item(by_mount_point, subject_of[data], i)
    added = workload_of[mount]
    if (!is_replaced(removed, added) || !may_succeed(removed, added)) continue
    consider(guesses, guess_ranks, key, mount, looks_like(removed, added) ? IMAGE : MOUNT_POINT)
  }
  return key
}

function find_heir(data,    key, heirs, ranks, mounts, mount) {
  key = guess_heir(data)
  # Leaving the data is how a user says that the two workloads are unrelated.
  if (guess_ranks[key] != MOUNT_POINT || !is_left(data)) consider(heirs, ranks, data, guesses[key], guess_ranks[key])
  find_holders(data, mounts)
  add_items(by_volume, name_of[data], mounts)
  for (mount in mounts) consider(heirs, ranks, data, mount, likeness(data, mount))
  if (data in heirs) heir_of[data] = heirs[data]
  return data in heirs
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
  for (lost in before) {
    expected = follow(lost)
    renamed[expected] = 1
    if (kind_of[lost] == "host") count_host(workload_of[expected], host_of[expected])
  }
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

# Counts the old hosts of a service, and those that it keeps.
function count_host(service, host) {
  if (is_counted[service, host]++) return
  old_host_count[service]++
  if ((service, host) in is_placed) kept_host_count[service]++
}

# Returns the data at the mount point of `expected`, as close to its location as possible, or nothing.
function find_mount(expected,    i, entry, closest) {
  for (i = new_entries[workload_of[expected], "data"]; i > 0; i--) {
    entry = new_entry(workload_of[expected], "data", i)
    if (subject_of[entry] != subject_of[expected]) continue
    if (has_same_location(entry, expected)) return entry
    if (closest == "" || host_of[entry] == host_of[expected]) closest = entry
  }
  return closest
}

function find_key(expected,    i, entry) {
  for (i = new_entries[workload_of[expected], kind_of[expected]]; i > 0; i--) {
    entry = new_entry(workload_of[expected], kind_of[expected], i)
    if (subject_of[entry] != subject_of[expected] || host_of[entry] != host_of[expected]) continue
    if (site_of[entry] == site_of[expected]) return entry
  }
  return ""
}

# Tests whether `version` is a release of `major`, as 7.2 is of 7. Only a host can compare those.
function is_release_of(version, major) { return major ~ /^[0-9]*$/ && index(version, major ".") == 1 }

function is_changed(expected, actual,    old, now) {
  if (is_data(expected)) return actual == "" || !has_same_location(actual, expected)
  old = value_of[expected]
  now = value_of[actual]
  return actual != "" && now != old && !is_release_of(now, old) && !is_release_of(old, now)
}

function is_excused(lost, expected, actual) {
  if (is_exempt(expected)) return 1
  if (!is_data(expected)) return has_new_suppression(expected)
  return is_left(lost) || is_changeable(lost, actual) || has_enough_survivors(expected)
}

function is_exempt(expected,    i, entry, site, has_place) {
  for (i = new_entries[workload_of[expected], "exempt"]; i > 0; i--) {
    entry = new_entry(workload_of[expected], "exempt", i)
    if (subject_of[entry] != subject_of[expected] || name_of[entry] != name_of[expected]) continue
    site = site_of[entry]
    has_place = site == "" ? host_of[entry] == host_of[expected] : index(site_of[expected], site) == 1
    if (value_of[entry] == "" || (value_of[entry] == value_of[expected] && has_place)) return 1
  }
  return 0
}

function has_new_suppression(expected,    i, entry) {
  for (i = new_entries[workload_of[expected], "allow"]; i > 0; i--) {
    entry = new_entry(workload_of[expected], "allow", i)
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

# Tests whether the data is on a host that its service leaves, while enough others stay. Without a `survivors` entry,
# each host has the only copy of its data.
function has_enough_survivors(data,    service, needed, kept) {
  service = workload_of[data]
  needed = subject_of[new_entry(service, "survivors", 1)]
  if (needed == "" || is_on_scheduler(data) || (service, host_of[data]) in is_placed) return 0
  if (needed == "none") return 1
  kept = kept_host_count[service]
  return kept > 0 && (needed == "one" || kept == new_entries[service, "host"] || 2 * kept > old_host_count[service])
}
