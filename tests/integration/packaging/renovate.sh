#!/usr/bin/env bash
# The real Renovate accepts editors/renovate.json, and finds exactly the references in the sources of a project.
set -euo pipefail
# shellcheck source=tests/harness/sandbox.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../harness/sandbox.sh"
require git jq
PATH=$("$harness/conda.sh" node24):$PATH

readonly version=44.121.2
installation=$root/build/cache/renovate-$version
if [[ ! -e $installation/installed ]]; then
  npm install --prefix "$installation" --ignore-scripts --no-audit --no-fund --loglevel=error "renovate@$version"
  touch "$installation/installed"
fi
PATH=$installation/node_modules/.bin:$PATH

WORK=$(mktemp -d)
trap 'rm -rf "$WORK"' EXIT
cd "$WORK"
cp "$root/editors/renovate.json" .
digest=sha256:$(printf %064d 0)
cat >cluster.herd <<END
use "https://git.example.com/acme/metrics.git?ref=v1.2.0" as metrics
use "other.herd"
cluster shop { debian_tag = "trixie-20261123-slim" }
base proxy {
  repository = "ghcr.io/acme/proxy"
  source     = "https://git.example.com/proxy/Dockerfile"
  tag        = "2.4"
}
base queue { tag = "3.13-alpine", repository = "docker.io/library/rabbitmq" }
image tools { base = "registry.example.com:5000/acme/tools:1.0@$digest", \
  steps = [{ package = { repository = "https://apt.example.com" } }] }
service db { image = "postgres:16.4", env { ADDRESS = "db:5432" } }
service web { image = "acme/web:\\(version)" }
END
mkdir -p generated/shop/images/app vendor/metrics
echo 'FROM docker.io/library/python:3.12' >generated/shop/images/app/Dockerfile
echo 'image x { base = "alpine:3.20" }' >vendor/metrics/metrics.herd
git init --quiet && git add --all

export RENOVATE_BASE_DIR=$WORK/.renovate RENOVATE_X_IGNORE_RE2=true
renovate-config-validator --strict
LOG_FORMAT=json LOG_LEVEL=info renovate --platform=local --dry-run=extract >log || fail "$(tail -n 5 log)"
dependency='"\(.datasource) \(.depName) \(.currentValue) \(.currentDigest // "-")"'
diff - <(jq --raw-output ".packageFiles // empty | .[][].deps[] | $dependency" log | LC_ALL=C sort) <<END
docker docker.io/library/debian trixie-20261123-slim -
docker docker.io/library/rabbitmq 3.13-alpine -
docker ghcr.io/acme/proxy 2.4 -
docker postgres 16.4 -
docker registry.example.com:5000/acme/tools 1.0 $digest
git-tags https://git.example.com/acme/metrics.git v1.2.0 -
END
