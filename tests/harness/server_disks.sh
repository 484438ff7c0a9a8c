# shellcheck shell=bash
# shellcheck disable=SC2034,SC2154 # variables are shared with the scripts that source this file
# Cached fixtures of the deployment scenarios: a Debian server without Docker, a package repository for it, and a Docker
# data directory with the images from the standard library.

server_packages=(systemd systemd-sysv openssh-server sudo iproute2)
# Only the benchmark installs Python, for Ansible's ping module.
repository_packages=("${docker_packages[@]}" chrony curl jq python3 wireguard-tools wireguard-go conntrack rsync)

# Units that would change the real host's kernel or wait for hardware.
masked_units=(
  systemd-{sysctl,binfmt,modules-load,timesyncd,udevd,random-seed,pstore}.service
  proc-sys-fs-binfmt_misc.{automount,mount} sys-kernel-{config,debug,tracing}.mount
  sys-fs-fuse-connections.mount dev-hugepages.mount getty.target console-getty.service
  {fstrim,e2scrub_all,apt-daily,apt-daily-upgrade}.timer e2scrub_reap.service tmp.mount apparmor.service
)

# Sets $server. Call prepare_base first.
prepare_server() {
  cached server "$({ echo "$stamp ${server_packages[*]} ${repository_packages[*]} ${masked_units[*]}" &&
    declare -f make_server finish_server make_repository; } | key_of)" make_server
  server=$cached
}

# Sets $base, $server and $images.
prepare_deploy_fixtures() {
  prepare_base
  prepare_server
  # The scenarios build the web image themselves, so the cache has the project's other images.
  local library=$WORK/library
  mkdir "$library"
  sed '/^image web/,$d' "$scenarios/project/cluster.herd" >"$library/cluster.herd"
  echo 'proxy edge { on = ops, route "example.com" { servers = ["10.77.0.1:80"] } }' >>"$library/cluster.herd"
  pin_to_mirror "$library"
  source=$library compile
  cached_images "$library"
}

make_server() {
  local system=$1/root
  mkdir "$system"
  machine_packages=("${server_packages[@]}")
  make_machine_tree "$system" "${repository_packages[@]}"
  finish_server "$system"
  chroot "$system" systemctl --quiet mask "${masked_units[@]}"
}

# finish_server ROOT: turns the downloaded packages into the only repository, and adds the user `admin`.
finish_server() {
  local system=$1
  make_repository "$system/var/cache/apt/archives" "$system/srv/packages"
  echo 'deb [trusted=yes] file:/srv/packages ./' >"$system/etc/apt/sources.list"
  printf '%s\n' force-unsafe-io 'path-exclude /usr/share/'{doc,man,locale}'/*' >"$system/etc/dpkg/dpkg.cfg.d/fast"
  chroot "$system" useradd --create-home --shell /bin/bash admin
  echo 'admin ALL=(ALL) NOPASSWD: ALL' >"$system/etc/sudoers.d/admin"
  rm "$system"/etc/ssh/ssh_host_*
}

# make_repository FROM TO: moves packages into a new repository, uncompressed, which halves the time to install Docker.
make_repository() {
  local package
  mkdir "$2"
  for package in "$1"/*.deb; do
    dpkg-deb --raw-extract "$package" "$WORK/package"
    dpkg-deb --build -Znone "$WORK/package" "$2" >/dev/null
    rm -r "$package" "$WORK/package"
  done
  (cd "$2" && dpkg-scanpackages . >Packages 2>/dev/null)
}
