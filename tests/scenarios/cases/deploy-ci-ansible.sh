# shellcheck shell=bash
# shellcheck disable=SC2154 # run.sh sets the variables
# Pull requests that change only sources, and are released after their merge. act runs the workflow of
# `herdc init --ci github-ansible` against a Gitea server, and then the job of docs/how-to/app-repositories.md.
# shellcheck source=tests/harness/rigs/forge.sh
source "$harness/rigs/forge.sh"
require ansible-playbook openssl

machines=(ops100 ops110)
start_machines blank
private=$network.1:5000
password=$secret_marker-registry

start_registry() {
  local host config
  openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=registry \
    -addext "subjectAltName=IP:${private%:*}" -keyout "$WORK/key.pem" -out "$WORK/ca.crt" 2>/dev/null
  for host in workstation "${machines[@]}"; do
    on "$host" install -D /dev/stdin "/etc/docker/certs.d/$private/ca.crt" <"$WORK/ca.crt"
  done
  config=$(private_registry "$private" "$WORK/registry" "$password" \
    "tls: { certificate: $WORK/ca.crt, key: $WORK/key.pem }")
  start registry nsenter --net="$switch" docker-registry serve "$config"
  wait_for 20 "the registry" on workstation sh -c "echo $password | docker login -u ci --password-stdin $private"
}

# Runs the workflow for the head of `main`, with the secrets of the environment.
release() {
  api GET "repos/$repository" | jq '{ref: "refs/heads/main", repository: .}' >"$home/event.json"
  new_clone "$remote"
  on workstation git -C /root/clone remote set-url origin "$forge/$repository.git"
  run_workflow push --secret "HERD_SSH_KEY=$ci_key" --secret "HERD_VAULT_KEY=$vault_key" \
    --secret "HERD_PUSH_TOKEN=$token" --secret "API_TOKEN=$secret_marker-api"
  assert_passed
  assert_no_secret "the log of the job" "PLAY RECAP" <<<"$output"
  on workstation git pull --quiet --ff-only "$remote" main
  assert_equal "the author of the newest commit" herdc "$(on workstation git log -1 --format=%an)"
}

# propose_from_base BRANCH FILE OLD NEW: the pull request must pass its check, and change only that file.
propose_from_base() {
  change "${@:2}"
  propose "$1"
  assert_passed
  [[ $(comment_of "$number") == *replace*web* ]] || fail "the comment lacks the plan: $(comment_of "$number")"
  assert_equal "the changed files" "$2" "$(files_of "$number")"
  on workstation git switch --quiet main
}

files_of() { api GET "repos/$repository/pulls/$1/files" | jq --raw-output '[.[].filename] | join(" ")'; }
api_page() { from_host ops100 curl --silent --max-time 10 "http://$(address_of ops100):8081/"; }

# --- The app's repository ---

start_registry
mkdir -p "$home/api/.github/workflows"
cp /usr/bin/busybox "$home/api/"
printf api-1 >"$home/api/index.html"
printf '%s\n' 'FROM scratch' 'COPY busybox index.html /' 'CMD ["/busybox", "httpd", "-f", "-p", "8080", "-h", "/"]' \
  >"$home/api/Dockerfile"
# shellcheck disable=SC2016 # these are the fences of Markdown
sed -n '/^```yaml .github/,/^```$/{/^```/!p}' "$root/docs/how-to/app-repositories.md" |
  sed "s|registry.example.com|$private|; s|acme/infrastructure|$repository|" >"$home/api/.github/workflows/release.yml"
expect 0 workstation sh -ec "docker build --tag $private/acme/api:v1 /root/api && docker push $private/acme/api:v1"

# --- The project ---

rm -r "${source:?}"/{web,web.vault,generated,herd.lock}
cp -rT "$light/project" "$source"
cp /usr/bin/busybox "$source/web/"
echo 'first=a' >"$source/web/first.sh"
echo 'second=a' >"$source/web/second.sh"
change web/Dockerfile serve.sh '*.sh'
# shellcheck disable=SC2016 # the container's shell expands these
change web/serve.sh 'printf %s "$VERSION"' '. /bin/first.sh && . /bin/second.sh && printf %s "$first-$second-$VERSION"'
change cluster.herd '100..100 step 10]"' '100..110 step 10]", ssh { user = "admin" }'
change cluster.herd '"test.example.com" }' "\"test.example.com\"
  registry = \"$private\"
  trusted_publishers = [\"$private/acme\"]
  login \"$private\" { username = \"ci\", password = registry-password }
}"
declare_in_project <<END

