#!/usr/bin/env bash
# Updates an app on a real Nomad under load. HAProxy runs with the scripts of its image, and no request may fail.
set -euo pipefail
# shellcheck source=tests/integration/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
# shellcheck source=tests/integration/nomad/lib.sh
source "$here/nomad/lib.sh"
# shellcheck source=tests/integration/rolling_update/lib.sh
source "$here/rolling_update/lib.sh"
require haproxy socat
enter_nomad_host "$@"

start_nomad -dev
NOMAD_ADDR=http://10.82.0.5:4646 wait_for 120 "the Nomad client" has_docker_client

cat "$here/rolling_update/source.herd" - >cluster.herd <<'END'
service nomad { image = box, on = ops, memory = 1GiB, cpus = 1, replication = "single", provides = "nomad", ports { http = 4646 } }
END

deploy() { compile && launch 0; }
client() { curl "$@"; }
has_only_two_tasks() { (($(docker ps --quiet | wc -l) == 2)); }

deploy
"$here/haproxy/install.sh" generated/demo
mkdir -p /etc/haproxy/herd /run/secrets
cp generated/demo/haproxy/* /etc/haproxy/herd/
start proxy /usr/local/bin/haproxy-start
update_under_load
