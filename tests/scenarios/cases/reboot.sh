# A machine comes back without its data disk, then with another machine's, then with its own; then dockerd alone restarts.
guard "the disk has to be mounted" core/lib.sh '/^require_mounted() {/,/^}/s/mountpoint/true/'

edit '"/disk/ssd/data/zookeeper" }' '"/disk/ssd/data/zookeeper", requires_mount = "/disk/ssd" }'
cluster_runs

power_off ops110
boot ops110 -
expect 2 ops110 core/zookeeper.sh
has "no disk is mounted at /disk/ssd"
same "what lies where the disk belongs" "" "$(on ops110 ls -A /disk/ssd)"

power_off ops110
cp -a "$disks/ops120/data" "$disks/wrong"
boot ops110 "$disks/wrong"
expect 2 ops110 core/zookeeper.sh
has "holds data of service zookeeper on ops120"

power_off ops110
boot ops110
since=$SECONDS
expect 0 ops110 core/ops-up.sh # as the boot unit does
until_true 60 "the member" member_serves ops110
took=$((SECONDS - since))

before=$(containers)
kill_dockerd ops110
start_docker ops110
same "a container" "$before" "$(containers)"
nothing_lost 2
measured "back in the ensemble $took s after the boot"
