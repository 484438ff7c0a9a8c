# A rolling update, and the reboots of the host of the cache and of a host of the alerts, cause no message.
change cluster.herd '  backup   = offsite' '  backup   = offsite, settings { max_connections = 120 }'
change cluster.herd 'VALKEY_HOST = cache.name' 'VALKEY_HOST = cache.name, VERSION = "2"'
deploy --wait 300

expect 0 workstation herdc reboot --limit ops100,ops110 --wait 300 --yes &
rebooting=$!
await_reboot ops100
await_reboot ops110
wait "$rebooting"
expect_calm
