# A deployment creates a missing secret only if that cannot replace an existing one, or lose the new one.
start_light_hosts ops100 ops110
declare_web '"ops110"'
change cluster.herd 'command = ["echo", "hunter2"]' 'generate = "secrets/token"'
on workstation git init --quiet
file=$source/secrets/token

on_terminal=(script --quiet --return /dev/null --command)
secret_in_container() { on ops110 docker exec web cat /run/secrets/token; }
assert_no_file() { [[ ! -e $file ]] || fail "the secret was generated"; }

log "not without a terminal, in CI, in a dry run or while a host is unreachable"
refused "there is no terminal" herdc deploy --yes
refused "there is no terminal" "${on_terminal[@]}" 'CI=true herdc deploy --yes'
expect 0 workstation "${on_terminal[@]}" 'herdc deploy --dry-run'
assert_output "would generate secrets/token"
mv "$home/hosts/$(address_of ops100)" "$WORK/unplugged"
refused "ops100 did not answer" "${on_terminal[@]}" 'herdc deploy --yes --limit ops110'
mv "$WORK/unplugged" "$home/hosts/$(address_of ops100)"
assert_no_file

log "not into a directory that git tracks"
mkdir "$source/secrets"
refused "git would not ignore it" "${on_terminal[@]}" 'herdc deploy --yes'
rmdir "$source/secrets"

log "the first deployment generates it, and later ones keep it"
expect 0 workstation "${on_terminal[@]}" 'herdc deploy --yes'
value=$(<"$file")
assert_equal "the length and the mode" "48 600" "${#value} $(stat --format=%a "$file")"
assert_equal "the secret" "$value" "$(secret_in_container)"
commit first
assert_equal "the committed files of secrets/" secrets/.gitignore "$(on workstation git ls-files secrets)"
deploy --locked
assert_matches '^No changes\.'

log "not with --locked, and not once a host has it, also for a service that was renamed"
rm -r "$source/secrets"
refused "writes no file" "${on_terminal[@]}" 'herdc deploy --yes --locked'
refused "ops110 already has token" "${on_terminal[@]}" 'herdc deploy --yes'
change cluster.herd 'service web' 'service site'
refused "ops110 already has token" "${on_terminal[@]}" 'herdc deploy --yes'
change cluster.herd 'service site' 'service web'
assert_no_file

log "the variable takes the place of the file, even with its newline"
expect 0 workstation env "HERD_SECRET_TOKEN=$value"$'\n' herdc deploy --yes --locked
assert_matches '^No changes\.'
assert_equal "the secret" "$value" "$(secret_in_container)"

log "a new secret never enters an image"
change cluster.herd secrets/token web/keys/token
change cluster.herd 'secret token' 'secret other'
change cluster.herd '[token]' '[other]'
refused HERD6045 "${on_terminal[@]}" 'herdc deploy --yes'
