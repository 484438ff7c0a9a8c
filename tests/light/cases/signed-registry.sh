# Signed builds in a cluster with a registry, from machines that have no image.
require docker-registry skopeo
start_light_hosts ops100 ops110
start_light_registry
mkdir -p "$home/.ssh"
declare_web '"ops100"'
ssh-keygen -q -t ed25519 -N '' -f "$home/.ssh/id_ed25519"
echo "operator $(<"$home/.ssh/id_ed25519.pub")" >"$source/herd.signers"
on workstation git init --quiet
expect 0 workstation herdc lock
compile
commit first

log "the build is pushed, and signed with the user's own key"
new_clone
expect 0 workstation "${in_clone[@]}" herdc deploy --locked --yes
assert_equal "the pages" "v1 down" "$(versions)"
image=$(on ops100 docker inspect --format '{{.Image}}' web)
assert_clone_is_unchanged

log "a host that cannot pull gets the image from the registry through the deploying machine"
on ops100 docker rm --force web
on ops100 docker image prune --all --force
on ops110 iptables --append OUTPUT --protocol tcp --dport 5000 --jump REJECT
change cluster.herd '"ops100"' '["ops100", "ops110"]'
compile
commit second
new_clone
expect 0 workstation "${in_clone[@]}" herdc deploy --locked --yes --limit ops110
assert_equal "the pages" "down v1" "$(versions)"
assert_equal "the image" "$image" "$(on ops110 docker inspect --format '{{.Image}}' web)"
assert_empty "the images of the deploying machine" on workstation docker image ls --quiet
