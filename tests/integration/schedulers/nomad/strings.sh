# shellcheck shell=bash disable=SC2016,SC2154 # a part of ../nomad_launch.sh; each `$` in quotes is literal
log "hostile strings and container options reach a running container"

strings=('${X:-y}' '%{x}' '{{ x }}' '$(X)' '$$' '$${HOST}' '$$${HOST}' '%%{x}' '${HOST}'
  '${NOMAD_ALLOC_ID}' '${meta.disk}'
  '{{{{ ${x} }}' $'\'a\' "b" \\n \\ #c é 😀 <&> ${x}' $'one\ntwo ${x}\r\n\tthree\n'
  $'plain\n"line" #x' ' ' '' '$' '${' '%')
mapfile -t quoted < <(jq -n '$ARGS.positional[]' --args "${strings[@]}" | sed 's/\\r/\\u{d}/')
printf '%s\n' "${strings[@]}" 'last' >"$HERD_SECRETS/word"
printf '\0\377\376binary\n\n' >"$HERD_SECRETS/blob"
mkdir -p /srv/shared
echo shared >/srv/shared/file
declare_only <<END
volume shared { host_path = "/srv/shared" }
app echo from quick {
  name      = "echo.v1"
  group     = "/lab"
  args      = ["sh", "-c", "sleep 86400; :", "name"$(printf ', %s' "${quoted[@]}")]
  user      = "1000:1000"
  read_only = true
  pids      = 100
  shm_size  = 8MiB
  secrets   = [word, blob]
  env { WORD = word, URL = "db://\$(HOST):\(url_encode(word))@db", LINE = "{{ \(word) }}"\
$(for i in "${!quoted[@]}"; do printf ', V%s = %s' "$i" "${quoted[i]}"; done) }
  ports { http = 8080, admin-api = {} }
  mounts { "/shared" = { volume = shared, read_only = true } }
  tmpfs { "/scratch" = 1MiB }
  ulimits { nofile = { soft = 500, hard = 600 } }
  sysctls { "net.core.somaxconn" = 777 }
  capabilities { drop = ["ALL"] }
  log { driver = "local" }
  placement { one_per_host = true, spread = ["disk"], attributes { disk = "ssd" } }
  constraints = [["hostname", "LIKE", "box[0-9]|other"], ["disk", "MAX_PER", 2]]
}
END
launch 0
id='lab_echo~v1'
inside "$id" cat /proc/1/cmdline |
  cmp - <(printf '%s\0' /sbin/docker-init -- sh -c 'sleep 86400; :' name "${strings[@]}") ||
  fail "the arguments differ: $(inside "$id" cat /proc/1/cmdline | tr '\0' '|')"
mapfile -d '' variables < <(inside "$id" sh -c "printf '%s\\0' $(printf '"$V%s" ' "${!strings[@]}")")
for i in "${!strings[@]}"; do assert_equal "the variable V$i" "${strings[i]}" "${variables[i]}"; done
inside "$id" sh -c 'printf "%s\n" "$WORD"' | cmp - "$HERD_SECRETS/word" || fail "the secret in a variable differs"
word=$(<"$HERD_SECRETS/word")
assert_equal "the URL" \
  "db://\$(HOST):$(python3 -c 'import sys, urllib.parse as p; print(p.quote(sys.argv[1], safe=""))' "$word")@db" \
  "$(inside "$id" sh -c 'printf %s "$URL"')"
assert_equal "the assembled variable" "{{ $word }}" "$(inside "$id" sh -c 'printf %s "$LINE"')"
for secret in word blob; do
  inside "$id" cat "/run/secrets/$secret" | cmp - "$HERD_SECRETS/$secret" || fail "the secret file $secret differs"
done
! nomad job inspect "$id" | grep -F -e last -e "$(base64 <"$HERD_SECRETS/blob")" || fail "the job contains a secret"
ports=$(api "/v1/allocation/$(tasks "$id")" \
  '.AllocatedResources.Shared.Ports | map({(.Label): .Value}) | add | "\(.http) \(.admin_api)"')
assert_equal "the address" "10.82.0.5 $ports ${ports% *} ${ports% *}" \
  "$(inside "$id" sh -c 'echo $HOST $PORT0 $PORT1 $PORT $PORT_HTTP')"
assert_equal "the container options" $'1000 500 600 777 shared\nread-only' \
  "$(inside "$id" sh -c 'echo $(id -u) $(grep "open files" /proc/1/limits | grep -o "[0-9][0-9]*") \
  $(cat /proc/sys/net/core/somaxconn /shared/file)
  touch /scratch/new && ! touch /new /shared/new 2>/dev/null && echo read-only')"

log "a second launch changes nothing"
before=$(api "/v1/job/$id" .JobModifyIndex)
launch 0
assert_output 'nomad/lab_echo.v1: keep'
assert_equal "the index of the job" "$before" "$(api "/v1/job/$id" .JobModifyIndex)"

log "a variable cannot hold a binary secret"
cp "$HERD_SECRETS/blob" "$HERD_SECRETS/word"
launch 2
assert_output 'must be UTF-8 without NUL bytes'
