# Times a deployment that changes nothing, on the servers of the scenarios. It may take five times as long as a warm
# `ansible all -m ping`, plus the time of the generated scripts when they run directly on all hosts at once.
start_machines
deploy
for host in "${machines[@]}"; do on "$host" apt-get install --yes --no-install-recommends python3 &>"$WORK/apt.log"; done

run_ping() { on workstation env ANSIBLE_CONFIG=generated/e2e/ansible/ansible.cfg ansible all -m ping; }
run_deploy() { on workstation herdc deploy --yes | grep '^No changes\.'; }

run_scripts() {
  everywhere sh -c 'cd /var/lib/herd/tree/e2e && machines/ops/prepare.sh && core/ops-up.sh'
  [[ ${codes[*]} == '0 0 0' ]]
}

# measure NAME: appends the milliseconds that run_NAME takes to a file.
measure() {
  local since=${EPOCHREALTIME/./}
  "run_$1" >"$WORK/$1.log" 2>&1 </dev/null || fail "$1 failed: $(<"$WORK/$1.log")"
  echo $(((${EPOCHREALTIME/./} - since) / 1000)) >>"$WORK/$1.times"
}

# The first run only opens the SSH connections.
median() { tail -n 5 "$WORK/$1.times" | sort -n | sed -n 3p; }

for _ in {0..5}; do
  for name in ping scripts deploy; do measure "$name"; done
done
limit=$((5 * $(median ping) + $(median scripts)))
report "herdc deploy $(median deploy) ms, ping $(median ping) ms, scripts $(median scripts) ms; the target is $limit ms"
(($(median deploy) <= limit)) || fail "the deployment misses its target"
