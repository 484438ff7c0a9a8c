log "at boot, a secret that differs from its digest is damage, which a deployment repairs"
on ops100 truncate --size=0 /var/lib/herd/secrets/web/token
refused --status 2 --on ops100 "secret token is damaged" "${boot_script[@]}"
deploy
assert_equal "the secret" "$(<"$home/token")" "$(on ops100 docker exec web cat /run/secrets/token)"
expect 0 ops100 "${boot_script[@]}"
