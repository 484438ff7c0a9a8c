# shellcheck shell=bash disable=SC2016,SC2154 # a part of ../kubernetes_launch.sh; each `$` in quotes is literal
log "an app answers on the node port in herd.lock"
declare_only <<'END'
app web from small {
  instances = 2
  cmd       = "echo $VERSION >/tmp/index.html; echo started $VERSION; exec httpd -f -p $PORT0 -h /tmp"
  ingress   = ["www.example.com"]
  env { VERSION = "one" }
  ports { http = {}, admin = {} }
}
proxy edge { on = ops, route "www.example.com" { to = web.ports.http } }
END
launch 0
assert_output 'k8s/web: add' 'k8s/lab_echo.v1: remove: no longer declared (--prune removes it)'
node_port=$(jq '.node_ports.demo["web/http"]' herd.lock)
answers() { [[ $(on_node curl -s --max-time 5 "http://10.81.0.5:$node_port/") == "$1" ]]; }
wait_for 120 "the node port" answers one
assert_equal "the node ports" "$node_port" "$(kube get services --output 'jsonpath={.items[*].spec.ports[*].nodePort}')"
launch 0 --logs web --tail 1
assert_equal "the number of logs" 2 "$(grep -c 'started one$' <<<"$output")"
launch 0 --logs web --timestamps --since 2020-01-01T00:00:00.000000000Z
assert_equal "the number of lines with a time" 2 "$(grep -c 'Z started one$' <<<"$output")"
launch 0 --logs web --previous 1
assert_output 'previous terminated container'

log "scaling is kept until the declared count changes"
kube scale deployment web --replicas 1 >/dev/null
launch 0 web
assert_output 'k8s/web: keep' 'instances: 1 live, 2 declared'
launch 0 --dry-run --json
assert_equal "the report" '["web","keep","healthy",1] ["lab_echo.v1","remove",null,0] ["k8s",null,null,0]' \
  "$(jq -c '[.resource, .action, .health, (.drift | length)]' <<<"$output" | paste -sd ' ')"
launch 0 --dry-run --instances=set web
assert_output 'k8s/web: update in place' 'deployment/web spec.replicas: 1 -> 2'
edit 'instances = 2' 'instances = 3'
launch 0 web
assert_output 'healthy (3 of 3 running)'

log "the apps of another project are neither changed nor pruned, and --take-over keeps the pods"
before=$(kube get replicasets --output name | wc -l)
kube annotate --overwrite deployments web lab-echo-v1 'herdc/record={"owner": "demo//other"}' >/dev/null
launch 2
assert_output 'belongs to cluster demo, project other'
launch 0 --take-over=demo//other --prune
assert_equal "the number of ReplicaSets" "$before" "$(kube get replicasets --output name | wc -l)"
kube annotate deployment lab-echo-v1 herdc/record- >/dev/null

log "an update replaces the pods, and removes the objects that the app no longer has"
edit '"one"' '"two"'
edit 'instances = 3' 'instances = 1'
edit 'ingress   = ["www.example.com"]' ''
launch 1 --status
assert_output 'out of date'
launch 0 web
assert_output 'k8s/web: replace' 'env.VERSION.value: "one" -> "two"' 'ingress/web: remove'
wait_for 120 "the new version" answers two
assert_equal "the remaining objects" '' "$(kube get ingresses,poddisruptionbudgets --output name)"

log "--no-rollback leaves a failed update to --rollback"
edit 'echo $VERSION >' 'exit 7; echo $VERSION >'
has_failure_reason() {
  ! on_node generated/demo/kubernetes/launch.sh --wait 1 --no-rollback=web web 2>"$WORK/errors" &&
    grep 'exited with status 7' "$WORK/errors"
}
wait_for 300 "the reason of the failure" has_failure_reason
wait_for 30 "the old version" answers two
launch 0 --rollback web
assert_output 'k8s/web: roll back' 'healthy (1 of 1 running)'
edit 'exit 7; ' ''
launch 0 --restart web web
assert_output 'k8s/web: restart'
launch 0 --status web
