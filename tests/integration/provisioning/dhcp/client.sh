# shellcheck shell=bash
# shellcheck disable=SC2154 # sandbox.sh sets $integration
# A DHCP client on the interface eth0 of the network namespace `client`. Source it after sandbox.sh.

# lease MAC UDHCPC_OPTION…: obtains a lease, and saves its fields in $WORK/lease. Fails if no server offers one.
lease() {
  ip -n client link set eth0 address "$1"
  ip netns exec client udhcpc -i eth0 -fnq -t "${tries:-5}" -T 1 -s "$integration/provisioning/dhcp/lease.sh" \
    "${@:2}" >"$WORK/lease" 2>"$WORK/udhcpc.log"
}

field() { sed -n "s/^$1=//p" "$WORK/lease"; }

# assert_fields NAME=VALUE…: checks the last lease. An empty value stands for an absent field.
assert_fields() {
  local pair
  for pair in "$@"; do
    [[ $(field "${pair%%=*}") == "${pair#*=}" ]] || fail "expected $pair, found $(field "${pair%%=*}")"
  done
}
