# ufw keeps the proxy of one host from a service with host networking on the other. The reported rule fixes that.
cat >>"$source/cluster.herd" <<'END'
service files { image = app, on = "ops100", memory = 64MiB, cpus = 1, network = "host", init = true
  allow HERD4110 because "ufw filters only such ports"
  health { command = ["true"], interval = 1s }
  args = ["python3", "-m", "http.server", "9000"], ports { http = { listen = 9000, allow_from = "cluster" } } }
END
change cluster.herd '  route "*"' '  route "files.example.com" { to = files.ports.http, check = "/" }'$'\n''  route "*"'

refused "a firewall keeps ops110 from port 9000 of files" herdc deploy --yes "${sudo[@]}"
[[ $(grep -m 1 ^error <<<"$output") == *'a firewall keeps'* ]] || fail "the first error does not name the firewall"
rule=$(grep -o 'ufw .*allow from.*' <<<"$output")
assert_equal "the missing rules" "ufw allow from $(address_of ops110) to any port 9000 proto tcp" "$rule"

on ops100 sh -c "$rule"
deploy "${sudo[@]}"
for host in "${machines[@]}"; do
  visit "$host"
  at_switch curl --silent --fail --max-time 10 --output /dev/null --header 'Host: files.example.com' \
    "http://$(address_of "$host")/" || fail "the proxy on $host does not reach the service"
done
assert_in_sync
