# The generated scripts adopt a ZooKeeper ensemble that was started manually with the commands from Factual's blog post.

# Runs the commands from the blog post, with this cluster's images and with host entries instead of DNS. Like the
# original image, the container writes a zoo.cfg with a static server list.
start_manually() {
  on "$1" tee /disk/ssd/start.sh >/dev/null <<'START'
echo "$ZK_SERVER_ID" >/data/myid
{
  printf '%s\n' dataDir=/data dataLogDir=/data-log clientPort=2181 tickTime=2000 initLimit=10 syncLimit=5 \
    '4lw.commands.whitelist=*' quorumListenOnAllIPs=true admin.enableServer=false
  echo "$HOSTS" | tr , '\n' | sed = | sed 'N; s/\n/=/; s/.*/server.&:2888:3888/'
} >/tmp/zoo.cfg
exec java -cp /usr/share/java/zookeeper.jar org.apache.zookeeper.server.quorum.QuorumPeerMain /tmp/zoo.cfg
START
  on "$1" env image="$(script_image "$tree/core/zookeeper.sh")" base="$(script_image "$tree/core/beacon.sh")" \
    sh -e >/dev/null <<'TYPED'
mkdir -p /disk/ssd/data/zookeeper /disk/ssd/log/zookeeper
docker run -d -v /disk/ssd/data/zookeeper/data:/data --name zookeeper-data $base true
docker run -d -v /disk/ssd/log/zookeeper:/data-log --name zookeeper-data-log $base true
MACHINE_NUMBER=`hostname | perl -nle '$_ =~ /(\d+)$/; print (($1+10-100)/10)'`
docker run -d -e ZK_SERVER_ID=$MACHINE_NUMBER --restart=on-failure:10 --name zookeeper \
  -p 2181:2181 -p 2888:2888 -p 3888:3888 -e HOSTNAME=`hostname` -e HOSTS=ops100,ops110,ops120 -m 512m \
  --volumes-from zookeeper-data --volumes-from zookeeper-data-log -v /disk/ssd/start.sh:/start.sh:ro --user root \
  --add-host ops100:10.77.0.100 --add-host ops110:10.77.0.110 --add-host ops120:10.77.0.120 \
  --entrypoint sh $image /start.sh
TYPED
}

# set_server_ids FIRST SECOND THIRD: rewrites the server IDs of the three hosts in herd.lock.
set_server_ids() {
  local i
  for i in 0 1 2; do sed -i "s/\"${machines[i]}\": [0-9]*/\"${machines[i]}\": ${*:i+1:1}/" "$source/herd.lock"; done
  rm -r "$tree"
  compile
  deliver "${machines[@]}"
}

for host in "${machines[@]}"; do start_manually "$host"; done
start_writer
everywhere machines/ops/prepare.sh
before=$(for host in "${machines[@]}"; do container "$host" zookeeper; done)

expect 2 ops100 core/zookeeper.sh
assert_output "or use --adopt"
expect 2 ops100 core/zookeeper.sh --adopt
assert_output "mounts /data from /disk/ssd/data/zookeeper/data"
edit '"/disk/ssd/data/zookeeper"' '"/disk/ssd/data/zookeeper/data"'
expect 2 ops100 core/zookeeper.sh --adopt
assert_output "chown -R 2181:2181 /disk/ssd/data/zookeeper/data"
for host in "${machines[@]}"; do
  on "$host" chown -R 2181:2181 /disk/ssd/data/zookeeper/data /disk/ssd/log/zookeeper
done
set_server_ids 3 2 1
expect 2 ops100 core/zookeeper.sh --adopt
assert_output "belongs to server 1 (myid), but ops100 is server 3"
set_server_ids 1 2 3
assert_equal "the unadopted containers" "$before" \
  "$(for host in "${machines[@]}"; do container "$host" zookeeper; done)"

since=$SECONDS
converge core/zookeeper.sh --adopt
took=$((SECONDS - since))
for host in "${machines[@]}"; do
  assert_equal "the previous container on $host" "exited no" \
    "$(on "$host" docker inspect --format '{{.State.Status}} {{.HostConfig.RestartPolicy.Name}}' zookeeper.pre-herd)"
done
expect 0 ops100 core/zookeeper-members.sh
assert_no_data_loss --min-members 2
report "three members adopted in $took s"
