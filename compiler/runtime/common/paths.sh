# shellcheck shell=bash
# Where herdc keeps its files on a host. docs/reference/scripts.md lists them.

# A prefix of all paths of the host. Only the unit tests set it, so that they can run without root.
readonly system_root=${HERD_ROOT-}

readonly state_root=$system_root/var/lib/herd
readonly run_root=$system_root/run/herd # locks, and whatever must not survive a reboot
readonly unit_directory=$system_root/etc/systemd/system
readonly system_hosts_file=$system_root/etc/hosts
readonly mounted_names_root=$state_root/mounted-hosts # see host/names.sh

has_systemd() { [[ -d $system_root/run/systemd/system ]]; }

# make_state_directory NAME: creates a directory in `state_root` that only root can enter.
make_state_directory() {
  [[ ! -d $state_root/$1 ]] || return 0
  install -d -m 0755 -- "$state_root" && install -d -m 0700 -- "$state_root/$1"
}

readonly daemon_file=$system_root/etc/docker/daemon.json
readonly dockerd_pid_file=$system_root/run/docker.pid # dockerd writes it when it starts
