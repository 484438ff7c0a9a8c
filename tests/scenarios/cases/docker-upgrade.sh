# A newer docker.io comes out: no machine gets it by itself, then one after the other does, by the steps of
# docs/reference/scripts.md. It is Debian's own package under a higher version.
guard "containers live on while dockerd restarts" machines/ops/prepare.sh 's/want_setting live-restore true/want_setting live-restore false/'

# As dpkg-repack does: the files of the installed package, its scripts, and what dpkg knows of it. With the options that
# Debian gives dockerd, not those of these machines: dpkg would ask which are right.
repack() {
  on ops100 install -D -m 0644 /dev/stdin /tmp/new/etc/default/docker <"$machine_tree/etc/default/docker"
  on ops100 sh -e <<'REPACK'
mkdir -p /tmp/new/DEBIAN /tmp/packages
for part in conffiles md5sums preinst postinst prerm postrm; do
  cp "/var/lib/dpkg/info/docker.io.$part" "/tmp/new/DEBIAN/$part"
done
dpkg-query --status docker.io |
  sed '/^Status:/d; /^Conffiles:/d; /^ \/etc\/[^ ]* [0-9a-f]*$/d; /^Version:/s/$/.1/' >/tmp/new/DEBIAN/control
# Without /lib, which is a link on the machine.
dpkg-query --listfiles docker.io | sed 's|^/||; /^\.$/d; /^lib$/d; /^etc\/default\/docker$/d' |
  tar -C / --no-recursion --files-from=- -c | tar -C /tmp/new -x
cd /tmp/packages
dpkg-deb -Znone --build /tmp/new docker.io.deb
{ dpkg-deb --field docker.io.deb; stat --printf 'Filename: ./%n\nSize: %s\n' docker.io.deb; } >Packages
sha256sum docker.io.deb | sed 's/^\([0-9a-f]*\).*/SHA256: \1/' >>Packages
rm -r /tmp/new
REPACK
}

# publish HOST: as the one archive that its apt knows. No init script starts a second dockerd there, as with systemd.
publish() {
  on ops100 tar -C /tmp -c packages | on "$1" tar -C /srv -x
  on "$1" tee /etc/apt/sources.list <<<'deb [trusted=yes] file:/srv/packages ./' >/dev/null
  on "$1" install -m 0755 /dev/stdin /usr/sbin/policy-rc.d <<<$'#!/bin/sh\nexit 101'
  on "$1" apt-get -q update
}

version() { on "$1" dpkg-query --show docker.io | cut -f 2; }

cluster_runs
repack
for host in "${machines[@]}"; do publish "$host"; done >"$WORK/publish.log"
old=$(version ops100)
before=$(containers)

for host in "${machines[@]}"; do
  run "$host" apt-get --yes upgrade
  same "docker in a night of upgrades" "$old" "$(version "$host")"

  expect 0 "$host" apt-mark unhold docker.io containerd runc
  expect 0 "$host" apt-get --yes install docker.io containerd runc
  same "the version" "$old.1" "$(version "$host")"
  expect 3 "$host" machines/ops/prepare.sh
  has "hold the package docker.io"
  has "systemctl restart docker"
  expect 0 "$host" service docker restart
  until_true 60 "dockerd on $host" on "$host" docker version
  expect 0 "$host" core/ops-up.sh
  expect 0 "$host" machines/ops/prepare.sh
done
same "a container" "$before" "$(containers)"
nothing_lost 2
measured "three machines have the new docker, and no container was restarted"
