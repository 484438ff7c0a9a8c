# A container prints without end: what docker keeps of it stays bounded.
guard "the log has a size" core/beacon.sh '/--log-opt=/d'

cluster_runs
edit '["sleep", "infinity"]' '["bash", "-c", "while echo $RANDOM $RANDOM $RANDOM $RANDOM $RANDOM; do :; done"]'
expect 0 ops110 core/beacon.sh
largest=0
for ((second = 0; second < 60; ++second)); do
  sleep 1
  size=$(on ops110 du --summarize --block-size=1M /var/lib/docker/containers | cut -f 1)
  ((size <= largest)) || largest=$size
done
((largest >= 20)) || fail "only $largest MiB were written: that shows nothing"
((largest <= 34)) || fail "$largest MiB of log"
nothing_lost
measured "at most $largest MiB of log after a minute"
