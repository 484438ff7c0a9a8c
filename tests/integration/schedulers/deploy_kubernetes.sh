#!/usr/bin/env bash
# Tests `herdc deploy`, `status`, `logs` and `run` with a real Kubernetes node, for a project that has no machines.
set -euo pipefail
# shellcheck source=tests/harness/sandbox.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../harness/sandbox.sh"
# shellcheck source=tests/harness/rigs/kubernetes.sh
source "$harness/rigs/kubernetes.sh"

require_herdc
require ansible-playbook
isolate_with_kubernetes "$@"
start_kubernetes node 10.81.0.5/24
mount -t tmpfs tmpfs /dev/shm # to see whether secrets are left there

mkdir "$WORK/project"
cd "$WORK/project"
cp "$integration/schedulers/deploy_kubernetes.herd" cluster.herd
cp "$root/examples/factual/herd.lock" .
digest=$(jq -r '.bases | to_entries[] | select(.key | test("trixie")).value' herd.lock)
import_busybox "docker.io/library/debian@$digest"
export HOME=$WORK

herdc() { # STATUS WORD...
  local status=0
  on_node "$HERDC" "${@:2}" >"$WORK/out" 2>&1 </dev/null || status=$?
  [[ $status == "$1" ]] || fail "herdc ${*:2}: exit status $status, expected $1: $(<"$WORK/out")"
}
shows() { grep -qE -e "$1" "$WORK/out" || fail "the output lacks $1: $(<"$WORK/out")"; }
runs() { # OBJECTS
  local found
  found=$(on_node kubectl get deployments,cronjobs --all-namespaces --output json |
    jq -r '[.items[].metadata | "\(.namespace)/\(.name)"] | join(" ")')
  [[ $found == "$1" ]] || fail "Kubernetes has \"$found\", expected \"$1\": $(<"$WORK/out")"
}
logs_token() { on_node "$HERDC" logs web | grep -qF "$(printf %s "$1" | base64)"; }
token=$'{{ first }} $(id) "x"\n'

log "a missing secret, an unreachable cluster and a dry run change nothing"
herdc 1 deploy --yes
shows 'TOKEN is not set'
TOKEN=$token KUBECONFIG=/dev/null herdc 1 deploy --yes
shows 'No host was changed'
TOKEN=$token herdc 0 deploy --dry-run
shows 'blue/web: add'
runs ''

log "the first deployment launches everything, and the second changes nothing"
TOKEN=$token herdc 0 deploy --yes --verbose
! grep -qF 'first }}' "$WORK/out" || fail "the secret was printed"
[[ -z $(ls -A /dev/shm) ]] || fail "the secrets were not deleted"
runs 'blue/web green/report'
TOKEN=$token herdc 0 deploy --yes
shows '^No changes'

log "status, logs and run need no secret"
herdc 0 status
shows '^blue +blue/web +1 of 1 running +- +blue .* none'
shows '^green +green/report +manual '
wait_for 120 "the log line" logs_token "$token"
herdc 0 run report
shows '^all is well'

log "neither do exec and restart"
herdc 7 exec web -- sh -c 'exit 7'
[[ $(echo input | on_node "$HERDC" exec web -- cat) == input ]] || fail "the standard streams are not connected"
herdc 0 run report -- again
shows '^all is well again'
herdc 0 exec web -- hostname
pod=$(<"$WORK/out")
herdc 0 restart web
runs_in_other_pod() {
  [[ $(on_node "$HERDC" exec web -- hostname) == web-* && $(on_node "$HERDC" exec web -- hostname) != "$pod" ]]
}
wait_for 60 "a new pod" runs_in_other_pod
wait_for 120 "the secret in the new pod" logs_token "$token"

log "a new secret replaces the pods"
export TOKEN=second
herdc 0 deploy --yes --only web
wait_for 120 "the new secret" logs_token second

log "status shows a change of the source, and a rollback undoes its deployment"
memory() { on_node kubectl get deployment web --namespace blue --output jsonpath='{..limits.memory}'; }
git init --quiet && git add --all && git -c user.name=test -c user.email=test@example.com commit --quiet --message=Start
sed -i 's/32MiB/48MiB/' cluster.herd
herdc 1 status
shows 'limits.memory: "32Mi" -> "48Mi"'
herdc 0 deploy --yes
[[ $(memory) == 48Mi ]] || fail "the deployment has left the memory at $(memory)"
herdc 2 rollback --yes
shows 'only .machines. keep a history'
herdc 0 rollback --yes --to HEAD
[[ $(memory) == 32Mi ]] || fail "the rollback has left the memory at $(memory): $(<"$WORK/out")"
sed -i 's/48MiB/32MiB/' cluster.herd
herdc 0 status

log "only a complete deployment stops an app that has moved"
sed -i 's/= blue$/= green/' cluster.herd
herdc 0 deploy --yes --limit blue
shows 'blue/web on blue has moved to green; it keeps running'
runs 'blue/web green/report'
herdc 1 status
shows '^green +green/web +absent '
herdc 0 deploy --yes
runs 'green/web green/report'

log "an undeclared job is removed only with --prune"
sed -i '/^job report/,/^}/d' cluster.herd
herdc 0 deploy --yes
shows 'green/report on green is no longer declared'
herdc 0 deploy --yes --prune
runs green/web

log "the playbook launches from the control node, and hides a secret that a failed health check has printed"
play() { # SECRET
  herdc 0 build
  on_node ansible-playbook -v -i generated/shop/ansible/inventory.yml generated/shop/ansible/site.yml \
    -e "{herd_secrets: {token: $1}, herd_launch_options: {kubernetes: [--wait=30]}}" >"$WORK/out" 2>&1 </dev/null
}
play third || fail "$(<"$WORK/out")"
wait_for 120 "the playbook's secret" logs_token third
# shellcheck disable=SC2016 # the pod's shell expands it
health='health { command = "echo leaked $(cat /run/secrets/token); exit 1", interval = 2s, timeout = 1s }'
sed -i "s|^  secrets  *= .*|&\n  $health|" cluster.herd
! play fourth || fail "a pod that fails was accepted"
shows 'leaked \*{8}'
! grep -qF fourth "$WORK/out" || fail "the secret was printed: $(<"$WORK/out")"
log passed
