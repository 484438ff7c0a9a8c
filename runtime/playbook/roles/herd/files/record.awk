# Merges and updates the deployment records for record.sh, with the functions of conflicts.awk. This is the twin of
# record.cpp, intent.cpp and record_store.cpp in herdc. Each line of the input is a fact, with tabs between its words:
#
#   entry ENTRY                    is in the new ledger
#   host HOST                      is in the source, perhaps as retired
#   secrets HOST NAME...           is selected, and receives these secrets
#   keeper HOST                    is connected, and keeps a record
#   record HOST BASE64             has this record; record.sh turns that into `serial` and `line`, or a defect
#   unstarted HOST SERVICE:STORAGE has answered that to `find_unstarted`
#   selected WORKLOAD HOST         this run deploys it there, or launches it from there
#   pending WORKLOAD HOST          that needs a step; `done` if the step has succeeded
#   skipped WORKLOAD               lacks a pin
#   remains WORKLOAD               has left the source, but this run does not remove it
#   complete                       no host is excluded, and nothing has failed
#
# refusals.awk has more. Each line of the output starts with its kind:
#
#   check            `refusal TEXT`, `note TEXT`, and `recorded ENTRY` for what the records say together
#   prepare, finish  `latest SERIAL DIGEST`, each `line` of the next record, and each `keeper` that should have it

BEGIN { FS = "\t" }

$1 == "entry" && $2 !~ /^#/ { after[parse_entry(words_from(2))] = 1 }
$1 == "host" { is_declared_host[$2] = 1 }
$1 == "secrets" { add_secrets($2, words_from(3)) }
$1 == "keeper" { is_keeper[$2] = 1 }
$1 == "serial" { serial_on[$2] = $3 + 0; first_line_on[$2] = $3 " " $4 }
$1 == "line" { read_record_line($2, words_from(3)) }
$1 == "damaged" { is_damaged[$2] = 1 }
$1 == "unstarted" { is_unstarted[$2, $3] = 1 }
$1 == "selected" { is_selected[$2, $3] = 1 }
$1 == "pending" { is_pending[$2, $3] = 1 }
$1 == "done" { is_done[$2, $3] = 1 }
$1 == "skipped" { is_skipped[$2] = 1 }
$1 == "remains" { remains[$2] = 1 }
$1 == "complete" { is_complete_run = 1 }

END {
  merge_records()
  drop_unstarted_data()
  if (operation == "check") check_deployment()
  if (operation == "prepare" || operation == "finish") update_record()
}

function words_from(first,    text, i) {
  text = $0
  for (i = 1; i < first; i++) sub(/^[^\t]*\t?/, "", text)
  return text
}

# --- Reading what a host has sent. herdc would ignore each copy of a record with an invalid line. ---

function is_name(text) { return text ~ /^([A-Za-z0-9_][A-Za-z0-9_.-]*|-)?$/ && length(text) <= 255 }

function are_names(text, separator,    names, i) {
  for (i = split(text, names, separator); i > 0; i--) {
    if (!is_name(names[i])) return 0
  }
  return 1
}

# Tests for UTF-8 without control characters, line separators, changes of direction and the byte order mark.
function is_printable(text,    tail, three, four) {
  if (text !~ /[^\t -~]/) return 1
  if (text ~ "\302[\200-\237]|\330\234|\342\200[\216\217\250-\256]|\342\201[\246-\251]|\357\273\277") return 0
  tail = "[\200-\277]"
  three = "(\340[\240-\277]|[\341-\354\356\357]" tail "|\355[\200-\237])" tail
  four = "(\360[\220-\277]|[\361-\363]" tail "|\364[\200-\217])" tail tail
  return text ~ ("^([\t -~]|[\302-\337]" tail "|" three "|" four ")*$")
}

function is_valid(entry,    kinds, kind) {
  kinds = "^(workload|host|data|unconfirmed|port|members|fixed|survivors|exempt|previous|allow)$"
  kind = kind_of[entry]
  if (kind !~ kinds || !is_name(workload_of[entry]) || !is_name(name_of[entry])) return 0
  return (kind == "previous" || is_name(host_of[entry])) && (kind != "members" || are_names(value_of[entry], ","))
}

function read_record_line(keeper, line,    columns, count, entry) {
  count = split(line, columns, "\t")
  if (columns[2] == "secrets") {
    if (!are_names(line, "\t")) is_damaged[keeper] = 1
    secrets_lines[keeper, line] = 1
    return
  }
  entry = make_entry(columns[1], columns[2], columns[3], columns[4], columns[5], columns[6], columns[7])
  if (count > 7 || !is_printable(line) || !is_valid(entry)) is_damaged[keeper] = 1
  is_recorded[keeper, entry] = 1
  is_in_some_record[entry] = 1
  if (kind_of[entry] == "host") is_recorded_on[keeper, workload_of[entry], host_of[entry]] = 1
}

# --- Secrets. The record lists all that a host has ever had. ---

