log "another major version is refused before any service changes, although the host lacked the image"
# shellcheck disable=SC2016 # the shell on the host expands it
on ops100 sh -c 'docker rmi --force $(docker image ls --quiet "*/next-major" | uniq)'
before=$(instances db maria)
change cluster.herd 'image  = fake-postgres' 'image  = next-major, after = [maria]'
change cluster.herd 'MARIADB_USER ' 'OTHER = 1, MARIADB_USER '
refused "has another major version" herdc deploy --yes
assert_equal "the containers" "$before" "$(instances db maria)"

log "a minor version needs no confirmation"
change cluster.herd 'image  = next-major, after = [maria]' 'image  = next-minor'
change cluster.herd 'OTHER = 1, ' ''
deploy
assert_notes db
