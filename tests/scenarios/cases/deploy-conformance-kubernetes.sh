# The conformance suite on a real Kubernetes node. The manifests are checked for what needs a second node.
# shellcheck source=tests/integration/kubernetes/lib.sh
source "$here/kubernetes/lib.sh"
# shellcheck source=tests/scenarios/conformance/suite.sh
source "$scenarios/conformance/suite.sh"

kubernetes=$("$root/tests/conda.sh" kube-apiserver)
etcd=$("$root/tests/conda.sh" etcd)
isolate_with_kubernetes "$kubernetes" "$etcd"
machines=(ops100) agents=(kube1)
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
