log "a service with a volume is renamed"
change cluster.herd 'service db' 'service store'
compile
commit 'Rename the database'
play 2
[[ $output != *--allow-data-change* ]] || fail "the playbook advises an option of herdc: $output"
follow_advice
assert_equal "the rows" first "$(on ops100 docker exec store ls /rows)"
expect 1 ops100 docker inspect --type container db
