# A secret is missing, there, and rotated; its value is nowhere but in its file.
guard "secrets are files, never variables" core/beacon.sh 's|^    --restart=always|&\n    --env=TOKEN="$(cat /etc/herd/token 2>/dev/null \|\| true)"|'

cluster_runs
first=$(container ops110 beacon)
edit 'service beacon {' 'secret token { file = "/etc/herd/token" }

service beacon {
  secrets      = [token]'

expect 2 ops110 core/beacon.sh
has /etc/herd/token
same "the container" "$first" "$(container ops110 beacon)"

read_secret() { on ops110 docker exec beacon cat /run/secrets/token; }

# nowhere VALUE: docker's own files have it in no definition, label or log, and neither have the processes or the tree.
nowhere() {
  local places
  places=$(on ops110 sh -c 'docker inspect beacon; docker logs beacon 2>&1; cat /proc/[0-9]*/cmdline /proc/[0-9]*/environ
    cat /srv/herd/*/* /var/lib/docker/containers/*/* /var/lib/herd/state/*' 2>/dev/null | tr '\0' '\n') || true
  [[ $places != *"$1"* ]] || fail "the secret's value is in $(grep -m 1 -F -- "$1" <<<"$places" | cut -c 1-200)"
}

for value in first-Kahshoh4 second-ooK9aiph; do
  on ops110 install -D -m 0600 /dev/stdin /etc/herd/token <<<"$value"
  expect 0 ops110 core/beacon.sh
  same "what the service reads" "$value" "$(read_secret)"
  nowhere "$value"
done
nothing_lost
