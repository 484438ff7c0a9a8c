# The post's cluster on the real ClusterD, Marathon and Chronos: three blank core hosts and three blank agents, to which
# the playbook deploys from a fresh clone. The edits of the examples change sizes, addresses, keys and pins, add psql to
# the Ruby image, and leave out PXE.
# Each section is a test of its own, and needs about 10 GiB of memory, 25 GiB of disk space and up to two hours.
# shellcheck source=tests/harness/rigs/mesos.sh
source "$harness/rigs/mesos.sh"
require_programs HERDC_CLUSTERD HERDC_MARATHON HERDC_CHRONOS
require psql openssl ansible-playbook

agents=(cow201 cow202 cow203)
private=registry.example.com:5000
start_mesos_network "git.example.com=$(address_of git50)" "${private%:*}=$network.1"
for host in git50 "${machines[@]}" "${agents[@]}"; do new_mesos_server "$host"; done

# Gives the agents the name servers that herdc's installer would.
use_cluster_dns() {
  local host
  for host in "${agents[@]}"; do
    printf 'nameserver %s\n' "$(address_of ops100)" "$(address_of ops110)" "$network.1" |
      on "$host" tee /etc/resolv.conf >/dev/null
  done
}
use_cluster_dns

log "start the git server and the registry"
ssh-keygen -q -t ed25519 -N '' -f "$WORK/git50/key"
cp -r "$integration/schedulers/sample_apps" "$WORK/git50/"
on git50 sh -ec "apt-get update && apt-get install --yes --no-install-recommends git && cd /tmp &&
  apt-get download ruby-rack ruby-webrick && for package in *.deb; do dpkg-deb --extract \$package gems; done &&
  cd $WORK/git50 && sample_apps/repositories.sh sample_apps /tmp/gems key.pub" >"$WORK/git.log" 2>&1 ||
  fail "$(tail "$WORK/git.log")"
trust_registry "$private" workstation "${machines[@]}" "${agents[@]}"
registry_config=$(private_registry "$network.1:5000" "$WORK/registry" "$secret_marker-registry" \
  "tls: { certificate: $WORK/ca.crt, key: $WORK/key.pem }")
sed 's/auth: .*$//' "$registry_config" >"$WORK/open-registry.yml"
start registry nsenter --net="$switch" docker-registry serve "$WORK/open-registry.yml"
registry_pid=$started

cp "$WORK/git50/key" "$home/key"
cat >"$home/environment" <<END
export CONFIG_KEY="\$(cat /root/key)" DEPLOY_KEY="\$(cat /root/key)" POSTGIS_PASSWORD=$secret_marker-postgis
END
cat >"$home/secrets.yml" <<'END'
herd_secrets:
  config-key: "{{ lookup('env', 'CONFIG_KEY') | string }}"
  deploy-key: "{{ lookup('env', 'DEPLOY_KEY') | string }}"
  postgis-password: "{{ lookup('env', 'POSTGIS_PASSWORD') | string }}"
END

# --- The source, and its deployment ---

example=$WORK/example.herd # the source as a user would have it
buffers=64                 # MB of PostgreSQL's shared buffers
api_login="admin:$secret_marker-\"api\\1"

edit_example() { change ../example.herd "$@"; } # OLD NEW

# Writes the project's source: the example, for the hosts of this test.
adapt_example() {
  sed -E -e '/^pxe boot /d; /^  (os|ssh_keys) +=/d; /^  disk "/d' \
    -e 's/"10\.0\.[01]\./"10.77.0./g; s/"10\.0\./"10.77./g; s/cow\[00001\.\.00200\]/cow[201..203]/' \
    -e 's/cow\[00001\.\.00070\]/cow201/; s/cow\[00071\.\.00140\]/cow202/; s/cow\[00141\.\.00200\]/cow203/' \
    -e 's/^(machines ops|slaves cattle) \{/&\n  ssh { user = "admin" }/' \
    -e "s|^(let git_host_key = \"git.example.com) .*|\\1 $(cut -d ' ' -f 1,2 \
      "$disks/git50/root/upper/etc/ssh/ssh_host_ed25519_key.pub")\"|" \
    -e '/^app /,/^}/s/^(  cpus +=).*/\1 0.25/; s/= 4GiB/= 512MiB/; s/size = 20GiB/size = 1GiB/' \
    -e "s/\"1GB\"/\"${buffers}MB\"/" "$example" >"$source/cluster.herd"
  shorten_route_intervals
  change cluster.herd '= std.ruby.image' '= ruby-with-psql'
  declare_in_project <<'END'
image ruby-with-psql { base = std.ruby.image, steps = [{ apt = ["postgresql-client"] }] }
allow HERD4225 because "the test sets the name servers"
END
}

# Stores $api_login, and new passwords for the agents and the frameworks. A shell, JSON or curl would change them if it
# evaluated them.
set_logins() {
  local name
  adapt_example
  echo "$api_login" | store_secret api-login
  for name in agent framework; do
    # shellcheck disable=SC2028 # the backslash is part of the password
    echo "$secret_marker-$name-$RANDOM \"\$x\\n" | store_secret "$name-password"
  done
}

commit_example() {
  adapt_example
  on workstation herdc build --images --build-network host >"$WORK/images.log" 2>&1 ||
    fail "$(tail -n 30 "$WORK/images.log")"
  commit "Change the example"
}

