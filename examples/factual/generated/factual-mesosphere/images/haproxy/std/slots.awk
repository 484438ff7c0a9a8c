# Prints the commands that bring HAProxy's server slots in line with the tasks of the apps. The input files are:
#
#   1. The app table, followed by `host NAME ADDRESS` lines for further hosts
#   2. The output of tasks.jq and nomad.jq
#   3. The output of `show servers state`
#   4. The output of `show stat`
#
# A group is the slots of one row of the table: BACKEND/SLOT-PREFIX. Output lines:
#
#   run COMMAND;...       Commands for the admin socket, to be sent in order
#   log SENTENCE          A change
#   once TOPIC SENTENCE   A condition that is likely to last
#   settled GROUP         After these commands, only the listed tasks of this group receive new requests

FILENAME == ARGV[1] && $1 == "app" { groups[++group_count] = $2; size[$2] = $6 }
FILENAME == ARGV[1] && $1 == "host" { address_of[$2] = $3 }

FILENAME == ARGV[2] && $2 == "is" { listed[$1] = 1 }
FILENAME == ARGV[2] && $2 == "keep" { print "once", $1, substr($0, length($1) + 7) "; servers are unchanged" }
FILENAME == ARGV[2] && $2 == "lacks" && !lacking[$1, $3]++ {
  print "once", $1 "@" $3, "tasks of this version have no reachable port " $4 " and receive no requests"
}
FILENAME == ARGV[2] && $2 == "task" {
  address = $3 in address_of ? address_of[$3] : $3
  if (!is_address(address)) {
    unresolved[$1] = 1
    next
  }
  address = address ":" $4
  if (!(($1, address) in health)) tasks[$1, ++task_count[$1]] = address
  health[$1, address] = $5
  wanted_check_port[$1, address] = $6
}

# In srv_admin_state, bit 1 is forced maintenance, and bit 8 is forced drain.
FILENAME == ARGV[3] && NF >= 24 {
  slot = $2 "/" $4
  state[slot] = $7 % 2 ? "maint" : int($7 / 8) % 2 ? "drain" : "ready"
  occupant[slot] = $5 ":" $19
  check_port[slot] = $22
  is_up[slot] = $6 == 2
  unchanged_seconds[slot] = $10 + 0
}

FILENAME == ARGV[4] && split($0, column, ",") > 5 { sessions[column[1] "/" column[2]] = column[5] }

function is_address(text,    part, i) {
  if (split(text, part, ".") != 4) return 0
  for (i = 1; i <= 4; ++i) if (part[i] !~ /^(0|[1-9][0-9]*)$/ || part[i] + 0 > 255) return 0
  return 1
}

function flush() {
  if (batch != "") print "run", substr(batch, 2)
  batch = ""
}

# A line of commands must fit into HAProxy's buffer.
function set(slot, setting) {
  batch = batch ";set server " slot " " setting
  if (length(batch) > 7000) flush()
}

function change(slot, new_state, sentence) {
  set(slot, "state " new_state)
  state[slot] = new_state
  print "log", slot ": " occupant[slot] " " sentence
}

function assign(group, slot, address,    port) {
  placed[group, address] = slot
  if (health[group, address] == "unchecked") has_unchecked[group] = 1
  port = wanted_check_port[group, address]
  if (port != "" && port != check_port[slot]) set(slot, "check-port " port)
}

# Keeps the slots whose tasks are still wanted.
function keep_placed(group,    i, slot, address) {
  for (i = 1; i <= size[group]; ++i) {
    slot = group i
    address = occupant[slot]
    if (state[slot] == "maint" || !((group, address) in health) || (group, address) in placed) continue
    if (state[slot] == "drain" && health[group, address] == "unknown") continue
    assign(group, slot, address)
    if (is_up[slot]) serves[group] = 1
    if (state[slot] == "drain") change(slot, "ready", "is enabled again")
  }
}

# Returns the slot that has been in the same state as `first` for the longest time. HAProxy does not reschedule the
# check of a slot that gets another address, so a slot that was recently up could stay unchecked for a whole `interval`.
function oldest_like(group, first,    i, best) {
  best = group first
  for (i = first + 1; i <= size[group]; ++i)
    if (state[group i] == state[best] && unchanged_seconds[group i] > unchanged_seconds[best]) best = group i
  return best
}

# Places new tasks in the slots that are in `free_state`, and returns how many did not fit.
function place_new(group, free_state,    i, number, slot, address, part, left, unchecked) {
  number = 1
  for (i = 1; i <= task_count[group]; ++i) {
    address = tasks[group, i]
    if (health[group, address] == "unknown" || (group, address) in placed) continue
    while (number <= size[group] && state[group number] != free_state) ++number
    if (number > size[group]) {
      ++left
      continue
    }
    unchecked = health[group, address] == "unchecked"
    slot = unchecked ? oldest_like(group, number) : group number
    # Reusing a draining slot is safe: its open connections stay with the old task. Going through maintenance closes
    # the idle ones, which would otherwise be reused.
    if (free_state == "drain") set(slot, "state maint")
    split(address, part, ":")
    set(slot, "addr " part[1] " port " part[2])
    occupant[slot] = address
    assign(group, slot, address)
    if (unchecked) {
      # A server is up when it leaves maintenance. Draining keeps requests away until it is marked as down.
      set(slot, "state drain")
      set(slot, "health down")
    }
    change(slot, "ready", unchecked ? "is enabled once it passes the health check" : "is enabled")
  }
  return left
}

# Drains the slots of the other tasks. Those that are up stay until one of the listed tasks has passed a check.
function retire_others(group,    i, slot) {
  for (i = 1; i <= size[group]; ++i) {
    slot = group i
    if ((group, occupant[slot]) in placed && placed[group, occupant[slot]] == slot) continue
    if (state[slot] == "ready" && is_up[slot] && (group in has_unchecked) && !(group in serves)) continue
    if (state[slot] == "ready") change(slot, "drain", "is draining")
    else if (state[slot] == "drain" && sessions[slot] + 0 == 0) change(slot, "maint", "is removed")
  }
}

# New tasks are added before old ones are drained, so that the backend is never empty.
function reconcile(group,    left) {
  keep_placed(group)
  place_new(group, "maint")
  retire_others(group)
  place_new(group, "maint")
  left = place_new(group, "drain")
  if (left) print "once", group, "no free slot for " left " of the tasks; increase `slots` of the route"
  if (!(group in has_unchecked) || (group in serves)) settled = settled "settled " group "\n"
}

END {
  for (g = 1; g <= group_count; ++g) {
    group = groups[g]
    # If no host could be resolved, the app would wrongly appear to have no tasks.
    if (!(group in listed) || (group in unresolved && !task_count[group])) continue
    if ((group size[group]) in state) reconcile(group)
    else print "once", group, "the running HAProxy does not have these slots"
  }
  flush()
  printf "%s", settled
}
