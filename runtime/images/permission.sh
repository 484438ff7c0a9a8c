# shellcheck shell=bash
# Waiting for the caller. herdc starts the script while it is still checking the hosts, and then sets
# HERD_AWAIT_PERMISSION. Until a line arrives on the standard input, the script runs no builder, contacts no registry
# and passes no secret on.

has_permission=''

# Fails if the input ends without that line.
await_permission() {
  [[ -n ${HERD_AWAIT_PERMISSION-} && -z $has_permission ]] || return 0
  read -r _ || return 1
  has_permission=yes
}
