# Measures the CPU time that a host uses without a request, from its cgroup. It runs the project of `herdc init`, first
# with alerts and then without.

# The targets, in milliseconds of CPU time per minute.
target_with_alerts=5000
target_without_alerts=2000

cgroups=$(findmnt --noheadings --first-only --types cgroup2 --output TARGET) || skip "cgroup v2 is not mounted"
cgroup=$cgroups/${WORK##*/}-ops100

cpu_ms() { awk '$1 == "usage_usec" { printf "%d\n", $2 / 1000 }' "$cgroup/cpu.stat"; }

# Prints when the report for the alerts has last run the probe. A process on the host would be counted.
last_probe() { stat --format=%Y "/proc/${machine_pid[ops100]}/root/run/herd/"*.report-results; }

has_first_results() { sleep 5 && [[ -z $(on ops100 docker ps --quiet --filter health=starting) ]]; }
has_probed_since() { sleep 1 && (($(last_probe) > $1)); } # TIME
await_probe() { wait_for 600 "the next probe" has_probed_since "$EPOCHSECONDS"; }

# measure LABEL TARGET COMMAND…: reports the CPU time per minute while a command runs.
measure() {
  local label=$1 target=$2 used began=$EPOCHSECONDS seconds load
  used=$(cpu_ms)
  "${@:3}"
  seconds=$((EPOCHSECONDS - began))
  used=$((($(cpu_ms) - used) * 60 / seconds))
  read -r load _ </proc/loadavg
  report "$label: $used ms per minute (target: $target), over $seconds s with a load average of $load"
  if ((used > target)); then
    misses+=("$label")
  fi
  expect 0 workstation herdc status # a service that is down would cost nothing
}

machines=(ops100)
start_machines
write_starter
cp "$source/cluster.herd" "$WORK/starter.herd"
cat >>"$source/cluster.herd" <<END
secret alerts-url { command = ["echo", "http://$network.1:8025/webhook"] }
group alerts from std.prometheus.alerts {
  on      = servers
  webhook = alerts-url

  allow HERD4110 because "the alerts must work while Docker does not"
  allow HERD6552 because "the benchmark has one host"
}
END
store_secret alerts-login <<<"$secret_marker"
store_secret alerts-node-login <<<"node-$secret_marker"
use_cached_images

misses=()
deploy --build-network host --wait 300
wait_for 180 "Docker's first checks" has_first_results # each of them makes the next report run the probe
sleep 35                                               # until that report has started
# Most reports skip the probe, so this measures one whole cycle of them.
await_probe
measure "the starter with alerts" "$target_with_alerts" await_probe

cp "$WORK/starter.herd" "$source/cluster.herd"
deploy --build-network host --prune
sleep 10
measure "the starter" "$target_without_alerts" sleep 60
((${#misses[@]} == 0)) || fail "these miss their targets: ${misses[*]}"
