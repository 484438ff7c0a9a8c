# The hosts of an ensemble lose their power or their disks, and are replaced, while writes continue.

edit '"/disk/ssd/data/zookeeper" }' '"/disk/ssd/data/zookeeper", requires_mount = "/disk/ssd" }'
log "a concurrent cold start"
since=$SECONDS
start_cluster
report "from empty hosts to a healthy ensemble in $((SECONDS - since)) s"

sections reboot quorum-loss
sections replace-host-new-name # leaves two members
