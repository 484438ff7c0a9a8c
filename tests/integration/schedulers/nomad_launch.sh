#!/usr/bin/env bash
# Runs nomad/launch.sh against a real Nomad with TLS and ACLs, and inspects the running containers.
# It checks hostile strings, secrets, updates, rollbacks, each kind of job, volumes and pruning.
# shellcheck disable=SC2016 # many strings here contain a literal `$`
set -euo pipefail
# shellcheck source=tests/harness/sandbox.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../harness/sandbox.sh"
# shellcheck source=tests/integration/schedulers/nomad/host.sh
source "$integration/schedulers/nomad/host.sh"
enter_nomad_host "$@"

mkdir -p "$WORK/keys" /etc/nomad /etc/herd/secrets
(
  cd "$WORK/keys"
  export XDG_CONFIG_HOME=$WORK/config
  echo 'cluster keys {}' >cluster.herd
  printf 'secret nomad-%s {}\n' ca ca-key {server,client,reader}-tls gossip-key token >>cluster.herd
  bash "$root/runtime/scripts/nomad_keys.sh" nomad >/dev/null
  herdc secret get nomad-ca >/etc/herd/secrets/ca.pem
  herdc secret get nomad-server-tls >/etc/herd/secrets/server.pem
  herdc secret get nomad-token >/etc/herd/secrets/token
)
cat >"$WORK/server.hcl" <<'END'
data_dir = "/var/lib/nomad"
server {
  enabled          = true
  bootstrap_expect = 1
}
client {
  enabled = true
  meta { disk = "ssd" }
}
plugin "raw_exec" {
  config { enabled = true }
}
acl { enabled = true }
tls {
  http                = true
  rpc                 = true
  verify_https_client = true
  ca_file             = "/etc/herd/secrets/ca.pem"
  cert_file           = "/etc/herd/secrets/server.pem"
  key_file            = "/etc/herd/secrets/server.pem"
}
END
start_nomad -config "$WORK/server.hcl"

# The launcher gets none of these variables, and must find the same values itself.
nomad() {
  NOMAD_ADDR=https://10.82.0.5:4646 NOMAD_TLS_SERVER_NAME=server.global.nomad NOMAD_CACERT=/etc/herd/secrets/ca.pem \
    NOMAD_CLIENT_CERT=/etc/herd/secrets/server.pem NOMAD_CLIENT_KEY=/etc/herd/secrets/server.pem \
    NOMAD_TOKEN=$(</etc/herd/secrets/token) \
    command nomad "$@"
}
api() { nomad operator api "$1" </dev/null | jq -r "$2"; }
wait_for 120 "the ACL system" nomad acl bootstrap /etc/herd/secrets/token
wait_for 120 "the Nomad client" has_docker_client
export HERD_SECRETS=$WORK/secrets
mkdir "$HERD_SECRETS"

# declare_only: compiles the cluster with the apps and jobs on standard input.
declare_only() {
  cat "$integration/schedulers/nomad/cluster.herd" - >cluster.herd
  compile
}
tasks() {
  api "/v1/job/$1/allocations" '[.[] | select(.ClientStatus == "running" and .DesiredStatus == "run").ID] | sort | .[]'
}
inside() {
  docker exec "$(docker ps -q --filter "label=com.hashicorp.nomad.alloc_id=$(tasks "$1" | head -n 1)")" "${@:2}"
}
pages() {
  api /v1/service/web-http '.[] | "http://\(.Address):\(.Port)/"' | xargs curl --silent --max-time 20 | paste -sd ,
}
serves() { [[ $(pages) == "$1" ]]; }

for part in strings updates jobs pruning data; do
  # shellcheck source=/dev/null
  source "$integration/schedulers/nomad/$part.sh"
done
log passed
