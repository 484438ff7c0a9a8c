# shellcheck shell=bash disable=SC2154 # run.sh has the variables
log "a volume returns to an earlier backup, and keeps its present files"
back_up_uploads ops110 web2
id=$(grep -oP 'snapshot \K\w+(?= saved)' <<<"$output")
write_file ops110 /srv/uploads/note <<<second
back_up_uploads ops110 web2
guide 0 --print-time
assert_output "$id"
guide 2 herd_backup=ID ID 0000000000
assert_output 'has no backup'
assert_equal "the file" second "$(on ops110 docker exec web cat /uploads/note)"
guide 0 herd_backup=ID ID "$id"
assert_equal "the file" first "$(on ops110 docker exec web cat /uploads/note)"
assert_equal "the file that was set aside" second "$(on ops110 sh -c 'cat /srv/uploads.before-restore.*/note')"
