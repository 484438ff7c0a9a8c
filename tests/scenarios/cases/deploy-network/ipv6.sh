# A host's public address is an IPv6 address, at which both SSH and the proxy are reached.
at_switch ip address add fd78::1/64 dev switch nodad
on workstation ip address add fd78::2/64 dev herd0 nodad
on ops100 ip address add fd78::100/64 dev herd0 nodad
cp "$home/.ssh/known_hosts" "$WORK/known_hosts"
sed -i 's/^ops100,[^ ]*/fd78::100/' "$home/.ssh/known_hosts"
remove_ensemble
change cluster.herd '"ops[100..120 step 10]"' '"ops100", public_address = "fd78::100"'
change cluster.herd 'proxy edge {' 'proxy edge {
  network = "host"
  allow HERD4110 because "IPv6 clients must keep their addresses"'
deploy
for address in '[fd78::100]' "$(address_of ops100)"; do
  assert_equal "the page at $address" v1 \
    "$(at_switch curl --silent --max-time 10 --header 'Host: www.test.example.com' "http://$address/")"
done
cp "$WORK/known_hosts" "$home/.ssh/"
