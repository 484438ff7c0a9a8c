log "an image that was loaded but not flushed is sent again"
new_numbers
pause_after_docker load
start_deployment
await_pause
# Docker 26 flushes these files. Without them, Docker 20.10 would notice the damage.
find "$disks/ops100" -maxdepth 3 -type f '(' -name link -o -name lower ')' -exec sync {} +
cut_deployment
deploy
assert_numbers
