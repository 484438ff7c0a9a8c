log "a version that fails a declared check reaches only one host"
change cluster.herd '"v1"' '"stalled"'
play 2
assert_output 'web on ops100 fails the check queue: the queue has stalled' 'ops100 has the new version of web'
play 2 # a retry does not spread it
assert_equal "the second host" v1 "$(on ops110 docker exec web cat /www/index.html)"
undo_edits

log "the only server of a route fails its check"
change cluster.herd '"wiki"' '"broken"'
play 2
assert_output 'route wiki.test.example.com' 'has updated web on ops100, wiki on ops110'
play 2 # nothing changes, but that is no success
assert_output 'has no healthy server'
undo_edits

log "a version crashes after its checks have passed" # and within the default time of the watch
change cluster.herd '"independent"' '"independent", args = ["sh", "-c", "sleep 8; exit 1"], remove ready'
play 2
assert_output 'ops100: db: it has crashed after its update'
undo_edits
play 0
