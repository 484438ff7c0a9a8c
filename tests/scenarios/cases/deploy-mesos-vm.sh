# A virtual machine installs itself, and joins a real ClusterD cluster without a deployment. With the default flags, it
# runs the tasks of both containerizers within their memory limits on cgroup v2, also after a reboot and a
# reinstallation.
# shellcheck source=tests/harness/rigs/mesos.sh
source "$harness/rigs/mesos.sh"
# shellcheck source=tests/harness/rigs/virtual_machines.sh
source "$harness/rigs/virtual_machines.sh"
require_programs HERDC_CLUSTERD
require_emulator

machines=(ops100) agent=cow21
# shellcheck disable=SC2119 # the arguments are optional
start_mesos_network
new_mesos_server ops100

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
  flags { containerizers = ["docker", "mesos"] }
  os          = system
  ssh_keys    = ["$(<"$home/.ssh/id_ed25519.pub")"]
  kernel_args = ["console=ttyS0", "quiet", "systemd.default_device_timeout_sec=900"]
  disk "/" { device = "/dev/sda" }
}
# The package's dependencies are in the image, because the machine is emulated.
image system { base = std.host.bookworm, \
  steps = [{ apt = ["$(dpkg-deb --field "$HERDC_CLUSTERD" Depends | sed 's/ *([^)]*)//g; s/, /", "/g')"] }] }
image tools { base = std.debian.base, steps = [{ apt = ["busybox"] }] }
volume published { host_path = "/srv/generated" }
service files {
  image  = tools
  on     = ops
  memory = 64MiB
  cpus   = 1
  args   = ["busybox", "httpd", "-f", "-p", "8080", "-h", "/data"]
  init   = true
  ports { http = 8080 }
  mounts { "/data" = { volume = published, read_only = true } }
}
dhcp kea { on = ops }
pxe boot { on = ops, source = files, allow HERD4177 because "the test copies the files" }
END
  sed -n '/^volume zookeeper-data /,/^service marathon/p' "$root/examples/factual/cluster.herd" | sed '$d'
} >"$source/cluster.herd"
slow=(--wait 900 --build-network host --ssh-option ConnectTimeout=60 --ssh-option ServerAliveInterval=60)
deploy --limit ops100 "${slow[@]}"
tar -C "$tree" -c . | on ops100 tar -C /srv/generated -x

on ops100 apt-get install --yes --no-install-recommends curl >/dev/null
active_agent() { # FILTER
  on ops100 curl --silent "http://$(address_of ops100):5050/master/slaves" | jq -er ".slaves[] | select(.active) | $1"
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
deploy --accept-new-host "$agent=$(grep -aom 1 'SHA256:.\{43\}' "$WORK/$agent.log")" "${slow[@]}"
assert_deployed
assert_equal "the version of cgroups" cgroup2fs "$(over_ssh "$agent" 'stat --file-system --format %T /sys/fs/cgroup')"
add_task_image "$agent"
assert_tasks

expect 0 workstation herdc reboot --limit "$agent" --yes --wait 900
wait_for 600 "the agent to register" on workstation herdc status
assert_deployed
assert_tasks

expect 0 workstation herdc reinstall "$agent" --yes "${slow[@]}"
add_task_image "$agent"
assert_tasks
