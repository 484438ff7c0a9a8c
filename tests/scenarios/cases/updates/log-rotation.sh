# A container logs 100 MiB without pause. The size of its log files stays limited.

begin_section
edit '["sleep", "infinity"]' \
  '["sh", "-c", "base64 /dev/urandom | head -c 100M; touch /tmp/written; exec sleep infinity"]'
expect 0 ops110 core/beacon.sh

largest=0
measure_until_written() {
  local size
  size=$(on ops110 du --summarize --block-size=1M /var/lib/docker/containers | cut -f 1)
  if ((size > largest)); then
    largest=$size
  fi
  on ops110 docker exec beacon test -e /tmp/written
}
wait_for 180 "the end of the output" measure_until_written
measure_until_written
((largest >= 20)) || fail "only $largest MiB were written, too little to test the limit"
((largest <= 34)) || fail "$largest MiB of log"
assert_no_data_loss
report "at most $largest MiB of log for 100 MiB of output"
