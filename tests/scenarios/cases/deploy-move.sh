# The app and the job of examples/nomad move to Kubernetes and back under load, with only `on` changed. Then a move to a
# node that the proxies cannot reach leaves the app on Nomad.
# shellcheck source=tests/harness/rigs/nomad.sh
source "$harness/rigs/nomad.sh"
# shellcheck source=tests/harness/rigs/kubernetes.sh
source "$harness/rigs/kubernetes.sh"

kubernetes=$("$harness/conda.sh" kube-apiserver)
etcd=$("$harness/conda.sh" etcd)
isolate_with_kubernetes "$kubernetes" "$etcd"
start_nomad_machines worker130

node=$network.150
start_kubernetes_node "$node"
on_node kubectl label node kube1 disk=ssd # for the `placement` of the app
echo "kubernetes k8s { context = \"test\", namespace = \"shop\", nodes = [\"$node\"] }" >>"$source/cluster.herd"

tasks() { on worker130 docker ps --quiet --filter name=web | wc -l; }
pods() { on_node kubectl get pods --namespace shop --selector app.kubernetes.io/name=web --output name | wc -l; }
runs_on() { [[ "$(tasks) $(pods)" == "$1 $2" ]]; } # TASKS PODS
steps() {
  grep -oE '^(Launch|Deploy|Remove the former) .*' <<<"$output" | sed -E 's/^(Deploy edge).*/\1/; s/ .* \(/ (/' | uniq |
    paste -s -d ,
}

deploy
commit "On Nomad"
for host in "${machines[@]}"; do wait_for 60 "the page on $host" greeting "$host"; done
proxies=$(instances edge)
mkdir "$WORK/monitor"
start client nsenter --net="$switch" \
  "$harness/python/clients.py" browse "$requests" "$(address_of ops110)" www.example.com
load=$started
wait_for 30 "a response" grep -q Hello "$requests"
log "the app runs on Nomad"

change cluster.herd 'on        = nomad' 'on        = k8s'
change cluster.herd 'on       = nomad' 'on       = k8s'
expect 0 workstation herdc plan
assert_matches '^move +app web from nomad to k8s'
deploy
assert_equal "the order of the steps" "Launch (k8s),Deploy edge,Remove (nomad)" "$(steps)"
wait_for 60 "the app to run only on Kubernetes" runs_on 0 2
commit "On Kubernetes"
deploy
assert_matches '^No changes\.'
expect 0 workstation herdc run report
assert_output "report of "
assert_equal "the page" "Hello from Nomad" "$(greeting ops110)"
assert_no_failed_request
log "the app has moved to Kubernetes"

change cluster.herd 'on        = k8s' 'on        = [nomad, k8s]'
deploy
expect 0 workstation herdc status
assert_matches '^ops100 +nomad/web +2 of 2 running'
assert_matches '^k8s +k8s/web +2 of 2 running'
expect 0 workstation herdc logs web
change cluster.herd '[nomad, k8s]' nomad
deploy
wait_for 60 "the app to run only on Nomad" runs_on 2 0
log "the app has moved back"

change cluster.herd 'on        = nomad' 'on        = k8s'
change cluster.herd "$node" "$network.151"
# The short limit ends the wait for the proxies, which never get a new server. The pods keep their usual limit.
refused "keeps its servers, because no new one accepts connections: $network.151:" \
  herdc deploy --yes --wait 15 --launch-option kubernetes=--wait=600
runs_on 2 2 || fail "the app does not run on both schedulers"
change cluster.herd "$network.151" "$node"
deploy
wait_for 60 "the app to run only on Kubernetes" runs_on 0 2

kill "$load"
assert_equal "the containers of the proxies" "$proxies" "$(instances edge)"
assert_no_failed_request
report "$(wc -l <"$requests") requests during three moves between Nomad and Kubernetes," \
  "one of which was interrupted; none failed"
