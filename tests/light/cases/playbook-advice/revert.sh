log "a move by the guide fails, and is reverted"
on ops100 docker stop db >/dev/null
on ops100 tar -C /srv -c rows | on ops110 tar -C /srv -x
change cluster.herd '= "ops100"' '= "ops110", args = ["false"]'
change cluster.herd '"/srv/rows"' '"/srv/rows", previous { at = ["ops100:/srv/rows"], data = "leave" }'
compile
commit 'Move the database'
play 2
assert_output 'To go back, revert the commit'
on workstation git revert --no-edit HEAD >/dev/null
follow_advice
assert_equal "the hosts of the database" ops100 "$(hosts_of db)"
assert_equal "the rows" first "$(on ops100 docker exec db ls /rows)"
