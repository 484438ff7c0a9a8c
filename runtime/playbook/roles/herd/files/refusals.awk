# The operation `check` of record.awk: refuses each conflict of the ledger, and protects the data that no record knows.
# ledger_guards.cpp does that in herdc. These are its further facts:
#
#   allow NAME                               is in herd_allow_data_change
#   take_over HOST                           is in herd_take_over
#   predates HOST                            has the record of an earlier herdc
#   unreachable HOST, retired HOST           cannot be examined
#   container HOST SERVICE VOLUME...         has a container, which keeps data in these volumes
#   mount HOST VOLUME PATH STORAGE           has a container with this mount
#   abandons HOST SERVICE VOLUME             the script of the service would leave that data behind
#   added APP                                is not on its scheduler yet
#   needs APP SCHEDULER VOLUME               has left that scheduler, where it has data

$1 == "allow" { changeable[$2] = 1 }
$1 == "take_over" { is_taken_over[$2] = 1 }
$1 == "predates" { predates_ledger[$2] = 1 }
$1 == "unreachable" { is_unexamined[$2] = 1 }
$1 == "retired" { is_retired[$2] = 1 }
$1 == "container" { read_container() }
$1 == "mount" { mount_point_of[$2, $3] = $4; storage_of[$2, $3] = $5 }
$1 == "abandons" { is_abandoned[make_entry($3, "data", "", $2, "", $4)] = 1 }
$1 == "added" { is_added[$2] = 1 }
$1 == "needs" { is_on_former_scheduler[make_entry($2, "data", "", $3, "", $4)] = 1 }

function read_container(    i) {
  has_container[$3, $2] = 1
  for (i = 4; i <= NF; i++) is_in_use[make_entry($3, "data", "", $2, "", $i)] = 1
}

function refuse(problem, advice) { print "refusal", problem " " advice }

function check_deployment(    entry) {
  check_records()
  for (entry in before) {
    print "recorded", entry
    if (kind_of[entry] == "workload") is_known[workload_of[entry]] = 1
  }
  add_unrecorded_data()
  # A blank host has no copy that could make up for one that leaves.
  for (entry in before) {
    if (kind_of[entry] == "host" && is_blank(host_of[entry], workload_of[entry])) delete before[entry]
  }
  find_conflicts()
  refuse_conflicts()
  guard_blank_hosts()
  guard_unexamined_hosts()
  guard_reported_data()
}

function check_records(    host) {
  for (host in predates_ledger) {
    if (host in is_taken_over) continue
    refuse("The last deployment to " host " was made by an earlier herdc, which did not note where the data is.",
           "Make sure that the source has moved no data since the last deployment, and add " host \
           " to herd_take_over to replace it.")
  }
  for (host in is_damaged) {
    print "note", "warning: " host ": the record of the last deployment is damaged, so it is ignored"
  }
  for (host in is_holder) {
    if (host in is_declared_host || secret_count[host] == 0) continue
    print "note", host ": it has left the source; unless you trust it, rotate the secrets that it had:" \
                  substr(secrets_of(host, ", "), 2)
  }
}

# --- Conflicts ---

function refuse_conflicts(    expected, lost, actual) {
  for (expected in lost_as) {
    lost = lost_as[expected]
    actual = actual_for[expected]
    if (kind_of[lost] == "members") {
      refuse("The members of " workload_of[expected] " change from " value_of[lost] " to " value_of[actual] ".",
             "That needs `herdc deploy`.")
    } else if (kind_of[lost] == "fixed") {
      refuse(subject_of[lost] " of " workload_of[expected] (host_of[lost] == "" ? "" : " on " host_of[lost]) \
             " changes from " value_of[lost] " to " value_of[actual] ", but its data depends on the old value.",
             "Undo the change, or see `herdc explain " name_of[lost] "`.")
    } else if (!is_job(new_workloads, workload_of[expected]) || !stays_on_scheduler(lost, actual)) {
      is_refused[host_of[lost], name_of[lost]] = 1
      refuse_loss(workload_of[expected], lost, "is in " value_of[lost] " on " place_of(lost), advise(expected))
    }
  }
}

# Each run of a job starts from scratch, so only its scheduler matters.
function stays_on_scheduler(lost, actual) { return is_on_scheduler(lost) && site_of[lost] == site_of[actual] }

function place_of(data) { return is_on_scheduler(data) ? "the " site_of[data] : host_of[data] }

function refuse_loss(workload, data, place, advice) {
  refuse(workload " would run without the data of the volume " name_of[data] ", which " place ".", advice)
}

function advise_option(name) { return "To go on without it, add " name " to herd_allow_data_change." }