function add_secrets(host, list,    names, i) {
  is_holder[host] = 1
  for (i = split(list, names, "\t"); i > 0; i--) {
    if ((host, names[i]) in has_secret) continue
    has_secret[host, names[i]] = 1
    secret_at[host, ++secret_count[host]] = names[i] ""
  }
}

# Returns the sorted names, each after the separator.
function secrets_of(host, separator,    sorted, i, j, text) {
  for (i = 1; i <= secret_count[host]; i++) {
    for (j = i; j > 1 && sorted[j - 1] > secret_at[host, i]; j--) sorted[j] = sorted[j - 1]
    sorted[j] = secret_at[host, i]
  }
  for (i = 1; i <= secret_count[host]; i++) text = text separator sorted[i]
  return text
}

function merge_secrets(    key, parts, host) {
  for (key in secrets_lines) {
    split(key, parts, SUBSEP)
    if (!(parts[1] in serial_on)) continue
    host = substr(parts[2], 1, index(parts[2], "\t") - 1)
    sub(/^[^\t]*\tsecrets\t?/, "", parts[2])
    add_secrets(host, parts[2])
  }
}

# --- Merging ---

# Tests whether an entry says that a service is on a host. The records of all hosts count for those.
function is_placement(entry) { return kind_of[entry] == "host" || (is_data(entry) && !is_on_scheduler(entry)) }

function has_placement(keeper, entry) {
  if (!is_data(entry)) return (keeper, entry) in is_recorded
  return (keeper, with_kind(entry, "data")) in is_recorded || (keeper, with_kind(entry, "unconfirmed")) in is_recorded
}

# Tests whether records later than `serial` have dropped `entry`, and are from hosts that may say so: its own host, or
# the service's new host with another one as a witness.
function is_outdated(entry, serial,    keeper, service, has_moved, witnesses) {
  service = workload_of[entry]
  for (keeper in serial_on) {
    if (serial_on[keeper] <= serial || has_placement(keeper, entry)) continue
    if (keeper == host_of[entry]) return 1
    if ((keeper, service, keeper) in is_recorded_on && (service, keeper) in is_placed) has_moved = 1
    witnesses++
  }
  return has_moved && witnesses > 1 && !((service, host_of[entry]) in is_placed)
}

# Sets `before` to the latest record, with the services' hosts and data of all records. No host can then hide where
# another one keeps data.
function merge_records(    keeper, entry) {
  index_ledger(after, new_workloads, new_hosts, is_placed, new_previous)
  for (keeper in is_damaged) delete serial_on[keeper]
  for (keeper in serial_on) {
    record_count++
    if (latest == "" || serial_on[keeper] > serial_on[latest]) latest = keeper
    if (serial_on[keeper] == serial_on[latest] && keeper < latest) latest = keeper
  }
  for (entry in is_in_some_record) {
    if (is_placement(entry)) {
      merge_placement(entry)
    } else if ((latest, entry) in is_recorded) {
      before[entry] = 1
    }
  }
  drop_confirmed_duplicates(before)
  merge_secrets()
}

# Unless there is just one record, data is `unconfirmed` if only its own host has the entry.
function merge_placement(entry,    keeper) {
  for (keeper in serial_on) {
    if (!((keeper, entry) in is_recorded) || is_outdated(entry, serial_on[keeper])) continue
    if (host_of[entry] != keeper || record_count == 1) {
      before[entry] = 1
      return
    }
    if (is_data(entry)) before[with_kind(entry, "unconfirmed")] = 1
  }
}

function drop_confirmed_duplicates(ledger,    entry) {
  for (entry in ledger) {
    if (kind_of[entry] == "unconfirmed" && with_kind(entry, "data") in ledger) delete ledger[entry]
  }
}

# Only a host that has kept an `unconfirmed` entry can know what has happened since it was added.
function drop_unstarted_data(    entry, host) {
  for (entry in before) {
    host = host_of[entry]
    if (kind_of[entry] != "unconfirmed" || is_on_scheduler(entry)) continue
    if (!(host in serial_on) || !((host, entry) in is_recorded)) continue
    if ((host, workload_of[entry] ":" value_of[entry]) in is_unstarted) delete before[entry]
  }
}

# --- Updating ---

function update_record(    entry, keeper, host) {
  find_updated()
  find_awaiting_hosts()
  for (keeper in is_keeper) {
    if (!(keeper in awaits_data)) print "keeper", keeper
  }
  add_possible_data()
  if (operation == "finish") {
    apply_updates()
    use_previous_lines()
  }

  print "latest", (latest == "" ? 0 : first_line_on[latest])
  for (entry in before) print "line", entry
  for (host in is_holder) {
    # An evicted host stays in the record until all others have locked it out.
    if (host in is_declared_host || !is_complete_run) print "line", host "\tsecrets" secrets_of(host, "\t")
  }
}

