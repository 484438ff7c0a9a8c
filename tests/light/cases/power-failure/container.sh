log "a container that was created but not flushed does not block the next deployment"
change cluster.herd '"v1"' '"v2"'
pause_after_docker create
start_deployment
await_pause
cut_deployment
expect 0 ops100 "${boot_script[@]}"
deploy
assert_equal "the page" v2 "$(versions)"

log "also if it is the first of its service"
declare_in_project <<<'service other from small { on = ops }'
pause_after_docker create
start_deployment
await_pause
cut_deployment
deploy
assert_equal "the state" running "$(on ops100 docker inspect --format '{{.State.Status}}' other)"
