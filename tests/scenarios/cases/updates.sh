# The generated scripts start a cluster and change it in many ways, while writes continue.

log "a sequential cold start on hosts that have only the generated directory and the images, without a registry"
everywhere machines/ops/prepare.sh
expect 3 ops120 core/zookeeper.sh --wait 5
assert_output "run this script on ops100 ops110"
expect 3 ops100 core/zookeeper.sh --wait 5 # a new ensemble starts only when all of its servers are up
expect 0 ops110 core/zookeeper.sh
expect 0 ops120 core/zookeeper.sh
converge core/ops-up.sh

# Reverts the edits of the previous section, and starts the writer.
baseline=$(<"$source/cluster.herd")
begin_section() {
  write_source "$baseline"
  converge core/beacon.sh
  start_writer
}

sections log-rotation plan-matches-apply docker-upgrade clock-skew
sections interrupted-update concurrent-update # the second completes the update of the ensemble that the first begins
sections removal                              # removes the services from the source
