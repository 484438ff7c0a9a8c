# A deployment waits for the lock while a step of an earlier one is still running on the first host.
lock=/run/herd/e2e.deployment

is_waiting() { on ops100 pgrep --full '^flock --wait' >/dev/null; }
is_idle() { ! on ops100 pgrep --full 'deploy\.sh' >/dev/null; }

deploy_during_step() {
  on ops100 touch /run/step
  start step on ops100 flock "$lock.busy" sh -c 'echo >/run/step; while [ -e /run/step ]; do sleep 0.1; done'
  wait_for 60 "the step" on ops100 test -s /run/step
  start_deployment
  wait_for 180 "the deployment to wait" is_waiting
}

# leave_lock TOKEN: writes the lock of a process on the workstation that no longer runs. No process ID is that high.
leave_lock() { echo "$1 {\"machine\":\"workstation\",\"pid\":\"4194305\"}" | on ops100 tee "$lock" >/dev/null; }

log "Ctrl-C during the wait leaves no lock"
deploy_during_step
send INT
if wait "$deployment"; then fail "the interrupted deployment succeeded"; fi
on ops100 rm /run/step
wait_for 60 "the host's side of the deployment to end" is_idle
expect 1 ops100 test -e "$lock"

log "the lock passes from one dead deployment to another during the wait"
leave_lock first
deploy_during_step
leave_lock second
on ops100 rm /run/step
wait "$deployment" || fail "the deployment failed: $(<"$WORK/deployment.log")"
