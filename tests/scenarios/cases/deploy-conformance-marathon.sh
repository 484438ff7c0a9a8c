# The conformance suite on the real ClusterD, Marathon and Chronos, with one core host and two agents.
# shellcheck source=tests/harness/rigs/mesos.sh
source "$harness/rigs/mesos.sh"
# shellcheck source=tests/scenarios/conformance/suite.sh
source "$scenarios/conformance/suite.sh"
require_programs HERDC_CLUSTERD HERDC_MARATHON HERDC_CHRONOS

machines=(ops100) agents=(cow201 cow202) batch_app=batch
private=registry.example.com:5000
start_mesos_network "${private%:*}=$network.1"
for host in ops100 "${agents[@]}"; do new_mesos_server "$host"; done
trust_registry "$private" workstation ops100 "${agents[@]}"
echo "{ version: 0.1, storage: { filesystem: { rootdirectory: $WORK/registry } },
  http: { addr: '$network.1:5000', tls: { certificate: $WORK/ca.crt, key: $WORK/key.pem } } }" >"$WORK/registry.yml"
start registry nsenter --net="$switch" docker-registry serve "$WORK/registry.yml"
start_hub_mirror "$WORK/daemon.json"
for host in "${agents[@]}"; do
  on "$host" install -D -m 0644 /dev/stdin /etc/docker/daemon.json <"$WORK/daemon.json"
done

{
  cat <<END
cluster e2e { domain = "example.com", registry = "$private", debian_tag = "${base_tags[1]}" }
machines ops { hosts = "ops100", address = "$(address_of ops100)", ssh { user = "admin" } }
slaves cattle {
  hosts   = "cow[201..202]"
  address = "$network.\\(host.number)"
  masters = mesos-master
  ssh { user = "admin" }
  flags { work_dir = "/disk/ssd/mesos", executor_registration_timeout = 5min }
}
app batch from std.chronos.app { instances = 1, cpus = 0.25, memory = 512MiB, network = "host", \
  zookeeper = zookeeper, masters = mesos-master, allow HERD4110 because "a test", \
  allow HERD4158 because "a test" }
END
  sed -n '/^volume zookeeper-data /,/^slaves /p' "$root/examples/factual/cluster.herd" | sed '$d'
} >"$source/cluster.herd"
test_guarantees --build-network host
