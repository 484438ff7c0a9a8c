# A container logs without pause. The size of its log files stays limited.

start_cluster
edit '["sleep", "infinity"]' '["bash", "-c", "while echo $RANDOM $RANDOM $RANDOM $RANDOM $RANDOM; do :; done"]'
expect 0 ops110 core/beacon.sh
largest=0
for ((second = 0; second < 60; ++second)); do
  sleep 1
  size=$(on ops110 du --summarize --block-size=1M /var/lib/docker/containers | cut -f 1)
  ((size <= largest)) || largest=$size
done
((largest >= 20)) || fail "only $largest MiB were written, too little to test the limit"
((largest <= 34)) || fail "$largest MiB of log"
assert_no_data_loss
report "at most $largest MiB of log after a minute"
