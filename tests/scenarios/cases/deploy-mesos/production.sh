# examples/factual gets racks, encryption and logins by the edits of docs/how-to/production.md, and then new passwords.
# Meanwhile, clients read through the proxies. The app must answer every request, and the database must keep its task.

# keep_reading NAME PATH TEXT: requests PATH from each proxy in turn. Prints NAME, and whether the response has TEXT.
keep_reading() {
  local host response
  while :; do
    for host in "${machines[@]}"; do
      response=$(route "$host" "$1" "$2" --header @<(authorization) --write-out ' %{http_code}') || true
      if [[ $response == *"$3"* ]]; then echo "$1 passed"; else echo "$1 failed $(date +%T) $host ${response##* }"; fi
      sleep 0.5
    done
  done
}

database_task() { tasks | grep /postgres; }

# measure LABEL playbook|herdc: deploys the example, and reports the failed requests.
measure() {
  local before since=$SECONDS
  before=$(database_task)
  log "$1"
  : >"$WORK/requests"
  deploy_example "$2"
  grep failed "$WORK/requests" >>"$WORK/failed-requests.log" || true
  assert_pages
  assert_equal "the task of the database" "$before" "$(database_task)"
  report "$1 ($2, $((SECONDS - since)) s), failed requests: $(awk '
    { all[$1]++; failed[$1] += $2 == "failed" }
    END { for (name in all) printf "%s %d of %d; ", name, failed[name], all[name] }' "$WORK/requests")"
  assert_empty "the failed requests of the app" awk '/^web failed/' "$WORK/requests"
  expect 0 workstation herdc status
}

follow_guide() { "$harness/python/follow_guide.py" "$root/docs/how-to/production.md" "$1" "$example"; } # STEP

start_with factual
assert_cluster
assert_tasks cow201

clients=()
while read -r name path text; do
  keep_reading "$name" "$path" "$text" >>"$WORK/requests" &
  clients+=($!)
done <<'END'
web      /row                  kept
mesos    /master/state-summary slaves
marathon /v2/apps              postgis
END

agents_before=$(console mesos /master/slaves | jq -c '[.slaves[].id] | sort')
follow_guide 1
measure racks playbook
assert_equal "the racks" "a b c" \
  "$(console mesos /master/slaves | jq -r '[.slaves[].attributes.rack] | sort | join(" ")')"

follow_guide 2
measure encryption playbook

follow_guide 3
set_logins
measure "known logins" playbook

follow_guide 4
measure "used logins" playbook

follow_guide 5
measure "required logins" playbook
assert_logins

edit_example '"required"' '"known"'
measure "new passwords, step 1" herdc
set_logins
edit_example '= "known"' '= "used"'
measure "new passwords, step 2" herdc
edit_example '= "used"' '= "required"'
measure "new passwords, step 3" herdc

kill "${clients[@]}"
assert_equal "the agents" "$agents_before" "$(console mesos /master/slaves | jq -c '[.slaves[].id] | sort')"
assert_logins
assert_cluster
