# shellcheck shell=bash
# What the launcher knows about the current app or job. An engine reports it with `load` and the other functions here.
#
# The scheduler keeps a launch record of each app and job: its owner, and the digest, the instance count and the
# excuses (see mounts.sh) of the definition that was last submitted. "Record" in the launchers always means that.
import common/messages launcher/current launcher/engine launcher/json launcher/options launcher/process launcher/tables

# The live state.
exists=''
marker=''       # the cluster that the live definition names
marked=''       # the object that names it, if there are several
live_count=''   # the number of instances
live_version='' # the scheduler's name for the live definition, if the engine needs it
count_before='' # `live_count` before this launch

# From the launch record.
owner='' recorded_digest='' recorded_count='' recorded_excuses=''

# The generated definition.
declared_count=''
digest='' # of the other fields
excuses=''

# The decision. Its reasons are the lines of $work/changes. One that cannot start another image begins with a tab.
method=''  # keep, add, update in place, replace, restart, run, roll back or remove
count=''   # the number of instances to submit
drift=''   # explains why that is not the declared count
record=''  # the new launch record, as JSON
blocker='' # why there is no rollback

count_option='' # the option that `drift` recommends, which takes several processes to word

changed_secrets='' # the names of those of which the scheduler stores another value, separated by spaces

# The health.
health=''
failures=''             # the errors of tasks
causes=''               # the reasons why tasks are pending
last_run='' next_run='' # of a job
summary=''              # of an app, as are the following
crashes=''              # a word for each exit of a task of the live version, until its replacement has run for a minute
keeps_crashing=''       # `yes` if a task has crashed repeatedly, and has not outlasted its earlier runs yet
updated=0               # the number of healthy tasks of the live version
hosts=''                # the host of each running task

reset_state() {
  exists='' marker='' marked='' live_count='' owner='' recorded_digest='' recorded_count='' recorded_excuses=''
  declared_count='' digest='' excuses='' method='' drift='' changed_secrets=''
  health='' failures='' causes='' last_run='' next_run='' summary=''
}

reset_health() { crashes='' keeps_crashing='' failures='' hosts='' updated=0 health=absent; }

# load FILE [OPTION]... FILTER: sets those of the variables above that are members of the object that FILTER constructs.
load() {
  local assignments
  read_filter "${*: -1}"
  assignments=$(query "${@:1:$#-1}" "$REPLY | assignments") || abort "$failed" "cannot process the state of $id"
  assign_state "$assignments"
}

# assign_state ASSIGNMENTS: runs the output of jq's `assignments`. Exits unless the variables that are used in
# arithmetic are numbers.
assign_state() {
  local number
  eval "$1"
  for number in "$live_count" "$updated"; do
    [[ $number =~ ^(0|[1-9][0-9]{0,8})?$ ]] || abort "$failed" "the state of $id has an invalid count: ${number::40}"
  done
}

# set_declared DIGEST [COUNT]
set_declared() {
  digest=$1
  declared_count=${2-}
}

set_excuses() { excuses=$1; }
mark_existing() { exists=yes; }
forget_owner() { owner=''; }
forget_drift() { drift=''; }
remember_count() { count_before=$live_count; }
restore_count() { live_count=$count_before; }
set_method() { method=$1; }
set_blocker() { blocker=$1; }
set_health() { health=$1; }
set_failures() { failures=$1; }
set_causes() { causes=$1; }
set_summary() { summary=$1; }
add_changed_secret() { changed_secrets+=${changed_secrets:+ }$1; }

add_change() { printf '%s\n' "$*" >>"$work/changes"; }

# add_imageless_change TEXT: works like add_change for a change that cannot start another image.
add_imageless_change() { add_change $'\t'"$1"; }

has_source_changed() { [[ ${recorded_digest:-$digest} != "$digest" ]]; }

# Sets `count`, `drift` and `record`. A deployment must not undo scaling, unless the declared count has changed since.
choose_count() {
  local instances=$declared_count next_excuses=$excuses
  count=$declared_count drift=''
  if [[ ${given[instances]} == keep && ($mode == rollback || ${recorded_count:-$count} == "$count") ]]; then
    count=${live_count:-$count}
  fi
  if [[ $count != "$declared_count" ]]; then
    drift="instances: $count live, $declared_count declared; keeping the live count"
    drift+=" (use ${count_option:=$(launch_option --instances=set)} to change it)"
  fi

  [[ -z $substitute ]] || return 0 # only the engine submits a record
  if [[ $mode == rollback ]]; then
    instances=$recorded_count next_excuses=$recorded_excuses
  fi
  record=$(jq -cn --arg owner "$own_identity" --arg digest "$digest" --arg instances "$instances" \
    --arg excuses "$next_excuses" '$ARGS.named | del(.excuses | select(. == ""))')
}
