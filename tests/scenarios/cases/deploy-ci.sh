# From a pull request to production without a registry. act runs the workflow of `herdc init --ci github` against a
# Gitea server. Each job starts from a new clone, on a machine that has no image and no history.
# shellcheck source=tests/harness/rigs/forge.sh
source "$harness/rigs/forge.sh"

machines=(ops100 ops110)
start_machines blank

# Runs the workflow for the head of `main`, with the secrets of the environment.
run_deployment() {
  api GET "repos/$repository" | jq '{ref: "refs/heads/main", repository: .}' >"$home/event.json"
  new_clone "$remote"
  run_workflow push --secret "HERD_SSH_KEY=$ci_key" --secret "HERD_VAULT_KEY=$vault_key"
}

# --- The project ---

rm -r "${source:?}"/{web,web.vault,generated,herd.lock}
cp -rT "$light/project" "$source"
cp /usr/bin/busybox "$source/web/"
change cluster.herd '100..100 step 10]"' '100..110 step 10]", ssh { user = "admin" }'
cat >>"$source/cluster.herd" <<'END'

secret token {}

service web from small {
  on      = ops
  secrets = [token]
  env { VERSION = "v1" }
  ports { http = 8080 }
  health { path = "/", start_period = 1s, interval = 1s }
}
END
store_secret token <<<"$secret_marker"
expect 0 workstation herdc fmt
expect 0 workstation herdc lock

log "both workflows are valid"
cp -r "$source" "$home/gitlab"
expect 0 workstation herdc init --ci gitlab /root/gitlab
expect 0 workstation herdc init --ci github
(cd "$source" && "$actionlint" && shellcheck ci/*.sh)
"$check_jsonschema" --quiet --builtin-schema vendor.gitlab-ci "$home/gitlab/.gitlab-ci.yml"
[[ $output =~ HERD_SSH_KEY:\ the\ contents\ of\ ([^,]*), ]]
ci_key=$(on workstation cat "${BASH_REMATCH[1]}")
ci_public_key=$(on workstation cat "${BASH_REMATCH[1]}.pub")
for host in "${machines[@]}"; do authorize "$host"; done
compile

# The runner has neither the user's keys nor herdc.
vault_key=$(cat "$home"/.config/herdc/keys/*)
rm -r "$home/.config/herdc"
mv "$home/.ssh/id_ed25519" "$home/user-key"
rm "$home/.ssh/known_hosts"
mkdir -p "$home/herdc/bin"
on workstation mv /usr/bin/herdc /root/herdc/bin/
echo "export PATH=\$PATH:/root/herdc/bin" >"$home/environment"
tar -C "$home" -cf - herdc | gzip --fast >"$home/herdc.tar.gz"
read -r tarball_digest _ < <(sha256sum "$home/herdc.tar.gz")
change ci/install.sh "url=''" url=file:///root/herdc.tar.gz
change ci/install.sh "sha256=''" "sha256=$tarball_digest"

start_forge
on workstation git switch --quiet --create main
commit first
on workstation git push --quiet "$remote" main

log "the first push deploys"
run_deployment
assert_passed
assert_equal "the pages" "v1 v1" "$(versions)"
assert_equal "the secret" "$secret_marker" "$(on ops110 docker exec web cat /run/secrets/token)"
assert_no_secret "the log of the job" Deployed <<<"$output"

log "a pull request that changes only code gets its plan, and deploys nothing"
change web/serve.sh 'printf %s' 'printf new-%s'
propose code
assert_passed
[[ $(comment_of "$number") == *replace*web* ]] || fail "the comment lacks the plan: $(comment_of "$number")"
assert_equal "the pages" "v1 v1" "$(versions)"

log "the merge deploys it"
merge_pull_request "$number"
run_deployment
assert_passed
assert_equal "the pages" "new-v1 new-v1" "$(versions)"

log "a second clone finds nothing to do"
before=$(instances web)
new_clone "$remote"
with_secrets=("${in_clone[@]}" "HERD_SSH_KEY=$ci_key" "HERD_VAULT_KEY=$vault_key")
expect 0 workstation "${with_secrets[@]}" bash ci/deploy.sh
assert_matches '^No changes\.'
assert_equal "the containers" "$before" "$(instances web)"
assert_empty "the images of the runner" on workstation docker image ls --quiet
assert_clone_is_unchanged

log "repeating the run of the first commit is refused"
on workstation git -C /root/clone checkout --quiet HEAD~
refused "These commits would be undone" "${with_secrets[@]}" bash ci/deploy.sh
assert_equal "the containers" "$before" "$(instances web)"

log "a pull request with outdated generated files fails"
change cluster.herd '"v1"' '"v2"'
propose outdated
((code != 0)) || fail "the workflow has passed"
assert_output HERD7028 "outdated or edited: core/web.sh"
on workstation git switch --quiet main

log "a blank host replaces a dead one, once its key is pinned"
image=$(on ops100 docker inspect --format '{{.Image}}' web)
power_off ops110
rm -rf --one-file-system "${disks:?}/ops110"
new_server ops110 blank
authorize ops110
run_deployment
((code != 0)) || fail "the new host key was accepted"
assert_output "the host key of $(address_of ops110) has changed"
on workstation ssh-keygen -q -R "$(address_of ops110)" -f ci/known_hosts >/dev/null
rm "$source/ci/known_hosts.old"
cat "$home/.ssh/known_hosts" >>"$source/ci/known_hosts"
rm "$home/.ssh/known_hosts"
propose new-host-key
merge_pull_request "$number"
run_deployment
assert_passed
assert_equal "the pages" "new-v1 new-v1" "$(versions)"
assert_equal "the image" "$image" "$(on ops110 docker inspect --format '{{.Image}}' web)"
assert_empty "the images of the runner" on workstation docker image ls --quiet

log "a rollback from another clone, with an image that only the old host has"
new_clone "$remote"
first_commit=$(on workstation git rev-list --max-parents=0 HEAD)
expect 0 workstation "${with_secrets[@]}" herdc rollback --yes --to "$first_commit" --ssh-config ci/ssh_config \
  --identity-file /root/user-key
assert_equal "the pages" "v1 v1" "$(versions)"
assert_empty "the images of the runner" on workstation docker image ls --quiet
