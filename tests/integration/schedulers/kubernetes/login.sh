# shellcheck shell=bash disable=SC2154 # a part of ../kubernetes_launch.sh
log "the node pulls from a registry with a login"
kube label namespace lab pod-security.kubernetes.io/enforce- >/dev/null
private=127.0.0.1:5443
start private-registry on_node docker-registry serve "$(private_registry "$private" "$WORK/private" hunter2)"
allow_registry "$private"
tar -C "$WORK/kubernetes/busybox" -cf "$WORK/busybox.tar" manifest.json config.json layer.tar
wait_for 30 "the push" on_node skopeo copy --dest-tls-verify=false --dest-creds ci:hunter2 --digestfile "$WORK/digest" \
  "docker-archive:$WORK/busybox.tar" "docker://$private/box:1"
declare_only <<<'app private from small { force_pull = true }'
sed -i \
  "s|^cluster demo {|& trusted_publishers = [\"$private\"], login \"$private\" { username = \"ci\", password = word },|
  s|force_pull|image = \"$private/box@$(<"$WORK/digest")\", &|" cluster.herd
"$HERDC" build --quiet
echo wrong >"$HERD_SECRETS/word"
launch 1 --wait 15
assert_output 'nauthorized'
echo hunter2 >"$HERD_SECRETS/word"
launch 0
assert_output 'secret/private.registry: changed'
launch 0
assert_equal "the output" $'k8s/private: keep\nk8s/private: healthy (1 of 1 running)' "$output"
declare_only <<<'app private from small {}'
launch 0
assert_equal "the Secrets" "" "$(kube get secrets --output name)"
