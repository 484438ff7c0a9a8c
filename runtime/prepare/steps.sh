# shellcheck shell=bash
# The changes and the manual steps of one run of prepare.sh. Each change is announced before it is made, so a dry run
# takes the same path through the code as a real one.
import common/messages

is_dry_preparation=''
setup_changes=() # for the report
setup_steps=()   # the manual ones

begin_dry_preparation() { is_dry_preparation=yes; }

# begin_change MESSAGE: reports a change. Succeeds if the caller should make it, and fails in a dry run.
begin_change() {
  local message=$1
  log "$message"
  setup_changes+=("$message")
  [[ -z $is_dry_preparation ]]
}

# manual_step WORD...: reports something that the operator has to do. The script continues, and exits with status 3.
manual_step() {
  log "manual step: $*"
  setup_steps+=("$*")
}
