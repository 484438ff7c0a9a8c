log "an image that was loaded but not flushed is sent again"
new_numbers
pause_after_docker load
start_deployment
await_pause
cut_deployment
deploy
assert_numbers
