# shellcheck shell=bash disable=SC2154  # $step and $WORK come from machine.sh
# Steps of machine.sh that test `provision.sh --json`.

# reported STATUS VARIANT FILTER OPTION…: asserts that the standard output is one report for which the jq FILTER holds.
reported() {
  local code=0 scripts=("$WORK/$2"/generated/farm/slaves/*/provision.sh) delay=--monitor
  if [[ $2 == nomad ]]; then delay=--wait; fi
  "${scripts[0]}" --json "$delay" 0 "${@:4}" >/tmp/report 2>/tmp/out || code=$?
  [[ $code == "$1" ]] || fail "$step: $*: exit status $code: $(cat /tmp/out)"
  jq --exit-status --slurp "length == 1 and (.[0] | .kind == \"agent\" and ($3))" /tmp/report >/dev/null ||
    fail "$step: $*: $(cat /tmp/report)"
}

in_sync='del(.kind, .resource) == {action: "keep", health: "running"}'

reports() {
  new_machine
  reported 0 first '.resource == "cattle" and .health == "down"' --status
  reported 0 first '.action == "provision" and .changes[-1] == "restart: mesos-slave"' --dry-run
  reported 0 first '.action == "provision" and .health == "running"'
  reported 0 first "$in_sync" --dry-run
  reported 0 first "$in_sync" --status
  reported 0 fewer '.health == "running" and .changes[0] == "remove: --gc_delay"' --status
  reported 3 other '.notes == [.waiting] and (.waiting | startswith("drain this agent"))'

  mkdir /tmp/secrets
  echo one >/tmp/secrets/token
  reported 0 secret '.action == "provision"' --status
  HERD_SECRETS=/tmp/secrets reported 0 secret '.action == "provision" and .restarts == null'
  echo two >/tmp/secrets/token
  HERD_SECRETS=/tmp/secrets reported 0 secret '.restarts == ["shop"]' --dry-run --app shop
  reported 0 first '.action == "keep"'
  reported 0 first '.action == "keep" and (.removals | length) == 2' --dry-run
  reported 0 first '(.changes | length) == 2 and .removals == null' --prune
  reported 0 first "$in_sync" --dry-run

  echo IP=10.0.0.9 >>/etc/default/mesos-slave
  reported 0 first '.action == "keep" and (.notes | length) == 1 and .waiting == null' --dry-run
}

# Nomad clients share the code that writes the report. The real client runs in the scenario deploy-nomad.
nomad_reports() {
  new_machine
  reported 0 nomad '.resource == "workers" and .health == "down"' --status
  mkdir -p /tmp/secrets /etc/herd/secrets /var/lib/herd/agent/config
  touch /tmp/secrets/nomad-{ca,client-tls} /etc/herd/secrets/registry-login
  jq '.plugin.docker.config.allow_privileged = true' "$WORK/nomad/generated/farm/slaves/workers/client.json" \
    >/var/lib/herd/agent/config/client.json
  export HERD_SECRETS=/tmp/secrets
  reported 0 nomad '.changes[-1] == "restart: nomad" and (.removals | length) == 1' --dry-run
  reported 0 nomad '.removals == null and any(.changes[]; startswith("remove: the permissions"))' --dry-run --prune
  provision 0 first
  reported 3 nomad '.action == "keep" and (.waiting | endswith("mesos-slave"))'
}
