# shellcheck shell=bash
# Starts Docker on the virtual host of ownership.sh, and plays the caller of machines/deploy.sh.
WORK=$1
# shellcheck source=tests/harness/sandbox.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../../harness/sandbox.sh"
trap 'exit 143' TERM
PATH=/usr/sbin:/usr/bin # /usr/local may have another Docker client

start dockerd dockerd --exec-root /run/docker-exec --cgroup-parent "/${WORK##*/}"
dockerd=$started
trap '"$docker" ps --all --quiet | xargs -r "$docker" rm --force >/dev/null || true; stop "$dockerd"' EXIT
wait_for 60 "dockerd" "$docker" version

# import_image NAME [OPTION…]
import_image() { tar -C /usr/bin -c busybox | "$docker" import "${@:2}" - "$1" >/dev/null; }
import_image tiny --change 'LABEL org.herdc.built-for=shop org.herdc.gate=evil org.herdc.job=evil'

host=box1 token=first project=1 release='' sent=/run/sent
holder='{"user":"ada","machine":"desk","pid":"7","since":"today"}'

# compile ENVIRONMENT [SED]: compiles an edited copy of the source, and sends the result to $sent.
compile() {
  local -a scripts
  rm -rf /tmp/project "$sent"
  mkdir -p /tmp/project "$sent/secrets"
  sed -E "${2-}" "$integration/services/ownership/cluster.herd" >/tmp/project/cluster.herd
  jq --arg id "$(printf %032d "$project")" '.project_id = $id' \
    "$root/examples/factual/herd.lock" >/tmp/project/herd.lock
  "$WORK/herdc" build --env "$1" /tmp/project/cluster.herd >/tmp/log 2>&1 || fail "$(</tmp/log)"
  cp -r /tmp/project/generated/*/ "$sent/tree"
  mapfile -t owner < <(jq --raw-output '.name, .identity' "$sent/tree/ansible/cluster.json")
  printf '%s\n' keep service hunt 'hunter2' >"$sent/secrets/password"
  (cd "$sent/tree" && sha256sum core/*.sh ./*.conf runtime/* >SHA256SUMS)
  release=$(sha256sum <"$sent/tree/SHA256SUMS" | cut -c -16)
  mapfile -t scripts < <(grep -l '^definition()' "$sent"/tree/core/*.sh)
  "$docker" tag tiny "$(script_image "${scripts[@]}" | sort -u)"
}

# Makes `run` and `expect` write standard output to /tmp/reports, and standard error to /tmp/log.
capture() {
  local status=0
  "$@" >/tmp/reports 2>/tmp/log || status=$?
  output=$(cat /tmp/reports /tmp/log | tr -d '\0')
  return "$status"
}

# call STATUS OPERATION [ARG…]
call() { expect "$1" bash "$sent/tree/machines/deploy.sh" "${owner[@]}" "$host" "$token" "${@:2}"; }

logged() { grep -qF -- "$1" /tmp/log /tmp/reports || fail "the output lacks \`$1\`: $(cat /tmp/reports /tmp/log)"; }

reported() { jq -es "any($1)" /tmp/reports >/dev/null || fail "no report has $1: $(cat /tmp/reports /tmp/log)"; }

deploy() { # SERVICE…
  local name
  call 0 identify "$@"
  call 0 lock "$holder" ''
  call 0 deliver "$release"
  for name in "$@"; do call 0 update "$release" "$name"; done
  call 0 unlock
}

in_db() { "$docker" exec db /busybox sh -c "$1"; }
assert_row() { [[ $(in_db "/busybox cat $1") == row ]] || fail "$1 is lost"; }
pet() { "$docker" run --detach --init --name "$@" tiny /busybox sleep 9999 >/dev/null; } # NAME [OPTION…]
