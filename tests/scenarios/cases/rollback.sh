# A new image that starts and exits with 1: the old container is back, the log is shown, the other hosts are as they were.
guard "the earlier container is brought back" core/lib.sh 's/^  \[\[ -z $stopped_old \]\] || bring_back/  :/'

cluster_runs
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
has "this image is broken"
until_true 30 "the earlier container" member_serves "$host"
same "a container that was not to be replaced" "$before" "$(others)"
nothing_lost
