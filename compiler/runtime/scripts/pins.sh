# shellcheck shell=bash
# --- Missing pins ---

declare -A missing_pins # the pins that herd.lock lacks, by the name of what depends on them

require_pins() { # NAME
  [[ -n ${missing_pins[$1]-} ]] || return 0
  log_error "$1 is skipped: herd.lock does not pin ${missing_pins[$1]}; run \`herdc lock\` and then \`herdc build\`"
  return 1
}
