# shellcheck shell=bash
# shellcheck disable=SC2154 # variables are shared with run.sh and the scenarios
# Searches the packets between the hosts for a marker.
require tcpdump
marker=ohPh7eeyaiJ5

start_capture() {
  start capture nsenter --net="$switch" tcpdump --immediate-mode -U -B 65536 -Z root -i switch -w "$WORK/capture" \
    not host "$network.2" # the workstation sends images
  capturer=$started
  wait_for 20 tcpdump grep -q 'listening on' "$WORK/capture.log"
}

# Ends the capture, and tests whether it has the marker.
has_captured_marker() {
  sleep 1
  stop "$capturer"
  grep -qaF "$marker" "$WORK/capture"
}

assert_marker() { has_captured_marker || fail "the capture does not see cleartext"; }

assert_no_marker() {
  if has_captured_marker; then
    fail "the marker is on the wire: $(tcpdump -nAr "$WORK/capture" 2>/dev/null | grep -aF -m 3 -B 3 "$marker")"
  fi
}
