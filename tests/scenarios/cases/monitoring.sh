# examples/monitoring: the real Prometheus shows every generated target as up, reloads a new configuration without a
# restart, and never receives an invalid one.
everywhere machines/nodes/prepare.sh
converge core/nodes-up.sh --wait 300

# api HOST PATH FILTER: prints a part of a response of the Prometheus on HOST.
api() { from_host "$1" curl --silent --fail --max-time 10 "http://$(address_of "$1"):9090/api/v1/$2" | jq -r "$3"; }

# has_targets HOST: tests whether the targets are exactly the exporters and the two servers, and whether all are up.
has_targets() {
  local host
  diff <(api "$1" targets '.data.activeTargets[] | "\(.labels.job) \(.labels.instance) \(.scrapeUrl) \(.health)"' |
    sort) <(
    for host in "${machines[@]}"; do echo "node $host http://$(address_of "$host"):9100/metrics up"; done
    for host in ops100 ops110; do echo "prometheus $host http://$(address_of "$host"):9090/metrics up"; done
  )
}

has_setting() { [[ $(api "$1" status/config .data.yaml) == *"$2"* ]]; }

assert_targets() {
  local host
  for host in ops100 ops110; do wait_for 90 "all targets of $host to be up" has_targets "$host"; done
}

assert_targets
for host in ops100 ops110; do has_setting "$host" "replica: $host" || fail "$host has the file of another host"; done
# shellcheck disable=SC2016 # a template for Prometheus
assert_equal "the alert" 'sum(up{job="node"}) < 2 Only {{ $value }} of 3 hosts are up' \
  "$(api ops100 rules '.data.groups[0].rules[1] | "\(.query) \(.annotations.summary)"')"

running=$(container ops100 prometheus)
edit "interval = 15s" "interval = 11s"
expect 0 ops100 core/prometheus.sh
assert_output reload
wait_for 20 "the new interval" has_setting ops100 "scrape_interval: 11s"

edit rule_files rule_filez
expect 1 ops100 core/prometheus.sh
assert_output "field rule_filez not found"
on ops100 docker exec prometheus grep -q rule_files /etc/prometheus/prometheus.yml ||
  fail "an invalid file was installed"
assert_equal "the container" "$running" "$(container ops100 prometheus)"

# New hosts become targets without an edit of the configuration.
edit rule_filez rule_files
five_machines
everywhere machines/nodes/prepare.sh
converge core/nodes-up.sh --wait 300
assert_targets
report "two Prometheus servers show $(api ops100 targets '.data.activeTargets | length') generated targets as up"
