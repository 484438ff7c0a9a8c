# shellcheck shell=sh disable=SC2154
# With the kernel argument boot=herd, /init calls this function instead of mounting a root file system. It runs
# install.sh, which `herdc reinstall` has added to the initramfs, or which the boot server at $herd_url has. It never
# starts a shell.

mountroot() {
  export PATH="/usr/lib/herd/bin:$PATH"
  wait_for_udev 60
  if [ ! -e /herd/install.sh ]; then
    mkdir -p /herd
    configure_networking
    # In Debian 12, the option -T crashes the wget of BusyBox.
    timeout 120 wget -q -O /herd/install.sh "$herd_url/install/install.sh" || echo 'exit 1' >/herd/install.sh
  fi
  if ! sh /herd/install.sh start </dev/null; then
    echo 'herd: the installation has stopped; this machine restarts in 5 minutes'
    sleep 300
  fi
  sync
  reboot -f
}
