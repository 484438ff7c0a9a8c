# A virtual machine installs itself, joins a real ClusterD cluster, and runs a task of Marathon without any command. An
# app with a secret waits for the deployment, which loses no task. With the default flags, the machine runs the tasks of
# both containerizers within their memory limits on cgroup v2, also after a reboot and a reinstallation.
# shellcheck source=tests/harness/rigs/mesos.sh
source "$harness/rigs/mesos.sh"
# shellcheck source=tests/harness/rigs/virtual_machines.sh
source "$harness/rigs/virtual_machines.sh"
require_programs HERDC_CLUSTERD HERDC_MARATHON
require_emulator

machines=(ops100) agent=cow21
# shellcheck disable=SC2119 # the arguments are optional
start_mesos_network
new_mesos_server ops100
start_hub_mirror "$source/daemon.json"

{
  cat <<END
cluster e2e { debian_tag = "${base_tags[1]}" }
machines ops { hosts = "ops100", address = "$(address_of ops100)", ssh { user = "admin" } }
network lan { subnet = "$network.0/24", gateway = "$network.1", upstream_dns = ["$network.1"] }
slaves cattle {
  hosts   = "$agent"
  address = "$(address_of "$agent")"
  mac     = "52:54:00:00:00:21"
  masters = mesos-master
  ssh { user = "admin" }
  flags { containerizers = ["docker", "mesos"], executor_registration_timeout = 15min }
  os          = system
  ssh_keys    = ["$(<"$home/.ssh/id_ed25519.pub")"]
  kernel_args = ["console=ttyS0", "quiet", "systemd.default_device_timeout_sec=900"]
  disk "/" { device = "/dev/sda" }
}
# The package's dependencies are in the image, because the machine is emulated.
image system {
  base  = std.host.bookworm
  steps = [
    { apt = ["$(dpkg-deb --field "$HERDC_CLUSTERD" Depends | sed 's/ *([^)]*)//g; s/, /", "/g')"] },
    { copy = "daemon.json", to = "/etc/docker/daemon.json" },
  ]
}
secret token { command = ["echo", "$secret_marker"] }
component app sleeper { image = std.debian.base, args = ["sleep", "infinity"], cpus = 0.1, memory = 64MiB }
app public from sleeper {}
app private from sleeper { secrets = [token] }
image tools { base = std.debian.base, steps = [{ apt = ["busybox"] }] }
volume published { host_path = "/srv/generated" }
service files {
  image  = tools
  on     = ops
  memory = 64MiB
  cpus   = 1
  args   = ["busybox", "httpd", "-f", "-p", "8000", "-h", "/data"]
  init   = true
  ports { http = { listen = 8000, allow_from = "10.77.0.0/24" } }
  mounts { "/data" = { volume = published, read_only = true } }
}
dhcp kea { on = ops }
pxe boot { on = ops, source = files, allow HERD4177 because "the test copies the files" }
END
  sed -n '/^volume zookeeper-data /,/^slaves /p' "$root/examples/factual/cluster.herd" | sed '$d'
} >"$source/cluster.herd"
change cluster.herd 'std.marathon.server {' 'std.marathon.server { launch_timeout = 15min,'
slow=(--wait 900 --build-network host --ssh-option ConnectTimeout=60 --ssh-option ServerAliveInterval=60)
log "the core host, and two apps that wait for an agent"
refused "0 of 1 running" herdc deploy --yes --limit ops100 "${slow[@]}" --launch-option marathon=--wait=20
tar -C "$tree" -c . | on ops100 tar -C /srv/generated -x

on ops100 apt-get install --yes --no-install-recommends curl >/dev/null
active_agent() { # FILTER
  on ops100 curl --silent "http://$(address_of ops100):5050/master/slaves" | jq -er ".slaves[] | select(.active) | $1"
}

# Prints the ID and the state of each task that an app has ever had.
tasks_of() { # APP
  on ops100 curl --silent "http://$(address_of ops100):5050/master/tasks" |
    jq -r --arg app "$1" '.tasks[] | select(.name | startswith($app)) | "\(.id) \(.state)"'
}
runs_task() { tasks_of "$1" | grep TASK_RUNNING; } # APP

# Asserts that exactly one container has the secret. The other app has no such file, and may be listed first.
assert_secret() {
  # shellcheck disable=SC2016 # expanded by the shell on the host
  local read_secrets='for id in $(docker ps --quiet); do docker exec $id cat /run/secrets/token || true; done'
  wait_for 900 "the app with a secret" runs_task private
  assert_equal "the secret in its task" "$secret_marker" "$(over_ssh "$agent" "$read_secrets")"
}

# Asserts that the agent has gained the attribute without registering as another agent, which would lose its tasks.
assert_deployed() {
  assert_equal "the agent and its attribute" "$agent_id true" "$(active_agent '"\(.id) \(.attributes.herd_deployed)"')"
}

log "the installation"
blank_disks "$agent" 8G
switch_on "$agent" bios disk
await_console "$agent" 'first boot has finished'
wait_for 600 "the agent to register" active_agent .id
agent_id=$(active_agent .id)
assert_equal "the attributes before a deployment" '{}' "$(active_agent .attributes)"
wait_for 1200 "the app without a secret" runs_task public
first_tasks=$(tasks_of public)
assert_empty "the tasks of the app with a secret" tasks_of private

log "the deployment"
deploy --accept-new-host "$agent=$(grep -aom 1 'SHA256:.\{43\}' "$WORK/$agent.log")" "${slow[@]}"
assert_deployed
assert_secret
assert_equal "the tasks of the first app" "$first_tasks" "$(tasks_of public)"
assert_equal "the number of tasks of the second app" 1 "$(tasks_of private | wc -l)"
assert_equal "the version of cgroups" cgroup2fs "$(over_ssh "$agent" 'stat --file-system --format %T /sys/fs/cgroup')"
add_task_image "$agent"
assert_tasks "$agent"

log "a reboot"
downtime=(--allow-downtime 'public,private')
expect 0 workstation herdc reboot --limit "$agent" --yes --wait 900 "${downtime[@]}"
wait_for 600 "the agent to register" on workstation herdc status
assert_deployed
assert_tasks "$agent"

log "a reinstallation"
expect 0 workstation herdc reinstall "$agent" --yes "${slow[@]}" "${downtime[@]}"
assert_secret
add_task_image "$agent"
assert_tasks "$agent"
