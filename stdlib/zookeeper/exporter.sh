#!/bin/bash
# Entry point of the exporter image. Serves the `mntr` metrics of all ZooKeeper servers at /metrics, in the Prometheus
# text format.
#
#   TARGETS   The servers as host:port,host:port,..., such as `output connect` of std.zookeeper.server
#   PORT      Listening port (default: 9141)
#
# A server that does not respond within 3 seconds is reported as `zk_up 0`, and does not affect the others.
#
#   zookeeper-exporter                 Listen for requests
#   zookeeper-exporter answer          Handle one request from standard input
#   zookeeper-exporter scrape TARGET   Print the metrics of one server
set -euo pipefail
export LC_ALL=C

readonly timeout_seconds=3

die() {
  printf 'zookeeper-exporter: %s\n' "$*" >&2
  exit 1
}

require_port() { # VALUE
  if [[ ! $1 =~ ^[1-9][0-9]{0,4}$ ]] || (($1 > 65535)); then
    die "PORT is $(printf %q "$1"); it must be a port"
  fi
}

# print_sample SERVER KEY VALUE: prints one sample. The state and the version become labels; other non-numeric values
# are dropped.
print_sample() {
  if [[ $2 == zk_server_state && $3 =~ ^[a-z]+$ ]]; then
    printf '%s{server="%s",state="%s"} 1\n' "$2" "$1" "$3"
  elif [[ $2 == zk_version && ${3%%,*} =~ ^[0-9A-Za-z.+~:-]+$ ]]; then
    printf '%s{server="%s",version="%s"} 1\n' "$2" "$1" "${3%%,*}"
  elif [[ $2 =~ ^zk_[0-9A-Za-z_]+$ && $3 =~ ^-?[0-9]+(\.[0-9]+)?([eE][-+]?[0-9]+)?$ ]]; then
    printf '%s{server="%s"} %s\n' "$2" "$1" "$3"
  fi
}

# Prints the metrics of one server. Each line is a single write, because all scrapes share one pipe.
scrape() {
  local server=$1 key value
  exec 3<>"/dev/tcp/${server%:*}/${server##*:}"
  printf mntr >&3
  while IFS=$'\t' read -r key value; do
    print_sample "$server" "$key" "$value"
    if [[ $key == zk_server_state ]]; then
      state=$value
    fi
  done <&3
  # A server without a quorum reports no metrics.
  [[ -n ${state-} ]]
}

scrape_with_status() {
  if timeout "$timeout_seconds" "$0" scrape "$1" 2>/dev/null; then
    printf 'zk_up{server="%s"} 1\n' "$1"
  else
    printf 'zk_up{server="%s"} 0\n' "$1"
  fi
}

# Scrapes all servers in parallel. The format requires the samples of one metric to be adjacent.
metrics() {
  local server
  local -a servers
  IFS=, read -r -a servers <<<"$TARGETS"
  for server in "${servers[@]}"; do scrape_with_status "$server" & done | sort -u
}

respond() { # STATUS TYPE BODY
  printf 'HTTP/1.0 %s\r\nContent-Type: %s\r\nContent-Length: %s\r\nConnection: close\r\n\r\n%s' "$1" "$2" "${#3}" "$3"
}

answer() {
  local method path rest header body
  read -r -t "$timeout_seconds" method path rest || exit 0
  while read -r -t "$timeout_seconds" header && [[ -n ${header%$'\r'} ]]; do :; done
  if [[ $method == GET && ${path%%\?*} == /metrics && $rest == HTTP/1.* ]]; then
    body=$(metrics)
    respond '200 OK' 'text/plain; version=0.0.4' "$body"$'\n'
  else
    respond '404 Not Found' text/plain $'metrics are served at /metrics\n'
  fi
}

listen() {
  local server
  local -a servers
  : "${TARGETS:?must be set}"
  PORT=${PORT:-9141}
  require_port "$PORT"
  IFS=, read -r -a servers <<<"$TARGETS"
  for server in "${servers[@]}"; do
    [[ $server =~ ^[A-Za-z0-9]([A-Za-z0-9.-]*[A-Za-z0-9])?:[1-9][0-9]{0,4}$ ]] ||
      die "$(printf %q "$server") in TARGETS is not host:port"
  done
  exec socat "TCP-LISTEN:$PORT,fork,reuseaddr,max-children=16" "EXEC:$0 answer"
}

case ${1-} in
  '') listen ;;
  answer) answer ;;
  scrape) scrape "${2:?a server is required}" ;;
  *) die "unknown command $(printf %q "$1")" ;;
esac
