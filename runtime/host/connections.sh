# shellcheck shell=bash
# Trying TCP connections from this host.
import common/report

# print_listening ADDRESS:PORT...: prints those that accept a connection. Tries 32 at once.
print_listening() {
  # shellcheck disable=SC2016 # the inner shell expands these
  local connect=': <>"/dev/tcp/${0/://}" && echo "$0"'
  xargs -n 1 -P 32 timeout 3 bash -c "$connect" <<<"$*" 2>/dev/null || true
}

# report_connections ADDRESS:PORT...
report_connections() { print_listening "$@" >&"$report_fd"; }
