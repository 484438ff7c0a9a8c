# shellcheck shell=bash
# shellcheck disable=SC2034,SC2154 # variables are shared with the scenario
# A Gitea server on the workstation, and act, which runs GitHub workflows against it.

act=$("$harness/conda.sh" act)/act
gitea=$("$harness/conda.sh" gitea)/gitea
actionlint=$("$harness/conda.sh" actionlint)/actionlint
check_jsonschema=$("$harness/conda.sh" check-jsonschema)/check-jsonschema
require jq busybox shellcheck

forge=http://127.0.0.1:3000
repository=ops/shop

api() { # METHOD PATH [JSON]
  on workstation curl --silent --show-error --fail-with-body --request "$1" --header "Authorization: token $token" \
    --header 'Content-Type: application/json' --data "${3-}" "$forge/api/v1/$2"
}

# Gitea refuses to run as root.
start_forge() {
  local -a run_gitea=(on workstation runuser -u nobody -- env HOME=/tmp/gitea "$gitea" --work-path /tmp/gitea)
  on workstation install -d -o nobody /tmp/gitea /tmp/gitea/custom /tmp/gitea/custom/conf
  printf '%s\n' '[server]' 'HTTP_ADDR = 127.0.0.1' "ROOT_URL = $forge/" 'DISABLE_SSH = true' '[database]' \
    'DB_TYPE = sqlite3' '[security]' 'INSTALL_LOCK = true' '[cron.update_checker]' 'ENABLED = false' |
    on workstation install -o nobody /dev/stdin /tmp/gitea/custom/conf/app.ini
  "${run_gitea[@]}" migrate >"$WORK/gitea-setup.log"
  "${run_gitea[@]}" admin user create --username ops --password password --email ops@example.com \
    --must-change-password=false >>"$WORK/gitea-setup.log"
  token=$("${run_gitea[@]}" admin user generate-access-token --username ops --scopes all --raw)
  start gitea "${run_gitea[@]}" web
  wait_for 120 Gitea api GET version
  api POST user/repos '{"name": "shop", "default_branch": "main"}' >/dev/null
  remote=http://ops:$token@${forge#*//}/$repository.git
}

# merge_pull_request NUMBER: Gitea first checks for conflicts in the background.
merge_pull_request() {
  wait_for 60 "the merge" api POST "repos/$repository/pulls/$1/merge" '{"Do": "merge"}'
  on workstation git switch --quiet main
  on workstation git pull --quiet --ff-only "$remote" main
}

# propose BRANCH: commits the working tree, opens a pull request, and runs its workflow. Sets $number.
propose() {
  on workstation git switch --quiet --create "$1"
  commit "$1"
  on workstation git push --quiet "$remote" "$1"
  api POST "repos/$repository/pulls" "{\"base\": \"main\", \"head\": \"$1\", \"title\": \"$1\"}" |
    jq '{action: "opened", number, pull_request: .}' >"$home/event.json"
  number=$(jq .number "$home/event.json")
  new_clone "$remote"
  on workstation git -C /root/clone switch --quiet "$1"
  run_workflow pull_request
}

# run_workflow EVENT [OPTION…]: sets $code and $output.
run_workflow() {
  run workstation "${in_clone[@]}" "$act" "$@" --eventpath /root/event.json --platform ubuntu-latest=-self-hosted \
    --artifact-server-addr 127.0.0.1 --no-cache-server --secret "GITHUB_TOKEN=$token" \
    --env "GITHUB_SERVER_URL=$forge" --env "GITHUB_API_URL=$forge/api/v1" --env "GITHUB_REPOSITORY=$repository" \
    --env PATH=/usr/bin:/bin
}

assert_passed() { ((code == 0)) || fail "the workflow has failed: $output"; }
comment_of() { api GET "repos/$repository/issues/$1/comments" | jq --raw-output '.[].body'; }

# authorize HOST
authorize() { on "$1" tee --append /home/admin/.ssh/authorized_keys <<<"$ci_public_key" >/dev/null; }
