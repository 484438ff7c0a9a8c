# shellcheck shell=bash disable=SC2154 # run.sh has the variables
log "a service that is moved by hand does not leave its local backups behind"
back_up_uploads ops110 web2
id=$(grep -oP 'snapshot \K\w+(?= saved)' <<<"$output")
on ops110 docker stop web >/dev/null
on ops110 tar -C /srv -c uploads | on ops100 tar -C /srv -x
change cluster.herd '"web2" # of web' '"web1" # of web'
change cluster.herd '"/srv/uploads"' '"/srv/uploads", previous { at = ["web2:/srv/uploads"], data = "leave" }'
apply 2
assert_output 'uploads-backup would run on web1 without its backups'

on ops110 tar -C /srv -c backups/uploads-backup | on ops100 tar -C /srv -x
change cluster.herd 'source        = uploads' 'source = uploads
  change directory { previous { at = ["web2:/srv/backups/uploads-backup"], data = "leave" } }'
apply 0
back_up_uploads ops100 web1
assert_output "$id" # which it keeps
