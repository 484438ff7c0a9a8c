# A new version of docker.io is released. No host upgrades automatically, and the procedure in
# docs/how-to/operations.md upgrades one host at a time. The new package is Debian's own, with a higher version
# number.

# Repackages the installed docker.io, like dpkg-repack. Uses Debian's /etc/default/docker instead of the test host's, so
# that dpkg does not prompt about a changed configuration file.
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

# publish HOST: makes the package the only apt source. policy-rc.d prevents a second dockerd, as systemd would.
publish() {
  on ops100 tar -C /tmp -c packages | on "$1" tar -C /srv -x
  on "$1" tee /etc/apt/sources.list <<<'deb [trusted=yes] file:/srv/packages ./' >/dev/null
  on "$1" install -m 0755 /dev/stdin /usr/sbin/policy-rc.d <<<$'#!/bin/sh\nexit 101'
  on "$1" apt-get -q update
}

version() { on "$1" dpkg-query --show docker.io | cut -f 2; }

begin_section
repack
for host in "${machines[@]}"; do publish "$host"; done >"$WORK/publish.log"
old=$(version ops100)
before=$(containers)

for host in "${machines[@]}"; do
  run "$host" apt-get --yes upgrade
  assert_equal "the Docker version after apt-get upgrade" "$old" "$(version "$host")"

  expect 0 "$host" apt-mark unhold docker.io containerd runc
  expect 0 "$host" apt-get --yes install docker.io containerd runc
  assert_equal "the version" "$old.1" "$(version "$host")"
  expect 3 "$host" machines/ops/prepare.sh
  assert_output "hold the package docker.io"
  assert_output "systemctl restart docker"
  expect 0 "$host" service docker restart
  wait_for 60 "dockerd on $host" on "$host" docker version
  expect 0 "$host" core/ops-up.sh
  expect 0 "$host" machines/ops/prepare.sh
done
assert_equal "a container" "$before" "$(containers)"
assert_no_data_loss --min-members 2
report "three hosts upgraded Docker without restarting a container"
