# shellcheck shell=bash
# The checks of the servers and the certificates of the proxies on this host. Only failures are reported, because a
# proxy may have thousands of servers.
import common/capture common/messages common/outcomes common/paths common/untrusted common/waiting docker/answers
import proxy/health proxy/routes

readonly max_recheck_seconds=10
readonly api_failure='its runtime API does not respond, or exceeds the limits'

# check_routes PROXY: reports the routes of a running proxy that have no healthy server, and the servers that are down
# in the other routes.
check_routes() {
  local proxy=$1 backend
  local -a excluded
  if ! read_excluded_hosts "$proxy" excluded; then
    report_check "$proxy" route '' "${path_of[storage]/<service>/$proxy}/drained is not a list of hosts; delete it"
  fi
  if ! wait_until 5 read_failures "$proxy"; then
    report_check "$proxy" route '' "$api_failure"
    return 0
  fi
  for backend in "${dead_routes[@]:0:max_reported_servers}"; do
    report_check "$proxy" route "$backend" "$(describe_route "$proxy/$backend") has no healthy server"
  done
  if ((${#down_servers[@]} > 0)); then
    check_servers "$proxy"
  fi
}

# check_servers PROXY: a server that has just started stays down until its next health check, so this waits for that.
check_servers() {
  local proxy=$1 interval line server reason
  find_check_period "$proxy"
  interval=$REPLY
  if wait_until "$((interval < max_recheck_seconds ? interval + 1 : max_recheck_seconds))" \
    has_no_down_server "$proxy"; then
    return 0
  elif ((${#down_servers[@]} == 0)); then
    report_check "$proxy" route '' "$api_failure"
  fi
  for line in "${down_servers[@]}"; do
    read -r server reason <<<"$line"
    report_check "$proxy" server "$server" \
      "$(describe_server "$proxy/$server") fails the health check of $(describe_route "$proxy/$server") ($reason)"
  done
}

# has_no_down_server PROXY: sets `down_servers`, and tests whether the proxy has responded without any.
has_no_down_server() { read_failures "$1" && ((${#down_servers[@]} == 0)); }

# check_certificates PROXY SECONDS: reports the problems with the certificates of a running proxy, after waiting up to
# SECONDS for its first ACME orders.
check_certificates() {
  local proxy=$1 seconds=$2 problem status=0
  collect as_log print_certificate_problems "$proxy" "$seconds" || status=$?
  case $status in
    0)
      while read -r problem; do
        if is_future_expiry "$problem"; then
          report_forecast "$proxy" certificate '' "$problem"
        else
          report_check "$proxy" certificate '' "$problem"
        fi
      done < <(printf %s "$captured_log")
      ;;
    126 | 127) ;; # the image lacks the command
    *)
      report_check "$proxy" certificate '' \
        "its certificates cannot be examined; see \`herdc logs $(quoted "$proxy")\`"
      ;;
  esac
}

# is_future_expiry PROBLEM: tests for a certificate that is still valid; see `report` in stdlib/haproxy/certificates.sh.
is_future_expiry() { [[ $1 =~ ^(the\ )?certificate\ (for\ )?[^\ ]+\ expires\ on\  ]]; }

# print_certificate_problems PROXY SECONDS
print_certificate_problems() {
  local proxy=$1 seconds=$2
  container_lines "$((seconds + 60))" '.+' exec "$proxy" /usr/local/bin/haproxy-certificates report "$seconds" |
    accept_message
}
