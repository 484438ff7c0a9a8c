# shellcheck shell=bash
# shellcheck disable=SC2034,SC2154 # variables are shared with the scripts that source this file
# Servers that resemble a rented Ubuntu server as closely as Debian's packages allow.

rented_packages=(cloud-init rust-coreutils sudo-rs systemd-resolved ufw)
rented_password="it's a \$ecret" # of the user admin, for sudo

# Makes `new_server` boot such servers from now on. Call prepare_server first.
use_rented_servers() {
  cached rented "$({ echo "$server ${rented_packages[*]} $rented_password $network" &&
    declare -f make_rented_server configure_rented_server; } | key_of)" make_rented_server
  server=$cached
}

make_rented_server() {
  local system=$1/root
  cp -a "$server/root" "$system"
  cp -L /etc/resolv.conf "$system/etc/"
  printf '#!/bin/sh\nexit 101\n' | install -m 0755 /dev/stdin "$system/usr/sbin/policy-rc.d"
  chroot "$system" /usr/bin/env -i PATH=/usr/sbin:/usr/bin:/sbin:/bin DEBIAN_FRONTEND=noninteractive sh -ec "
    echo deb http://deb.debian.org/debian trixie main >/etc/apt/sources.list.d/debian.list
    apt-get -q update
    apt-get -q install --yes --no-install-recommends ${rented_packages[*]}
    apt-get clean
    rm -r /etc/apt/sources.list.d/debian.list /usr/sbin/policy-rc.d /var/lib/apt/lists/*" >"$WORK/rented.log" 2>&1 ||
    fail "failed to install packages for the hosts: $(tail "$WORK/rented.log")"
  configure_rented_server "$system"
}

configure_rented_server() { # ROOT
  local system=$1 programs=/usr/lib/cargo/bin/coreutils name
  # Ubuntu 25.10 has these in /usr/bin, so they are used whatever the PATH is.
  ln -sf sudo-rs "$system/usr/bin/sudo"
  for name in $(chroot "$system" dpkg-query --listfiles coreutils | sed -n 's|^/usr/bin/||p'); do
    if [[ $name != env && -L $system$programs/$name ]]; then ln -sf "$programs/$name" "$system/usr/bin/"; fi
  done
  # This env does not replace itself with its command, so systemd would not become process 1 through it.
  echo "$programs/env /usr/bin/env none bind" >>"$system/etc/fstab"

  echo 'admin ALL=(ALL) ALL' >"$system/etc/sudoers.d/admin"
  chroot "$system" chpasswd <<<"admin:$rented_password"
  echo "DNS=$network.1" >>"$system/etc/systemd/resolved.conf"
  # The other modules would replace the host keys, or look for disks and a metadata service.
  cat >"$system/etc/cloud/cloud.cfg.d/provider.cfg" <<'END'
datasource_list: [None]
network: { config: disabled }
manage_etc_hosts: true
cloud_init_modules: [update_etc_hosts]
cloud_config_modules: []
cloud_final_modules: []
END
}

# new_rented_server HOST: boots a blank server on which ufw admits only SSH, HTTP and HTTPS.
new_rented_server() {
  new_server "$1" blank
  on "$1" ufw allow 22,80,443/tcp
  on "$1" ufw --force enable
}
