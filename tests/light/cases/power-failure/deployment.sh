log "a finished deployment survives: its secrets, its image, its container and its history"
echo second >"$home/token"
change cluster.herd '[token]' '[token, added]'
declare_in_project <<<'secret added { command = ["echo", "new value"] }'
new_numbers
deploy
before=$(instances web | cut -d ' ' -f 3)
power_off ops100
power_on ops100
assert_equal "the copies" "second new value" "$(on ops100 paste -d " " /var/lib/herd/secrets/web/{token,added})"
assert_numbers
expect 0 ops100 "${boot_script[@]}"
assert_output "web: keep"
assert_equal "the container" "$before" "$(instances web | cut -d ' ' -f 3)"
expect 0 workstation herdc history
[[ $output != *unfinished* ]] || fail "the history has an unfinished deployment: $output"
deploy
assert_matches '^No changes\.'

log "so does a run of the service's script"
mkdir -p "$WORK/ops100/secrets"
echo third >"$home/token"
on ops100 cp /var/lib/herd/secrets/web/added "$WORK/ops100/secrets/"
printf third >"$WORK/ops100/secrets/token"
expect 0 ops100 env HERD_SECRETS="$WORK/ops100/secrets" /var/lib/herd/tree/e2e/core/web.sh
power_off ops100
power_on ops100
assert_equal "the copy" third "$(on ops100 cat /var/lib/herd/secrets/web/token)"
expect 0 ops100 "${boot_script[@]}"
assert_output "web: keep"
deploy
