# shellcheck shell=bash
# For coverage.py: logs each function when it is first entered.
if [[ -n ${RUNTIME_COVERAGE-} ]]; then
  declare -A entered_functions=()
  set -o functrace
  trap 'if [[ -z ${entered_functions[${BASH_SOURCE-}:${FUNCNAME-}]-} ]]; then
    entered_functions[${BASH_SOURCE-}:${FUNCNAME-}]=yes
    echo "${BASH_SOURCE-} ${FUNCNAME-}" >>"$RUNTIME_COVERAGE"
  fi' DEBUG
fi
