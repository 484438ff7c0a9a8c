# shellcheck shell=bash
# For coverage.py: logs "FUNCTION... : FILE..." for the top of the call stack when a function returns. The callers are
# needed because some exit instead of returning. A DEBUG trap would see those too, but nearly doubles the time.
if [[ -n ${RUNTIME_COVERAGE-} ]]; then
  declare -A logged_calls=()
  set -o functrace
  trap '[[ ${logged_calls[${FUNCNAME-}:${FUNCNAME[1]-}]-} ]] || {
    logged_calls[${FUNCNAME-}:${FUNCNAME[1]-}]=yes
    echo "${FUNCNAME[@]:0:4}" : "${BASH_SOURCE[@]:0:4}" >>"$RUNTIME_COVERAGE"
  }' RETURN
fi
