log "one commit frees a port, and the next one takes it"
declare_in_project <<'END'
service admin from small { on = "ops110", env { HOST = "a" }, ports { http = { listen = 8080, host_port = 8091 } } }
END
record_commit 'Add the admin page'
play 0
change cluster.herd 'host_port = 8091' 'host_port = 8092'
record_commit 'Move the admin page'
earlier=$(on workstation git rev-parse --short=12 HEAD)
declare_in_project <<'END'
service docs from small { on = "ops110", env { HOST = "a" }, ports { http = { listen = 8080, host_port = 8091 } } }
END
record_commit 'Add the documentation'
is_refused "git checkout $earlier"

on workstation git checkout --quiet "$earlier"
play 0
on workstation git checkout --quiet -
play 0
assert_output 'docs: add on ops110'
