#!/usr/bin/env bash
# Compares build contexts with a real engine. For each ignore file, `COPY . /` must copy the same files from the source
# directory (plain `docker build` with BuildKit) as images/build.sh puts into the image.
set -euo pipefail
# shellcheck source=tests/harness/sandbox.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../harness/sandbox.sh"

require_herdc
require "$docker" dockerd
isolate "$@"

export PATH=${docker%/*}:$PATH # images/build.sh must use the same client
export HOME=$WORK/home DOCKER_CONFIG=$WORK/home DOCKER_HOST=unix://$WORK/docker.sock
if [[ -d /etc/docker ]]; then
  mount -t tmpfs tmpfs /etc/docker # dockerd writes a key there, and the scenarios check /etc
fi
start dockerd dockerd --data-root "$WORK/data" --exec-root "$WORK/exec" --pidfile "$WORK/dockerd.pid" \
  --host "$DOCKER_HOST" --bridge=none --iptables=false --ip-forward=false --ip-masq=false
trap 'stop "$started"' EXIT
wait_for 60 "dockerd" "$docker" version

app=$WORK/project/app
images=$WORK/project/generated/demo/images
mkdir -p "$app"/{docs/deep,src/docs,temp1,tempAB}
touch "$app"/{README.md,a.md,amd,.hidden,docs/{b.md,keep.txt,deep/c.md},src/{main.go,docs/d.md},temp1/x,tempAB/x}
printf 'FROM scratch\nCOPY . /context/\n' >"$app/Dockerfile"
cat >"$WORK/project/cluster.herd" <<'HERD'
cluster demo { domain = "test.example.com" }
image app { dockerfile = "app/Dockerfile", allow HERD6050 because "the image only lists its context" }
HERD

files_of_image() {
  local container
  container=$("$docker" create "$1" none)
  "$docker" export "$container" | tar -t | sed -n 's|^context/||p' | sort
}

compare() {
  local expected found
  DOCKER_BUILDKIT=1 "$docker" build --quiet --tag expected "$app" >"$WORK/out" 2>&1 || fail "$(cat "$WORK/out")"
  expected=$(files_of_image expected)
  "$HERDC" build "$WORK/project/cluster.herd" >"$WORK/out" 2>&1 || fail "$(cat "$WORK/out")"
  "$images/build.sh" >"$WORK/out" 2>&1 || fail "$(cat "$WORK/out")"
  found=$(files_of_image "$(sed -n 's/.*"id": "\(.*\)".*/\1/p' "$images/built.json")")
  diff <(echo "$expected") - <<<"$found" || fail "the image differs from Docker's"
}

while IFS= read -r patterns; do
  log "$patterns"
  printf '%b' "$patterns" >"$app/.dockerignore"
  compare
done <<'PATTERNS'
*.md\n!README.md
!README.md\n*.md
**/*.md\n!docs/b.md
docs\n!docs/keep.txt
*\n!src\nsrc/docs
*/*.md\ntemp?
**/docs
docs/**\n!docs/deep/**
docs/**/*.md
/docs/\n./src/../a.md\n../amd\n.
\xef\xbb\xbfa.md\r\n# amd\r\n  README.md  \r\n\r\ndocs\r\n! /docs/deep\r\n
[a-c].md\ntemp[^0-9]*\nREADME\\.md
Dockerfile\n.*
PATTERNS

log "Dockerfile.dockerignore replaces .dockerignore, as in BuildKit"
printf 'docs\n' >"$app/.dockerignore"
printf 'src\nDockerfile*\n' >"$app/Dockerfile.dockerignore"
compare
rm "$app/.dockerignore"
compare
