# shellcheck shell=bash
# What a session knows about this host. It reads the facts once, and the scripts that run in its forks inherit them:
#
#   read_facts                   before the forks of a probe, which then call Docker for none of these facts
#   refresh_facts --for-update   before the fork of an update
#   refresh_facts                before any other fork; never between read_facts and the forks of its probe
#
# A fork hands nothing back. Another fork, a timer, Docker or a user may change a container, a tag or a volume at any
# time, so only a probe trusts those facts. A script that changes something lists the containers once under the lock of
# its service, and keeps its own tables up to date from there. These facts last for the whole session:
#
#   - the definition of each container and image, which cannot change for its ID
#   - the addresses of this host, the blocks of the cluster, and the name of its bridge
#   - Docker's data directory, until dockerd restarts
#   - that the loaded firewall is the recorded one, for a limited time; see snapshot_firewall
import common/cluster_hosts common/this_host docker/client docker/images docker/networks docker/volumes
import host/firewall host/inventory host/ownership

# Reads all facts again. The generated directory must have hosts.conf. Never fails: after an error, the forks repeat the
# query and report that error.
read_facts() {
  read_container_facts
  read_lasting_facts
  snapshot_firewall
}

# Reads only the containers, and the images, volumes and networks of those that belong to this deployment.
read_container_facts() {
  forget_changing_facts
  if read_inventory; then
    inspect_deployment
  fi
}

# Starts no process for a fact that is already known.
read_lasting_facts() {
  read_own_addresses || true
  find_cluster_blocks
  if owns; then
    read_own_history
    bridge_of "$first_name"
  fi
}

# refresh_facts [--for-update]: drops the facts that may have changed, without starting a process. The option also reads
# those that each update would otherwise ask for, unless they are known. Never fails.
refresh_facts() {
  forget_changing_facts
  [[ ${1-} == --for-update ]] || return 0
  read_lasting_facts
  if ! is_firewall_verified; then
    snapshot_firewall
    forget_inactive_firewall
  fi
  docker_setting DockerRootDir 2>/dev/null || true
}

forget_changing_facts() {
  forget_inventory
  forget_image_names
  forget_networks
  forget_volumes
  forget_inactive_firewall
}
