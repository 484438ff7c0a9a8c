#!/usr/bin/env bash
# Runs on the virtual host of haproxy.sh. Installs the scripts where the image has them, checks every configuration with
# HAProxy, and executes pytest. Usage: machine.sh WORK [PYTEST_OPTION…].
set -euo pipefail

WORK=$1
# shellcheck source=tests/harness/sandbox.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../../harness/sandbox.sh"

"$integration/proxy/rig/install.sh" "$WORK/tree"

certificate() { # FILE NAME
  openssl req -x509 -newkey rsa:2048 -nodes -days 2 -subj "/CN=$2" -addext "subjectAltName=DNS:$2" \
    -keyout "$WORK/key" -out "$WORK/crt" 2>/dev/null
  cat "$WORK/crt" "$WORK/key" >"$1"
}

log "haproxy -c accepts every configuration without warnings"
mkdir -p /run/secrets
certificate "$WORK/some.pem" any.example.com
for file in "$WORK"/all/*/*.cfg; do
  { grep -o '/run/secrets/[A-Za-z0-9_.-]*' "$file" || true; } | sort -u | while read -r secret; do
    cp "$WORK/some.pem" "$secret"
  done
  { grep -o 'http_auth([^)]*)' "$file" || true; } | sed 's/http_auth(\(.*\))/userlist \1/' | sort -u >"$WORK/users.cfg"
  haproxy -c -q -f "$file" -f "$WORK/users.cfg" >"$WORK/check.out" 2>&1 || fail "$file: $(cat "$WORK/check.out")"
  if grep -v '^\[NOTICE\]' "$WORK/check.out"; then fail "$file: HAProxy printed a warning"; fi
  rm -f /run/secrets/*
done

certificate "$WORK/first.pem" mesos.example.com
certificate "$WORK/second.pem" wiki.example.com
exec env WORK="$WORK" python3 -B -m pytest "$integration/proxy/haproxy" "${@:2}"
