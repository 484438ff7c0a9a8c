# A new image exits with status 1. The previous container is restored, the log is shown, and other hosts are unchanged.

begin_section
host=$(follower)
others() { containers | grep -vF "$(container "$host" zookeeper)"; }
before=$(others)
start_registry

edit 'service zookeeper from std.zookeeper.server {' 'image broken {
  base       = std.zookeeper.image
  entrypoint = ["bash", "-c", "echo this image is broken; exit 1"]
}

service zookeeper from std.zookeeper.server {
  image = broken'
expect 0 "$host" images/build.sh
expect 1 "$host" core/zookeeper.sh
assert_output "this image is broken"
wait_for 30 "the previous container" member_serves "$host"
assert_equal "a container that should not have been replaced" "$before" "$(others)"
assert_no_data_loss
