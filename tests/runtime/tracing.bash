# shellcheck shell=bash
# For coverage.py: logs "FUNCTION... : FILE..." for the top of the call stack when a function returns. The callers are
# needed because some exit instead of returning. A DEBUG trap would see those too, but nearly doubles the time.
#
# Each pair of a function and its caller has a file in the directory $RUNTIME_COVERAGE, so that only the first script
# logs it. Bash parses the trap on each return, so it is short.
if [[ -n ${RUNTIME_COVERAGE-} ]]; then
  log_return() {
    echo "${FUNCNAME[@]:1:4}" : "${BASH_SOURCE[@]:1:4}" >>"$RUNTIME_COVERAGE/${FUNCNAME[1]-}:${FUNCNAME[2]-}"
  }
  set -o functrace
  trap '[[ -e $RUNTIME_COVERAGE/${FUNCNAME-}:${FUNCNAME[1]-} ]] || log_return' RETURN
fi
