# shellcheck shell=bash
# Pins that herd.lock lacks.
import common/messages

declare -gA missing_pins=() # set by generated files: the missing pins, by the name of what depends on them

# require_pins NAME: logs an error and fails if NAME depends on a missing pin.
require_pins() {
  local name=$1
  [[ -n ${missing_pins[$name]-} ]] || return 0
  log_error "$name is skipped: herd.lock does not pin ${missing_pins[$name]};" \
    "run \`herdc lock\` and then \`herdc build\`"
  return 1
}
