# The README's quickstart, word for word, on a Debian server that has only herdc. Docker Hub is redirected to a registry
# on the server's loopback interface, and apt reaches Debian's mirror through the switch.
prepare_base
prepare_server
mkdir -p "$disks" "$home/.ssh"
mount -t tmpfs -o size=12g tmpfs "$disks"
touch "$home/.ssh/id_ed25519.pub"
images=$WORK/no-images
mkdir -p "$images/layers"
start_switch
start debian-mirror python3 "$scenarios/deploy/debian_mirror.py" "$switch" "$network.1"
host=ops100
new_server "$host" blank
on "$host" systemctl stop ssh # herdc must not need it
on "$host" systemctl mask --quiet apparmor # it would load profiles into the real host's kernel
on "$host" ip route add default via "$network.1"
on "$host" sh -c "echo nameserver $network.1 >/etc/resolv.conf"
on "$host" sh -c 'echo deb http://deb.debian.org/debian bookworm main >/etc/apt/sources.list'
on "$host" install /dev/stdin /usr/bin/herdc <"$HERDC"
for library in $(on "$host" ldd /usr/bin/herdc | awk '/not found/ { print $1 }'); do
  on "$host" install /dev/stdin "/usr/lib/$library" <"$(ldd "$HERDC" | awk -v name="$library" '$1 == name { print $3 }')"
done

registry=127.0.0.1:5000
echo "{ version: 0.1, storage: { filesystem: { rootdirectory: $base/registry/data } }, http: { addr: '$registry' } }" \
  >"$WORK/registry.yml"
start registry nsenter --target "${machine_pid[$host]}" --net docker-registry serve "$WORK/registry.yml"
mirror_for_skopeo "$WORK/mirror-home"
on "$host" install -D /dev/stdin /root/.config/containers/registries.conf <"$WORK/mirror-home/.config/containers/registries.conf"
on "$host" install -D -m 0644 /dev/stdin /etc/docker/daemon.json <<<"{ \"registry-mirrors\": [\"http://$registry\"] }"

# Runs the commands on a terminal, and confirms the deployment when herdc asks.
awk '/^```/ { inside = $0 == "```sh quickstart"; next } inside' "$root/README.md" >"$WORK/$host/quickstart.sh"
confirm() {
  until grep -qsF '[y/N]' "$WORK/$host/output"; do sleep 1; done
  printf 'y\r'
  sleep infinity
}
since=$SECONDS
expect 0 "$host" env DEBIAN_FRONTEND=noninteractive script --quiet --return \
  --command "cd && sh -e $WORK/$host/quickstart.sh" /dev/null < <(confirm)
took=$((SECONDS - since))
assert_matches '^Deployed'
[[ $output != *'Manual steps'* && $output != *warning\[* ]] || fail "the first deployment needs the user's attention"

url=$(grep -oE 'http://[0-9.]+/' <<<"$output" | tail -n 1)
assert_equal "the URL" "http://$(address_of "$host")/" "$url"
for visit in 1 2; do
  assert_equal "the page" "Hello from herdc! This is visit number $visit." "$(at_switch curl --silent --max-time 10 "$url")"
done
for port in 5432 8000; do
  ! at_switch timeout 3 bash -c ": </dev/tcp/$(address_of "$host")/$port" 2>/dev/null || fail "port $port is published"
done

on "$host" sh -c 'echo cd /root/shop >/root/environment'
expect 0 "$host" herdc status
expect 0 "$host" herdc logs web
assert_output 'GET / HTTP'
expect 0 "$host" herdc deploy --yes --locked
assert_matches '^No changes\.'

reboot_server "$host"
wait_for 120 "the page after a reboot" at_switch curl --silent --fail --max-time 5 "$url"
report "the quickstart took $took s"