# Runs the playbook in the clone, which knows nothing but the commit and the secrets.
play() {
  local key
  local -a options=(--extra-vars @/root/secrets.yml)
  for key in "$home"/.config/herdc/keys/*; do
    if [[ -e $key ]]; then options+=(--vault-password-file "/root${key#"$home"}"); fi
  done
  on workstation "${in_clone[@]}" git pull --quiet
  expect 0 workstation "${in_clone[@]}" ANSIBLE_DISPLAY_SKIPPED_HOSTS=no \
    ANSIBLE_CONFIG=generated/factual-mesosphere/ansible/ansible.cfg \
    ansible-playbook generated/factual-mesosphere/ansible/site.yml "${options[@]}" </dev/null
}

# deploy_example playbook|herdc
deploy_example() {
  commit_example
  if [[ $1 == playbook ]]; then play; else deploy --build-network host; fi
}

# start_with NAME: makes the first deployment, of examples/NAME, unless an earlier section has made one.
start_with() {
  local host
  [[ ! -e $example ]] || return 0
  log "the first deployment, of examples/$1"
  cp "$root/examples/$1/cluster.herd" "$example"
  if [[ $1 == production ]]; then set_logins; fi
  commit_example
  new_clone
  play
  assert_clone_is_unchanged
  query "create table notes as select 'kept' as text"
  for host in "${agents[@]}"; do add_task_image "$host"; done
}

# --- What the users see ---

# route HOST NAME PATH [CURL_OPTION…]: requests PATH from the route NAME of the proxy on HOST.
route() {
  at_switch curl --silent --fail --max-time 10 --header "Host: $2.prod.example.com" \
    "http://$(address_of "$1")$3" "${@:4}"
}

# Prints the header with the operators' login, which must stay out of the process list.
authorization() { echo "Authorization: Basic $(printf %s "$api_login" | base64 --wrap=0)"; }

# console NAME PATH: requests PATH from Mesos, Marathon or Chronos, through a proxy and as an operator.
console() { route ops100 "$1" "$2" --header @<(authorization); }

query() {
  PGPASSWORD=$secret_marker-postgis PGCONNECT_TIMEOUT=10 from_host ops100 psql -XAtq --host "$(address_of ops110)" \
    --username postgres --command "$1"
}

# Prints the standard output's path for each run of the job.
job_outputs() { find "$disks"/cow*/data -path '*/executors/ct*hello*/runs/*' -name stdout | sort; }

# printed_since OUTPUTS: prints the job's lines in the outputs that are not among OUTPUTS.
printed_since() { comm -13 <(echo "$1") <(job_outputs) | xargs -r cat | grep Hello; }

# Prints the ID of each container of Mesos, with its agent.
tasks() {
  for host in "${agents[@]}"; do
    on "$host" docker ps --format "$host {{.ID}} {{.Image}}" || abort "cannot list the tasks on $host"
  done | sort
}

is_settled() { on workstation herdc status >"$WORK/status.log" 2>&1; }

assert_pages() {
  local host
  for host in "${machines[@]}"; do
    assert_equal "the pages of both tiers on $host" \
      "$(printf 'branch production, environment production, user 2300%.0s' 1 2)" "$(
        route "$host" web /
        from_host ops100 curl --silent --max-time 10 "http://$(address_of "$host"):10000/"
      )"
    assert_equal "the row that the app reads, through $host" kept "$(route "$host" web /row)"
    assert_equal "the app's configuration, through $host" web.prod.example.com "$(route "$host" web /site)"
  done
}

# Asserts everything that a user of the cluster relies on.
assert_cluster() {
  local before runs
  assert_pages

  buffers=$((buffers + 1))
  deploy_example herdc
  assert_equal "the row and the setting" "kept|${buffers}MB" \
    "$(query "select text, current_setting('shared_buffers') from notes")"

  runs=$(job_outputs)
  expect 0 workstation herdc run hello
  wait_for 180 "the job's output" printed_since "$runs"

  before=$(
    tasks | grep -v /debian
    instances zookeeper mesos-master marathon edge
  )
  deploy --build-network host
  assert_matches '^No changes\.'
  assert_equal "the containers" "$before" "$(
    tasks | grep -v /debian
    instances zookeeper mesos-master marathon edge
  )"
  assert_equal "the job's output" "Hello from Chronos" "$(printed_since "$runs")"
}

# Asserts that each API refuses a client without the login, and accepts the operators.
assert_logins() {
  local pair host
  for pair in mesos:/master/state marathon:/v2/apps chronos:/v1/scheduler/jobs; do
    assert_equal "the status of ${pair%:*} without a login" 401 \
      "$(route ops100 "${pair%:*}" "${pair#*:}" --output /dev/null --write-out '%{http_code}')"
    console "${pair%:*}" "${pair#*:}" >/dev/null || fail "${pair%:*} refuses the login"
  done
  for host in ops100:5050/api/v1 ops100:5050/api/v1/scheduler cow202:5051/api/v1 cow202:5051/state; do
    assert_equal "the status of $host without a login" 401 \
      "$(on cow201 curl --silent --output /dev/null --write-out '%{http_code}' --data '{}' "http://$host")"
  done
  authorization | on cow201 curl --silent --fail --header @- http://cow202:5051/state >/dev/null ||
    fail "an agent refuses the login"

  # shellcheck disable=SC2016 # expanded by the shell in the container
  expect 1 ops100 timeout 120 docker exec --user root mesos-master sh -c \
    'exec mesos-execute --master="$MESOS_ZK" --name=intruder --command=true'
  assert_output '401 Unauthorized'
  assert_equal "the frameworks" "chronos marathon" \
    "$(console mesos /master/frameworks | jq -r '[.frameworks[] | select(.active).principal] | sort | join(" ")')"
}

sections production app failures
