log "an image that was pulled but not flushed is removed at boot, and pulled again"
require docker-registry
echo "{ version: 0.1, storage: { filesystem: { rootdirectory: $WORK/registry } }, http: { addr: ':5000' } }" \
  >"$WORK/registry.yml"
start registry at_switch docker-registry serve "$WORK/registry.yml"
wait_for 20 "the registry" at_switch curl --fail "http://$network.1:5000/v2/"
change cluster.herd 'domain =' "registry = \"$network.1:5000\", domain ="
new_numbers
pause_after_docker pull
start_deployment
await_pause
cut_deployment
expect 0 ops100 "${boot_script[@]}"
assert_output "because the host went down before it was on the disk"
deploy
assert_numbers
