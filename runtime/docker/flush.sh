# shellcheck shell=bash
# Write barriers for images, containers and volumes. dockerd flushes neither the layers that it unpacks nor all files
# of a container, but it does flush the metadata that refers to them.
import common/flush common/paths docker/client docker/containers

# flush_host: writes Docker's directories and everything that flush_host_files covers to the disk, or exits. Data disks
# are left out.
flush_host() {
  local REPLY
  docker_setting DockerRootDir || die_without_docker "its data directory is unknown"
  flush_host_files "$REPLY" "$system_root/var/lib/containerd"
}

# flush_mounts ID: writes the file systems of the writable mounts of an inspected container to the disk, or exits.
flush_mounts() {
  local id=$1 number
  local -a sources=()
  for number in ${container[$id.mounts]}; do
    sources+=("${container[$id.mount.$number.source]}")
  done
  flush_file_systems "${sources[@]}"
}
