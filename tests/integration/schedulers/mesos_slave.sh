#!/usr/bin/env bash
# Tests Mesos agents. Compares the flags that a fake mesos-init-wrapper reads with the model, checks the hostile values
# in mesos_slave/hostile.tsv, and runs provision.sh on a virtual host with fakes for systemd and apt.
set -euo pipefail
# shellcheck source=tests/harness/sandbox.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../harness/sandbox.sh"

require_herdc
require python3 ip curl jq dpkg-deb
isolate "$@"
# shellcheck source=tests/integration/schedulers/mesos_slave/variants.sh
source "$integration/schedulers/mesos_slave/variants.sh"

compare() { "$integration/schedulers/mesos_slave/compare.py" "$@"; }

variant first ''
variant fewer '/gc_delay/d'
variant other 's/level = 10/level = 11/'
variant newer 's/1.11.0-2.0.1/1.11.0-2.0.2/'
variant broken 's/gc_disk_headroom .*/gc_disk_headroom = 0.2/'
variant nameless '/^    hostname/d'
variant bare '/^  package {/,/^  }/d'
variant secret '1i secret token { from_env = "TOKEN" }
1i app shop { image = std.debian.base, args = ["shop"], cpus = 1, memory = 64MiB, env { TOKEN = token } }'
mkdir "$WORK/nomad"
sed 's/worker\[/cow[/; s/10\.0\.0\./10.66.0./; s/10\.0\.1\./10.66.0.1/' \
  "$root/tests/golden/nomad/clients/cluster.herd" >"$WORK/nomad/cluster.herd"
jq '.debs["https://apt.releases.hashicorp.com bookworm nomad=1.11.3-1"] = first(.debs[])' \
  "$root/tests/support/herd.lock" >"$WORK/nomad/herd.lock"
"$HERDC" build --quiet "$WORK/nomad/cluster.herd"

# ClusterD: the agents take the package and the layout from their masters.
mkdir -p "$WORK/www" "$WORK/package/DEBIAN"
printf '%s\n' 'Package: aventer-mesos' 'Version: 0.0-test' 'Architecture: all' 'Maintainer: test' 'Description: fake' \
  >"$WORK/package/DEBIAN/control"
dpkg-deb --build "$WORK/package" "$WORK/www/mesos.deb" >/dev/null
inherit='/^  package {/,/^  }/d; s/, layout = "mesosphere"//'
served='s|https://packages.invalid/[^"]*|http://127.0.0.1:8000/mesos.deb|'
pinned="$served; s/3\{64\}/$(sha256sum <"$WORK/www/mesos.deb" | cut -c -64)/"
variant clusterd "$inherit" "$pinned"
variant clusterd-broken "$inherit; s/gc_disk_headroom .*/gc_disk_headroom = 0.2/" "$pinned"
variant clusterd-systemd "$inherit; s/gc_disk_headroom .*/systemd_enable_support = true/" "$pinned"
variant clusterd-posix "$inherit; s|\"cgroups/|\"posix/|g" "$pinned"
variant tampered "$inherit" "$served"
variant unpinned "$inherit" 's/bookworm aventer/other aventer/'

# The flags that all hosts share, before provision.sh adds the per-host ones.
"$fakes/mesos_init_wrapper.sh" "$WORK/first/generated/farm/slaves/cattle" mesos-slave >"$WORK/shared"
compare shared "$WORK/first/model" cow1 "$WORK/shared"
compare hostile "$integration/schedulers/mesos_slave/hostile.tsv" "$WORK"

for step in lifecycle first_run packages statuses power_failure defaults unmanaged \
  corrupt_state clusterd cgroup_v2 \
  cgroup_v1 registration reports nomad_reports; do
  "$harness/virtual_host.sh" --name cow1 --address 10.66.0.11/24 --work "$WORK" -- \
    "$integration/schedulers/mesos_slave/machine.sh" "$step" "$WORK"
done
for host in cow1 cow2 cow3; do
  compare all "$WORK/first/model" "$host" "$WORK/args.$host" 10.66.0.11
done

# ClusterD's wrapper passes the same flags, and three more. Its package sets no log directory.
flags() { tr '\0' '\n' <"$WORK/args.$1" | grep -vE '^--(log_dir=|no-systemd_enable_support|network_cni_)' | sort; }
diff <(flags cow1) <(flags clusterd) || fail "the two layouts give the agent different flags"
