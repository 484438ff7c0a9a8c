# Adopts a running project that relies on the life cycle of Compose. Its page asks each of its services.
work_in /root/compose/life
on ops100 sh -ec "
  cd /root/compose/life
  install -d -o 1001 -g 1000 -m 0775 uploads
  echo SALT=Wah4shoo >.env
  echo Aeb9ohqu >key.txt
  printf '%s\n' .env key.txt uploads >.gitignore"
expect 0 ops100 docker compose build base
expect 0 ops100 docker compose up --detach

page() { at_switch curl --silent --max-time 20 "http://$(address_of ops100):8081/cgi-bin/page" | xargs; }
expected='initialized joined uploaded box.example.test 192.0.2.9 Aeb9ohqu Wah4shoo'
has_page() { [[ $(page) == "$expected" ]]; }
assert_ipv6() {
  assert_equal "the page over IPv6" "$expected" \
    "$(on ops100 docker run --rm --network host 127.0.0.1:5000/acme/shop:1 \
      busybox wget -q -O - 'http://[::1]:8081/cgi-bin/page' | xargs)"
}
wait_for 90 "the page under Compose" has_page
assert_ipv6

log "the import"
expect 1 ops100 herdc import compose compose.yaml
assert_output 'services.one.ports[0]: a port on the host cannot be random'
assert_output 'traefik.docker.network: the network life_default has another name'
on ops100 cat cluster.herd
! on ops100 grep -e 'trusted.*docker.io/life' -e Wah4shoo cluster.herd ||
  fail "the source trusts a stranger, or has a secret"

log "the adoption"
adopt
assert_equal "the exit status" 0 "$code"
assert_equal "the page" "$expected" "$(page)"
assert_ipv6
assert_empty "the published ports of one" on ops100 docker port one
! on ops100 docker exec web test -e /app/.env -o -e /app/herd.secrets.yml -o -e /app/key.txt ||
  fail "the image has a secret"
expect 0 ops100 herdc status

log "a second deployment changes nothing"
before=$(on ops100 docker ps --quiet | sort)
expect 0 ops100 herdc deploy --yes
assert_equal "the containers" "$before" "$(on ops100 docker ps --quiet | sort)"
