# What the playbook does and says about ordinary releases of a service behind a route. Each section can run alone.
require ansible-playbook python3
ansible=$(dirname "$(command -v ansible-playbook)")
# shellcheck source=tests/harness/rigs/playbook.sh
source "$harness/rigs/playbook.sh"
start_light_hosts ops100 ops110
cp "$light"/cases/playbook-release/app/* "$source/web/"
printf '%s\n' 'COPY start.sh respond.sh /bin/' 'CMD ["sh", "/bin/start.sh"]' >>"$source/web/Dockerfile"
declare_proxy_image
declare_in_project <<'END'
service web from small {
  on = ops
  env { VERSION = "v1", FAILS_ON = "", HOST = host.name }
  ports { http = { listen = 8080, host_port = 8080 } }
}

proxy edge {
  on    = "ops100"
  image = proxy-image
  route "www.test.example.com" { to = web.ports.http, check = "/", interval = 2s }
}
END

record_commit() { compile && commit "$1"; } # MESSAGE

on workstation git init --quiet
compile
expect 0 workstation sh -c 'generated/e2e/images/build.sh --bundle && herdc lock --built'
record_commit 'Add the cluster'
play 0
assert_output 'web: add on ops100, ops110' 'http://www.test.example.com/'

sections failure together rename
