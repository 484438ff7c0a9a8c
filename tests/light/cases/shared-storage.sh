# A service with uploads gains and loses a host. Both hosts see the same directory, as they would with NFS.
mkdir "$WORK/share"
host_options=(--bind "$WORK/share:/mnt/share")
start_light_hosts ops100 ops110
declare_in_project <<'END'
volume uploads { external { driver = "local", options { type = "none", o = "bind", device = "/mnt/share" } } }
volume spool {}

service web from small {
  on          = "ops100"
  replication = "shared"
  env { VERSION = "v1" }
  ports { http = 8080 }
  mounts { "/www" = uploads }
}

service mailer from small {
  on = ops, replication = "independent", args = ["sleep", "3600"], mounts { "/spool" = spool }
}
END
upload() { on "$1" docker exec web sh -c "echo $2 >/www/$2"; }
download() { from_host "$1" curl --silent --fail "http://$(address_of "$1"):8080/$2"; }
deploy
assert_output 'web would start even if the disk of /mnt/share were missing' # it was empty before the start
upload ops100 first
on ops110 docker exec mailer touch /spool/letter

log "a second host serves the same files"
change cluster.herd '"ops100"' '["ops100", "ops110"]'
deploy
assert_output 'disk of /mnt/share: optional -> required for a start'
refute_output 'would start even if'
upload ops110 second
assert_equal "the downloads" "first second" "$(download ops110 first) $(download ops100 second)"

log "the first host can leave"
change cluster.herd '["ops100", "ops110"]' '"ops110"'
deploy --prune
assert_equal "the hosts" ops110 "$(hosts_of web)"
assert_equal "the downloads" "first second" "$(download ops110 first) $(download ops110 second)"

log "a host with independent data cannot"
change cluster.herd 'on = ops,' 'on = "ops100",'
refused "--allow-data-change" herdc deploy --yes --prune
on ops110 docker exec mailer test -e /spool/letter
