# The conformance suite on a real Kubernetes node. The manifests are checked for what needs a second node.
# shellcheck source=tests/harness/rigs/kubernetes.sh
source "$harness/rigs/kubernetes.sh"
# shellcheck source=tests/scenarios/conformance/suite.sh
source "$scenarios/conformance/suite.sh"

kubernetes=$("$harness/conda.sh" kube-apiserver)
etcd=$("$harness/conda.sh" etcd)
coredns=$("$harness/conda.sh" coredns)
isolate_with_kubernetes "$kubernetes" "$etcd"
cp "$coredns/coredns" "$WORK/bin"
machines=(ops100) agents=(kube1) name_of_client=client.shop.svc
start_machines
start_kubernetes_node "$network.150"
for disk in first second; do
  mkdir "$WORK/$disk"
  on_node kubectl create --filename - >/dev/null <<END
{"apiVersion": "v1", "kind": "PersistentVolume", "metadata": {"name": "$disk"}, "spec": {"storageClassName": "manual",
 "capacity": {"storage": "1Gi"}, "accessModes": ["ReadWriteOnce"], "hostPath": {"path": "$WORK/$disk"}}}
END
done
cat >"$source/cluster.herd" <<END
cluster e2e { domain = "example.com" }
machines ops { hosts = "ops100", address = "$(address_of ops100)", ssh { user = "admin" } }
kubernetes batch { context = "test", namespace = "shop", nodes = ["$network.150"], storage_class = "manual" }
END
# shellcheck disable=SC2119 # the arguments are optional
test_guarantees

kube() { on_node kubectl --namespace shop "$@"; }
assert_equal "the controllers that never replace an unreachable pod" "lone store" \
  "$(kube get statefulsets --output 'jsonpath={.items[*].metadata.name}')"
assert_equal "the spread of web" kubernetes.io/hostname "$(kube get deployment web \
  --output \
  'jsonpath={..podAntiAffinity.preferredDuringSchedulingIgnoredDuringExecution[0].podAffinityTerm.topologyKey}')"

log "an earlier ConfigMap stays for as long as a revision mounts it"
config_maps() {
  kube get configmaps --selector app.kubernetes.io/name=web --output json | jq -r '.items[].metadata.name'
}
revisions() { kube get replicasets --selector app.kubernetes.io/name=web --output json; }
mounted_maps() { revisions | jq -r '[.. | .configMap?.name? | values] | unique[]'; }
assert_equal "the ConfigMaps of web" "$(mounted_maps)" "$(config_maps)"
(($(config_maps | wc -l) > 1)) || fail "no earlier ConfigMap is left"
# shellcheck disable=SC2046 # one word for each revision
kube delete replicasets $(revisions | jq -r '.items[] | select(.spec.replicas == 0).metadata.name') >/dev/null
expect 0 workstation herdc restart web
assert_equal "the number of ConfigMaps of web" 1 "$(config_maps | wc -l)"