secret registry-password {}
secret token { from_env = "API_TOKEN" }

service web from small {
  on      = ops
  secrets = [token]
  env { VERSION = "v1" }
  ports { http = 8080 }
  health { path = "/", start_period = 1s, interval = 1s }
}

service api from small {
  image       = "$private/acme/api:v1"
  on          = "ops100"
  replication = "stateless"
  ports { http = { listen = 8080, host_port = 8081 } }
}
END
printf %s "$password" | store_secret registry-password
expect 0 workstation herdc fmt
expect 0 workstation herdc lock
on workstation docker logout "$private" >/dev/null

log "all workflows are valid"
cp -r "$source" "$home/gitlab"
expect 0 workstation herdc init --ci gitlab-ansible /root/gitlab
expect 0 workstation herdc init --ci github-ansible
(cd "$source" && "$actionlint" && "$actionlint" "$home/api/.github/workflows/release.yml" && shellcheck ci/*.sh)
"$check_jsonschema" --quiet --builtin-schema vendor.gitlab-ci "$home/gitlab/.gitlab-ci.yml"
[[ $output =~ HERD_SSH_KEY:\ the\ contents\ of\ ([^,]*), ]]
ci_key=$(on workstation cat "${BASH_REMATCH[1]}")
ci_public_key=$(on workstation cat "${BASH_REMATCH[1]}.pub")
for host in "${machines[@]}"; do authorize "$host"; done

# The runner has none of the user's keys.
vault_key=$(cat "$home"/.config/herdc/keys/*)
rm -r "$home"/{.config/herdc,.ssh/id_ed25519,.ssh/known_hosts,environment}

start_forge
on workstation git switch --quiet --create main
commit first
on workstation git push --quiet "$remote" main

log "the first push is released, although it has no generated file"
release
assert_equal "the pages" "a-a-v1 a-a-v1" "$(versions)"
assert_equal "the secret" "$secret_marker-api" "$(on ops110 docker exec web cat /run/secrets/token)"

log "three pull requests from one base"
propose_from_base first web/first.sh =a =b
propose_from_base second web/second.sh =a =c
propose_from_base variable cluster.herd '"v1"' '"v2"'

log "each merges after the release of the previous one"
number=0
for page in b-a-v1 b-c-v1 b-c-v2; do
  merge_pull_request $((++number))
  release
  assert_equal "the pages" "$page $page" "$(versions)"
done

log "the playbook refuses code that has not been built"
change web/first.sh =b =d
echo "$vault_key" >"$home/vault-key"
refused --status 2 "web would run old code" env API_TOKEN=unused ansible-playbook \
  --inventory generated/e2e/ansible/{inventory.yml,site.yml} --extra-vars @ci/secrets.yml \
  --vault-password-file /root/vault-key </dev/null
on workstation git checkout --quiet .

log "a release of the second repository arrives as the change of one pin"
printf api-2 >"$home/api/index.html"
on workstation sh -ec 'cd /root/api; git init --quiet; git add .; git commit --quiet --message api; git tag v2'
echo '{"ref": "refs/tags/v2"}' >"$home/event.json"
in_clone=(env --chdir=/root/api)
run_workflow push --var REGISTRY_USER=ci --secret "REGISTRY_PASSWORD=$password" --secret "INFRASTRUCTURE_TOKEN=$token"
assert_passed
in_clone=(env --chdir=/root/clone)
on workstation docker logout "$private" >/dev/null
assert_equal "the changed files" "cluster.herd herd.lock" "$(files_of 4)"
before=$(instances web)
merge_pull_request 4
assert_equal "the changed lines" $'1\t1\tcluster.herd' "$(on workstation git diff --numstat HEAD~ -- cluster.herd)"
assert_equal "the page of the app" api-1 "$(api_page)"
release
assert_equal "the page of the app" api-2 "$(api_page)"
assert_equal "the containers of web" "$before" "$(instances web)"

log "the forge has started a run for each merge, and none for a release"
api GET "repos/$repository/actions/runs" | jq --raw-output '.workflow_runs[].head_sha' >"$WORK/runs"
assert_equal "the merges with a run" 4 "$(on workstation git rev-list --merges HEAD | grep -cFf "$WORK/runs")"
assert_equal "the releases with a run" "" "$(on workstation git rev-list --author=herdc HEAD | grep -Ff "$WORK/runs")"
