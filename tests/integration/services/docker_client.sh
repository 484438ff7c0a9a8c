#!/usr/bin/env bash
# Runs the generated scripts for the core of examples/factual on each of its three hosts, with the real Docker client
# and a fake engine that records requests. Every field of the create request is compared with docker_client.json, which
# is written manually, and with the compiler's model. A second run, --dry-run, --status and the group's script must
# send no mutating request, and the script must refuse to run on the wrong host.
set -euo pipefail
# shellcheck source=tests/harness/sandbox.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../harness/sandbox.sh"

require_herdc
require "$docker" python3 ip
isolate "$@"

cp -r "$integration/services/docker_client" "$WORK/project" # the core of examples/factual
rm -rf "$WORK/project/generated"
"$HERDC" build "$WORK/project/cluster.herd" >"$WORK/build.out" 2>&1 || fail "$(cat "$WORK/build.out")"
"$HERDC" check --print=model "$WORK/project/cluster.herd" >"$WORK/model"

for number in 100 110 120; do
  host=ops$number
  mkdir "$WORK/$host"
  cp -r "$WORK/project/generated" "$WORK/$host/"
  core=$WORK/$host/generated/factual-mesosphere/core
  script=$core/zookeeper.sh
  "$harness/virtual_host.sh" --name "$host" --address "10.0.0.$number/24" --work "$WORK/$host" -- \
    "$integration/services/record.sh" "$WORK/$host" \
    "$script --dry-run" "$script" "$script" "$script --dry-run" "$script --status" "$core/ops-up.sh" \
    "$core/ops-up.sh --wait 5 --help" "$core/ops-up.sh --nonsense" \
    "HERD_HOST=ops$((number == 120 ? 100 : number + 10)) $script" "ip addr del 10.0.0.$number/24 dev herd0; $script" \
    "cat /var/lib/herd/hosts/zookeeper"
  for entry in '10.0.0.100 ops100' '10.0.0.120 ops120' '10.0.9.1 ntp.example.com' '172.17.0.1 gateway'; do
    grep -qxF "$entry" "$WORK/$host/11.out" || fail "/etc/hosts lacks $entry: $(cat "$WORK/$host"/{2,11}.out)"
  done
done
"$integration/services/docker_client.py" "$integration/services/docker_client.json" "$WORK"
