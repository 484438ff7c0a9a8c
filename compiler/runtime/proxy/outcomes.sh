# shellcheck shell=bash
# The checks of the servers and the certificates of the proxies on this host. Only failures are reported, because a
# proxy may have thousands of servers.
import common/capture common/outcomes common/paths common/untrusted common/waiting docker/answers
import proxy/haproxy_api proxy/health proxy/routes

readonly max_recheck_seconds=10
readonly max_reported_servers=100 # for each proxy, and as many routes

down_servers='' # the result of has_no_down_server; see down_servers.awk

# check_routes PROXY: reports the routes of a running proxy that have no healthy server, and the servers that are down
# in the other routes.
check_routes() {
  local proxy=$1 backend
  if ! print_excluded_hosts "$proxy" >/dev/null; then
    report_check "$proxy" route '' "$state_root/data/$proxy/drained is not a list of hosts; delete it"
  fi
  if ! wait_until 5 find_dead_routes "$proxy"; then
    report_check "$proxy" route '' "its runtime API does not respond, or exceeds the limits"
    return 0
  fi
  for backend in $(head -n "$max_reported_servers" <<<"$REPLY"); do
    report_check "$proxy" route "$backend" "$(describe_route "$proxy/$backend") has no healthy server"
  done
  check_servers "$proxy"
}

# check_servers PROXY: a server that has just started stays down until its next health check, so this waits for that.
check_servers() {
  local proxy=$1 config interval server reason
  locate_proxy_config "$proxy"
  config=$REPLY
  [[ -s $config ]] || return 0
  interval=$(awk "${runtime_files['proxy/check_interval.awk']}" "$config")
  if wait_until "$((interval < max_recheck_seconds ? interval + 1 : max_recheck_seconds))" \
    has_no_down_server "$proxy" "$config"; then
    return 0
  fi
  while read -r server reason; do
    report_check "$proxy" server "$server" \
      "$(describe_server "$proxy/$server") fails the health check of $(describe_route "$proxy/$server") ($reason)"
  done <<<"$down_servers"
}

# has_no_down_server PROXY CONFIG: sets `down_servers`, and tests whether that is empty.
has_no_down_server() {
  local proxy=$1 config=$2
  down_servers=$(haproxy_command "$proxy" 'show stat -1 4 -1' "$statistics_line" |
    awk "${runtime_files['proxy/down_servers.awk']}" "$config" - | sort |
    head -n "$max_reported_servers") || true
  [[ -z $down_servers ]]
}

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
    *) report_check "$proxy" certificate '' "its certificates cannot be examined; see \`herdc logs $proxy\`" ;;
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