function advise(expected,    lost, actual, location, advice, volume) {
  lost = lost_as[expected]
  actual = actual_for[expected]
  location = location_of(lost)
  if (is_new_previous("move", location)) return "The source declares a move, which needs `herdc deploy`."
  if (is_new_previous("restore", location)) return "The source declares a restore, which needs `herdc deploy`."
  if (("leave", location) in new_previous || ("move", location) in new_previous ||
      ("restore", location) in new_previous) {
    advice = "The `previous` line for it is from an earlier change; delete it, and deploy that before this change. "
  }
  volume = actual == "" ? "any volume" : "the volume " name_of[actual]
  if (can_move(expected)) {
    advice = advice "To take it along, add " previous_line(lost, "move") " to " volume ", and run `herdc deploy`. "
  }
  advice = advice "If you copy it yourself, or it is not needed, add " previous_line(lost, "leave") " to " volume ". "
  return advice "Without an edit of the source, add " option_for(lost, actual) " to herd_allow_data_change."
}

function can_move(expected,    lost, actual) {
  lost = lost_as[expected]
  actual = actual_for[expected]
  if (actual == "" || is_on_scheduler(actual) || kind_of[lost] != "data" || is_on_scheduler(lost)) return 0
  return host_of[lost] in is_declared_host && survivors_of(workload_of[expected]) == ""
}

# Returns a `previous` block with all locations that the volume of `data` loses.
function previous_line(data, action,    expected, lost, locations, location, first, list) {
  for (expected in lost_as) {
    lost = lost_as[expected]
    if (is_data(lost) && name_of[lost] == name_of[data]) locations[location_of(lost)] = 1
  }
  do {
    first = ""
    for (location in locations) {
      if (precedes(location, first)) first = location
    }
    if (first != "") list = list ", \"" first "\""
    delete locations[first]
  } while (first != "")
  return "`previous { at = [" substr(list, 3) "], data = \"" action "\" }`"
}

# --- Data that the records do not cover ---

# Adds the data of the containers whose services no record knows, as after a run of their scripts by hand.
function add_unrecorded_data(    data, service, host, volume, path, storage) {
  for (data in is_in_use) {
    service = workload_of[data]
    host = host_of[data]
    volume = name_of[data]
    if (service in is_known) continue
    before[make_entry(service, "host", "", host)] = 1
    if ((service, host) in is_placed) continue # its script compares the mounts
    path = (host, volume) in storage_of ? mount_point_of[host, volume] : volume
    storage = (host, volume) in storage_of ? storage_of[host, volume] : volume
    before[make_entry(service, "data", path, host, storage, volume)] = 1
  }
}

function is_new_on(host, service) { return (service, host) in is_pending && !((service, host) in has_container) }

# Tests whether a host has lost what the record says about a service, as after a reinstallation.
function is_blank(host, service) { return !(host in serial_on) && is_new_on(host, service) }

function has_other_copy(service,    host) {
  for (host in new_hosts) {
    if ((service, host) in is_placed && (service, host) in has_container) return survivors_of(service) != ""
  }
  return 0
}

function guard_blank_hosts(    old, service, host) {
  for (old in before) {
    service = workload_of[follow(old)]
    host = host_of[follow(old)]
    if (!is_data(old) || is_on_scheduler(old) || !is_blank(host, service)) continue
    if (!keeps_data(service) || has_other_copy(service)) continue
    if (name_of[old] in changeable || is_new_previous("leave", location_of(old))) continue
    refuse_loss(service, old, "was on an earlier installation of " host,
                "Restore it with `herdc deploy --restore " name_of[old] "`. " advise_option(name_of[old]))
  }
}

# Tests whether a new `previous` line leaves a volume on a host behind, for data whose storage is not known.
function is_left_on(host, volume,    key, line) {
  for (key in new_previous) {
    line = new_previous[key]
    if (host_of[line] != host || workload_of[line] != volume) continue
    if (is_new_previous("leave", location_of(line))) return 1
  }
  return 0
}

# The data of a service that no record knows may be on each host that could not be asked.
function guard_unexamined_hosts(    host, data, service) {
  for (host in is_retired) {
    if (record_count == 0) is_unexamined[host] = 1
  }
  for (data in after) {
    service = workload_of[data]
    if (kind_of[data] != "data" || service in is_known || name_of[data] in changeable) continue
    if (!is_new_on(host_of[data], service) || !keeps_data(service)) continue
    for (host in is_unexamined) {
      if ((service, host) in is_placed || is_left_on(host, name_of[data])) continue
      refuse_loss(service, data, "may be on the unexamined host " host,
                  "Run `herdc deploy`, which can look for it or restore it. " advise_option(name_of[data]))
    }
  }
}

# The scripts of services and the launchers compare what really runs with the source.
function guard_reported_data(    data, host, volume) {
  for (data in is_abandoned) {
    host = host_of[data]
    volume = name_of[data]
    if ((host, volume) in is_refused || volume in changeable) continue
    if ((host, volume) in storage_of && is_new_previous("leave", host ":" storage_of[host, volume])) continue
    if (!((host, volume) in storage_of) && is_left_on(host, volume)) continue
    refuse_loss(workload_of[data], data, "is at another path on " host,
                "Take it along with `herdc deploy --move " volume "`. " advise_option(volume))
  }
  for (data in is_on_former_scheduler) {
    if (!(workload_of[data] in is_added) || workload_of[data] in is_known) continue
    refuse_loss(workload_of[data], data, "is on " host_of[data],
                "Copy it yourself, and then add " name_of[data] " to herd_allow_data_change.")
  }
}
