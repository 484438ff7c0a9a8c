# The web service is updated under load, and reverted with Git. Then a server reboots.
first_image=$(on ops100 docker inspect --format '{{.Image}}' web)
others=$(instances beacon edge)

for host in "${machines[@]}"; do start_load "$(address_of "$host")" www.test.example.com; done

change web/server.pl "'v1'" "'v2'"
deploy
commit v2
assert_equal "the versions" "v2 v2 v2" "$(versions)"

# The image of the first commit is now only on the servers.
on workstation git reset --quiet --hard HEAD~
on workstation docker image rm --force "$first_image" >/dev/null
deploy --locked
assert_equal "the versions after the rollback" "v1 v1 v1" "$(versions)"
assert_equal "the image after the rollback" "$first_image" "$(on ops120 docker inspect --format '{{.Image}}' web)"

stop_load
for kind in new kept slow; do grep -q "$kind v2" "$requests" || fail "no $kind request reached the new version"; done

# The change to beacon is not selected, so the reboot must not apply it either.
change web/server.pl "'v1'" "'v4'"
change cluster.herd 'ready = 1s,' 'ready = 1s, env { ROUND = "2" },'
deploy --limit ops110 --only web
assert_equal "the versions with --limit" "v1 v4 v1" "$(versions)"
assert_equal "another service" "$others" "$(instances beacon edge)"

deployed=$(instances beacon web edge | cut -d ' ' -f 1-3)
reboot_server ops110
wait_for 180 "the boot unit" on ops110 journalctl --unit herd-e2e-ops --grep ^Finished
wait_for 60 "the page" page ops110
assert_equal "the versions after the reboot" "v1 v4 v1" "$(versions)"
assert_equal "a container after the reboot" "$deployed" "$(instances beacon web edge | cut -d ' ' -f 1-3)"

change cluster.herd ' env { ROUND = "2" },' ''
set_version v1 # updates one host instead of two
deploy
expect 0 workstation herdc status
