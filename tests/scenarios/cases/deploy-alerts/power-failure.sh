# A host loses its power. The route has no server meanwhile, because the web app needs the cache.
power_off ops100
expect_messages firing 'ops100 is down: cache has stopped, web is cut off, etcd tolerates no further failure'
assert_output '| machines servers | herdc status --limit ops100'
sleep 60 # the effects would have their messages by now
boot_server ops100
expect_messages resolved 'ops100 is down'
expect_calm
