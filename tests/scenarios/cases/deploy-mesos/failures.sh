# examples/production keeps its routes, data and jobs after each leader is killed, after all hosts restart, and after a
# rack is lost. An agent can be drained, all logins can change at once, and no secret leaks.

# Each prints the leader's host.
leader_of_zookeeper() { for host in "${machines[@]}"; do on "$host" docker exec zookeeper bash -c \
  'exec 3<>/dev/tcp/127.0.0.1/2181 && echo srvr >&3 && cat <&3' | sed -n "s/^Mode: leader/$host/p"; done; }
leader_of_mesos-master() { console mesos /master/state-summary | jq -r .hostname; }
leader_of_marathon() { console marathon /v2/leader | jq -r '.leader | split(":")[0]'; }
leader_of_chronos() { console chronos /v1/scheduler/leader | jq -r '.leader | split(":")[0]'; }
has_other_leader() { [[ $("leader_of_$1") =~ ^(ops|cow)[0-9]+$ && ${BASH_REMATCH[0]} != "$2" ]]; }

# kill_leader NAME: kills the processes of the leader's container, which Docker or Marathon then replaces.
kill_leader() {
  local host container=$1
  host=$("leader_of_$1")
  log "kill the leader of $1, on $host"
  if [[ $1 == chronos ]]; then
    container=$(tasks | awk -v host="$host" '$1 == host && $3 ~ /chronos/ { print $2 }')
  fi
  on "$host" kill -KILL "$(on "$host" docker inspect --format '{{.State.Pid}}' "$container")"
  wait_for 300 "another leader of $1" has_other_leader "$1" "$host"
  wait_for 300 "the cluster to recover" is_settled
}

start_with production
assert_logins
assert_cluster

for name in zookeeper mesos-master marathon chronos; do
  kill_leader "$name"
  assert_cluster
done

log "all hosts restart"
for host in "${machines[@]}" "${agents[@]}"; do power_off "$host"; done
for host in "${machines[@]}" "${agents[@]}"; do boot_server "$host" && go_online "$host"; done
use_cluster_dns
since=$SECONDS
wait_for 900 "the cluster to recover" is_settled
report "the cluster recovered $((SECONDS - since)) s after a restart of all hosts"
assert_cluster
assert_logins

# racks_of APP: prints the rack of each running task.
racks_of() {
  console mesos /master/state | jq -r --arg app "$1" '. as $state
    | [.frameworks[].tasks[] | select(.name == $app and .state == "TASK_RUNNING") | .slave_id as $id
      | $state.slaves[] | select(.id == $id).attributes.rack] | sort | join(" ")'
}
runs_in() { [[ $(racks_of "$1") == "$2" ]]; } # APP RACKS

log "a rack is lost"
edit_example 'instances = 3' 'instances = 2' # of Chronos, which must fit on the other agents during the drain below
cat >>"$example" <<'END'
app three {
  image     = std.debian.image
  args      = ["sleep", "infinity"]
  instances = 3
  cpus      = 0.1
  memory    = 64MiB
  placement { spread = ["rack"] }
}
END
deploy_example herdc
assert_equal "the racks of three tasks" "a b c" "$(racks_of three)"
spare=$(comm -23 <(tasks | awk '/ruby/ { print $1 }') <(tasks | awk '/\/postgres/ { print $1 }') | head -n 1)
other_racks=$(console mesos /master/slaves |
  jq -r --arg spare "$spare" '[.slaves[] | select(.hostname != $spare).attributes.rack] | sort | join(" ")')
power_off "$spare"
wait_for 600 "a task of web to move to the third rack" runs_in web "$other_racks"
sleep 30 # in which Marathon could have replaced the other app's task too
assert_equal "the racks of three tasks, without one rack" "$other_racks" "$(racks_of three)"
boot_server "$spare" && go_online "$spare"
use_cluster_dns
wait_for 600 "the cluster to recover" is_settled
assert_equal "the racks of three tasks, after the rack has returned" "a b c" "$(racks_of three)"

log "an agent is drained"
edit_example 'instances = 3' 'instances = 0' # of the app `three`, which needs all racks, and uses the job's image
deploy_example herdc
expect 0 workstation herdc drain "$spare"
assert_empty "the tasks of the drained agent" on "$spare" docker ps --quiet
expect 0 workstation herdc undrain "$spare"
wait_for 600 "the cluster to recover" is_settled

log "a registry login, and new values for all logins in one deployment"
stop "$registry_pid"
start private-registry nsenter --net="$switch" docker-registry serve "$registry_config"
edit_example 'cluster factual-mesosphere {' "cluster factual-mesosphere {
  login \"$private\" { username = \"ci\", password = registry-password }"
echo 'secret registry-password {}' >>"$example"
edit_example 'std.chronos.app {' 'std.chronos.app { settings { cassandra_password = registry-password },'
api_login+=-new
set_logins
echo "$secret_marker-registry" | store_secret registry-password
while :; do
  ps -eww -o args
  sleep 0.5
done | awk '!seen[$0]++ { print; fflush() }' >"$WORK/processes" &
deploy_example herdc
for host in "${agents[@]}"; do # the job's next run must pull its image
  on "$host" sh -c 'docker container prune --force &&
    docker image ls --quiet "*/*debian" | xargs -r docker image rm --force' >/dev/null
done
assert_cluster
assert_logins
expect 0 workstation herdc status

assert_no_secret "the process list" chronos.jar <"$WORK/processes"
for host in "${machines[@]}"; do
  for name in marathon mesos-master edge zookeeper; do on "$host" docker logs "$name" 2>&1; done
  on "$host" journalctl
done | assert_no_secret "the logs of the core hosts" mesosphere.marathon
for host in "${agents[@]}"; do
  on "$host" sh -c 'journalctl; find /disk/ssd -path "*/runs/*" -name "std*" -type f -exec cat {} +'
done | assert_no_secret "the logs of the agents" org.apache.mesos.chronos
for address in "${machines[@]/%/:5050}" "${agents[@]/%/:5051}"; do # these ports are open only to the cluster's hosts
  authorization |
    on cow201 curl --silent --location-trusted --header @- "http://$address/{flags,state,tasks,containers}" |
    assert_no_secret "the endpoints of $address" work_dir
done
for path in /v2/info /v2/apps; do console marathon "$path"; done | assert_no_secret "Marathon's API" mesos_leader_ui_url

log "Marathon's password is removed"
leader=$(leader_of_marathon)
edit_example $'  api_login = api-login\n  allow HERD4110 because "the post' '  allow HERD4110 because "the post'
deploy_example herdc
assert_equal "the Marathon that was updated last" "$leader" \
  "$(awk '/marathon: replace \(/ { host = $1 } END { print host }' <<<"$output")"
route ops100 marathon /v2/apps >/dev/null || fail "Marathon still requires a login"
assert_pages
