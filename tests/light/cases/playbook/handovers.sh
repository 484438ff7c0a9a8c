# The two kinds of change that light/handover makes with herdc.
log "a port passes from a service to the proxy"
change cluster.herd 'host_port = 8081' 'host_port = 8082'
change cluster.herd 'image = proxy-image' 'image = proxy-image, port = 8081'
is_refused 'edge on ops110: it takes port 8081/tcp from wiki'
undo_edits

log "a service is replaced while it loses a route, on a host without a proxy"
change cluster.herd '  route "www' $'  route "www.test.example.com/media" { to = wiki.ports.http }\n  route "www'
change cluster.herd '"v1"' '"v2"'
is_refused 'web is updated while it loses a route' --limit ops100 --check
undo_edits
