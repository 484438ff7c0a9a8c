# One `herdc deploy` takes blank servers and a project without pins to a running cluster. A second one changes nothing.
start_machines blank
rm "$source/herd.lock"
blank=$(snapshot)

refused herdc deploy --yes --locked
assert_output "is not pinned"
deploy --dry-run
assert_output zookeeper
assert_equal "a server after a dry run" "$blank" "$(snapshot)"
[[ ! -e $source/herd.lock ]] || fail "a dry run wrote herd.lock"

since=$SECONDS
deploy
took=$((SECONDS - since))
assert_matches '^Deployed'
assert_output herd.lock # to be committed
assert_output http://www.test.example.com
all_members_serve || fail "a member of the ensemble does not serve"
for host in "${machines[@]}"; do assert_equal "the page on $host" v1 "$(page "$host")"; done

commit "First deployment"
deployed=$(snapshot)
deploy --locked
assert_matches '^No changes\.'

# The playbook works without herdc.
expect 0 workstation "${playbook[@]}"
for host in "${machines[@]}"; do assert_matches "^$host +: ok=[0-9]+ +changed=0 +unreachable=0 +failed=0 "; done
tasks=$(awk -F '[ =]+' '$3 == "ok" { print $4 + $12 }' <<<"$output" | sort -n | tail -n 1) # ok and skipped
((tasks <= 8)) || fail "$tasks tasks ran on one host"
assert_equal "a server after two more deployments" "$deployed" "$(snapshot)"
assert_equal "the project" "" "$(on workstation git status --short)"

expect 0 workstation herdc status
for service in zookeeper web edge; do assert_matches "^ops110 +$service +healthy "; done
expect 0 workstation herdc logs web --host ops110
assert_output "serving v1"
report "three blank servers deployed in $took s; at most $tasks tasks per host without changes"
