# `herdc deploy` updates, repairs and resizes a ZooKeeper ensemble, while writes continue.
start_machines
# The proxy, and the web service on further hosts, would only add time.
sed -i '/^proxy edge/,$d' "$source/cluster.herd"
change cluster.herd 'on      = ops' 'on      = ["ops100", "ops110", "ops120"]'
deploy

sections lock interrupted first-boot membership concurrent
