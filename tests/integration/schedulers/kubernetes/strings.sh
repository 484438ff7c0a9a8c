# shellcheck shell=bash disable=SC2016,SC2154 # a part of ../kubernetes_launch.sh; each `$` in quotes is literal
log "hostile strings and container options reach a running container"

strings=('${X:-y}' '%{x}' '{{ x }}' '$(X)' '$(HOST)' '$$(HOST)' '$$' '$$$HOST' '$é' '$' '$(' '$HOST' 'yes'
  '0755' '1e3' '~' '- a: b'
  $'\'a\' "b" \\n \\ #c é 😀 <&>' $'one\n---\ntwo\r\n\tthree\n' ' ' '')
mapfile -t quoted < <(jq -n '$ARGS.positional[]' --args -- "${strings[@]}" | sed 's/\\r/\\u{d}/')
printf '%s\n' "${strings[@]}" 'hidden' >"$HERD_SECRETS/word"
printf '\0\377\376binary\n\n' >"$HERD_SECRETS/blob"
declare_only <<END
app echo from small {
  name      = "echo.v1"
  group     = "/lab"
  args      = ["sh", "-c", "httpd -f -p 80; :", "name"$(printf ', %s' "${quoted[@]}")]
  read_only = true
  shm_size  = 8MiB
  secrets   = [word, blob]
  env { WORD = word, URL = "db://\$(HOST):\(url_encode(word))@db", LINE = "{{ \(word) }}"\
$(for i in "${!quoted[@]}"; do printf ', V%s = %s' "$i" "${quoted[i]}"; done) }
  ports { http = 80, admin-api = {} }
  tmpfs { "/scratch" = 1MiB }
  health { command = "test '\$(HOST) \$\$' = \"\$V4 \$V6\"", interval = 2s, timeout = 10s }
  placement { one_per_host = true, spread = ["rack"], attributes { rack = "a" } }
}
END
launch 0 --dry-run
assert_output 'k8s/lab_echo.v1: add'
! kube get namespace lab 2>/dev/null || fail "--dry-run has created the namespace"
launch 0
assert_output 'k8s/lab_echo.v1: healthy (1 of 1 running)'
assert_equal "Pod Security" 'namespace/lab labeled' \
  "$(kube label namespace lab pod-security.kubernetes.io/enforce=restricted 2>&1)"

app=lab-echo-v1
inside $app cat /proc/1/cmdline | cmp - <(printf '%s\0' sh -c 'httpd -f -p 80; :' name "${strings[@]}") ||
  fail "the arguments differ: $(inside $app cat /proc/1/cmdline | tr '\0' '|')"
inside $app sh -c "printf '%s\\0'$(printf ' "$V%s"' "${!strings[@]}")" | cmp - <(printf '%s\0' "${strings[@]}") ||
  fail "the variables differ"
inside $app sh -c 'printf "%s\n" "$WORD"' | cmp - "$HERD_SECRETS/word" || fail "the secret in a variable differs"
word=$(<"$HERD_SECRETS/word")
assert_equal "the URL" \
  "db://\$(HOST):$(python3 -c 'import sys, urllib.parse as p; print(p.quote(sys.argv[1], safe=""))' "$word")@db" \
  "$(inside $app sh -c 'printf %s "$URL"')"
assert_equal "the assembled variable" "{{ $word }}" "$(inside $app sh -c 'printf %s "$LINE"')"
for secret in word blob; do
  inside $app cat "/run/secrets/$secret" | cmp - "$HERD_SECRETS/$secret" || fail "the secret file $secret differs"
done
address=$(kube get pods --output 'jsonpath={.items[0].status.podIP}')
assert_equal "the container" "$address 80 8080 80 80 80,8080 1000 0"$'\nread-only' "$(inside $app sh -c \
  'echo $HOST $PORT0 $PORT1 $PORT $PORT_HTTP $PORTS $(id -u) $(cat /proc/sys/net/ipv4/ip_unprivileged_port_start)
  touch /scratch/new && ! touch /tmp/new 2>/dev/null && echo read-only')"

log "a second launch changes nothing"
versions() { kube get deployments,services,secrets --output 'jsonpath={.items[*].metadata.resourceVersion}'; }
before=$(versions)
launch 0
assert_equal "the output" $'k8s/lab_echo.v1: keep\nk8s/lab_echo.v1: healthy (1 of 1 running)' "$output"
assert_equal "the versions of the objects" "$before" "$(versions)"
HERD_SECRETS='' launch 0 --status
assert_output '1 of 1 running, up to date'

log "a changed secret replaces the pods, and is never shown"
HERD_SECRETS='' launch 2
assert_output 'cannot read the secret word'
cp "$HERD_SECRETS/blob" "$HERD_SECRETS/word"
launch 2
assert_output 'contains a NUL byte'
echo rotated >"$HERD_SECRETS/word"
launch 0 --dry-run --json
assert_output '"changed_secrets":["word"]'
launch 0
assert_output 'k8s/lab_echo.v1: replace' "secret/$app: changed"
assert_equal "the secret" $'rotated\nrotated' "$(inside $app sh -c 'echo $WORD; cat /run/secrets/word')"
! { echo "$output" && kube get deployments --output json; } | grep -e rotated -e "$(printf rotated | base64)" ||
  fail "the secret is shown"
