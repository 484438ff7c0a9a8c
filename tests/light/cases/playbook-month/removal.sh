log "a removed service goes with its secret, and another one takes its port"
on ops110 docker run --detach --name stranger "$(on ops110 docker inspect --format '{{.Image}}' wiki)" >/dev/null
change cluster.herd 'service wiki from small { on = "ops110", secrets = [token],' \
  'service docs from small { on = "ops110", env { VERSION = "docs" },'
change cluster.herd 'secret token { command = ["false"] }' ''
review 'Replace the wiki'
assert_output 'note: this commit removes service wiki'
apply 0
assert_equal "the page on the port" docs "$(from_host ops110 curl --silent "http://$(address_of ops110):8081/")"
assert_empty "the container" on ops110 docker ps --all --quiet --filter 'name=^wiki$'
assert_empty "the secret" on ops110 find /var/lib/herd -name token
assert_equal "a container that herdc has not created" ops110 "$(running stranger)"
