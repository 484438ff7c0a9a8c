# The playbook refuses what it cannot do safely, and stops at a version that fails a check. This test uses the newest
# Ansible; scenarios/deploy-ansible uses Debian's.
ansible=$("$harness/conda.sh" ansible-newest) || exit
# shellcheck source=tests/harness/rigs/playbook.sh
source "$harness/rigs/playbook.sh"
start_light_hosts ops100 ops110
declare_proxy_image
declare_in_project <<'END'
volume rows { host_path = "/srv/rows" }

service db from small {
  on = "ops100"
  replication = "independent"
  mounts { "/rows" = rows }
}

service web from small {
  on = ops
  env { VERSION = "v1" }
  ports { http = 8080 }
  checks { queue = "test $VERSION != stalled || { echo the queue has stalled; exit 1; }" }
}

service wiki from small {
  on = "ops110"
  env { VERSION = "wiki" }
  ports { http = { listen = 8080, host_port = 8081 } }
}

proxy edge {
  on    = "ops110"
  image = proxy-image
  route "www.test.example.com" { to = web.ports.http, check = "/", interval = 2s }
  route "wiki.test.example.com" { to = wiki.ports.http, check = "/", interval = 5s }
}
END

undo_edits() { cp "$WORK/deployed.herd" "$source/cluster.herd"; }

compile
expect 0 workstation sh -c 'generated/e2e/images/build.sh --bundle && herdc lock --built'
play 0
assert_equal "the page" v1 "$(page ops110)"
on ops100 docker exec db touch /rows/first
cp "$source/cluster.herd" "$WORK/deployed.herd"

sections pins pull handovers outcomes judgement leader secrets data