# Sets `is_updated_on`, `is_updated` for any host, `is_unfinished` for the workloads that are not up to date
# everywhere, and `is_complete` if there are none but skipped ones.
function find_updated(    key, parts, workload) {
  for (key in is_selected) {
    split(key, parts, SUBSEP)
    if (key in is_pending) has_step[parts[1]] = 1
    if (key in is_pending && !(key in is_done)) continue
    is_updated_on[key] = 1
    is_updated[parts[1]] = 1
  }
  for (key in is_placed) {
    split(key, parts, SUBSEP)
    if (!(key in is_updated_on)) is_unfinished[parts[1]] = 1
  }
  is_complete = 1
  for (workload in new_workloads) {
    if (!(workload in is_updated)) is_unfinished[workload] = 1
    if (workload in is_unfinished && !(workload in is_skipped)) is_complete = 0
  }
}

function is_completed(workload) { return workload in new_workloads && !(workload in is_unfinished) }

# Tests whether a service writes data that its other hosts cannot replace.
function keeps_data(service,    entry) {
  if (survivors_of(service) ~ /^(none|one)$/) return 0
  for (entry in after) {
    if (is_entry_of(entry, service, "data") && !is_on_scheduler(entry)) return 1
  }
  return 0
}

# A missing record shows that a host has lost its data, so it gets none until its services have been deployed again.
function find_awaiting_hosts(    entry, key) {
  for (entry in before) {
    key = workload_of[entry] SUBSEP host_of[entry]
    if (!is_data(entry) || host_of[entry] in serial_on || !(key in is_placed) || key in is_updated_on) continue
    if (keeps_data(workload_of[entry])) awaits_data[host_of[entry]] = 1
  }
}

# Adds the data that the steps of this run can create.
function add_possible_data(    entry, workload, is_due) {
  for (entry in after) {
    workload = workload_of[entry]
    is_due = is_on_scheduler(entry) ? workload in has_step : (workload, host_of[entry]) in is_pending
    if (kind_of[entry] == "data" && is_due && !(entry in before)) before[with_kind(entry, "unconfirmed")] = 1
  }
}

# Adds the entries that have been deployed, and drops those that they replace.
function apply_updates(    kept, entry) {
  find_renames()
  split("", kept)
  for (entry in before) keep_old_entry(entry, kept)
  for (entry in after) {
    if (is_deployed(entry)) kept[entry] = 1
  }
  drop_confirmed_duplicates(kept)
  split("", before)
  for (entry in kept) before[entry] = 1
}

# The data of a removed workload stays until another one has taken it over.
function keep_old_entry(old, kept,    entry, workload, is_removed, mount) {
  entry = workload_of[follow(old)] in is_updated ? follow(old) : old
  workload = workload_of[entry]
  if (kind_of[entry] != "previous" && is_completed(workload)) return
  is_removed = is_complete && !(workload in new_workloads) && !(workload in remains)
  if (!is_removed || is_data(entry) || kind_of[entry] == "previous") {
    kept[entry] = 1
  } else if (kind_of[entry] == "workload") {
    for (mount in before) {
      # Without its image, a workload that is added later is no renamed one.
      if (is_entry_of(mount, workload, "data")) kept[make_entry(workload, "workload", subject_of[entry])] = 1
    }
  }
}

function is_deployed(entry,    workload) {
  workload = workload_of[entry]
  if (kind_of[entry] == "previous" || !(workload in is_updated)) return 0
  if (kind_of[entry] == "allow") return is_completed(workload) # a suppression is used up once its change is complete
  return host_of[entry] == "" || is_on_scheduler(entry) || (workload, host_of[entry]) in is_updated_on
}

# Tests whether a workload has yet to carry out a `previous` line: one that uses its volume or still has its data, or
# any service on a host where it leaves data.
function is_needed(line,    entry, workload) {
  for (entry in after) {
    workload = workload_of[entry]
    if (kind_of[entry] == "previous" || is_completed(workload)) continue
    if (kind_of[entry] == "data" && name_of[entry] == workload_of[line]) return 1
    if (subject_of[line] == "leave" && (workload, host_of[line]) in is_placed && !(workload in is_skipped)) return 1
  }
  for (entry in before) {
    workload = workload_of[follow(entry)]
    if (is_data(entry) && location_of(entry) == location_of(line) && workload in is_unfinished) return 1
  }
  return 0
}

# Records the `previous` lines that have been carried out, and forgets those that the source no longer has.
function use_previous_lines(    line, entry) {
  for (line in after) {
    if (kind_of[line] != "previous" || !is_new_previous(subject_of[line], location_of(line))) continue
    if (is_needed(line)) continue
    for (entry in before) {
      if (!is_data(entry) || workload_of[entry] in new_workloads) continue
      if (location_of(entry) == location_of(line)) delete before[entry]
    }
    before[line] = 1
  }
  for (line in before) {
    if (kind_of[line] != "previous" || (subject_of[line], location_of(line)) in new_previous) continue
    if (is_complete) delete before[line]
  }
}
