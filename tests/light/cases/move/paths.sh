# The volumes change their places on one host.
log "a directory gets another path, and an anonymous volume is declared"
change cluster.herd /srv/rows /srv/moved
change cluster.herd '"/named" = named' '"/named" = named, "/anonymous" = declared'
change cluster.herd 'volume named {}' 'volume named { host_path = "/srv/named" }
volume declared { host_path = "/srv/declared" }'
sed -i '/an anonymous volume must move too/d' "$source/cluster.herd"
refused "--move" herdc deploy --yes

log "Docker's volumes are in a private directory, so their copies must be too"
refused "other users of this host could reach the data" herdc deploy --yes --move rows
expect 1 "$at" test -e /srv/named/note -o -e /srv/declared/note
change cluster.herd /srv/named /srv/private/named
change cluster.herd /srv/declared /srv/private/declared

change cluster.herd '"v1"' '"broken"'
refused "web is running on its old copy again" herdc deploy --yes --move rows --wait 5
assert_serves_on "$at"
change cluster.herd '"broken"' '"v1"'

deploy --move rows
assert_serves_on "$at"
assert_equal "the notes" "named anonymous" "$(on "$at" cat /srv/private/{named,declared}/note | xargs)"
assert_equal "the new parent" "700 root" "$(on "$at" stat --format '%a %U' /srv/private)"
expect 0 workstation herdc run save

log "one of several volumes moves without a test, which would write to the others"
change cluster.herd /srv/moved /srv/moved-again
deploy --move rows
assert_output "web was not tested"
assert_serves_on "$at"

change cluster.herd /srv/moved-again /srv/moved-again/below
refused "one contains the other" herdc deploy --yes --move rows
change cluster.herd /srv/moved-again/below /srv/moved-again
