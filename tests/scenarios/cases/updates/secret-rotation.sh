# A secret is missing, then present, then rotated. Its value never appears outside its file.

begin_section
first=$(container ops110 beacon)
edit 'service beacon {' 'secret token { file = "/etc/herd/token" }

service beacon {
  secrets      = [token]'

expect 2 ops110 core/beacon.sh
assert_output /etc/herd/token
assert_equal "the container" "$first" "$(container ops110 beacon)"

read_secret() { on ops110 docker exec beacon cat /run/secrets/token; }

# assert_not_leaked VALUE: searches Docker's definitions, labels and logs, all processes, and the generated directory.
assert_not_leaked() {
  local places
  places=$(on ops110 sh -c 'docker inspect beacon; docker logs beacon 2>&1; cat /proc/[0-9]*/cmdline /proc/[0-9]*/environ
    cat /srv/herd/*/* /var/lib/docker/containers/*/* /var/lib/herd/state/*' 2>/dev/null | tr '\0' '\n') || true
  [[ $places != *"$1"* ]] || fail "the secret's value is in $(grep -m 1 -F -- "$1" <<<"$places" | cut -c 1-200)"
}

for value in first-Kahshoh4 second-ooK9aiph; do
  on ops110 install -D -m 0600 /dev/stdin /etc/herd/token <<<"$value"
  expect 0 ops110 core/beacon.sh
  assert_equal "the value that the service reads" "$value" "$(read_secret)"
  assert_not_leaked "$value"
done
assert_no_data_loss
