log "a release fails on the second host, far above the end of its log"
change cluster.herd 'FAILS_ON = ""' 'FAILS_ON = "ops110"'
play 2
output=${output##*Report the result}
assert_output ModuleNotFoundError 'fatal: [ops110]' 'The release has failed on ops110'
assert_matches '^ops110 .*failed=1'
assert_matches '^ops100 .*failed=0'
change cluster.herd 'FAILS_ON = "ops110"' 'FAILS_ON = ""'

log "a new service crashes after it has passed its checks"
cp "$source/cluster.herd" "$WORK/deployed.herd"
declare_in_project <<'END'
service worker from small { on = "ops110", env { VERSION = "crashing", HOST = "a" }, remove ready }
END
play 2
output=${output##*Report the result}
assert_output 'worker: it has crashed after its update' 'the cache is full' 'fatal: [ops110]'
cp "$WORK/deployed.herd" "$source/cluster.herd"
play 0
assert_output 'worker: remove on ops110'
