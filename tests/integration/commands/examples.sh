#!/usr/bin/env bash
# Every example compiles, a second build writes nothing, and the committed generated directory is up to date.
set -euo pipefail
# shellcheck source=tests/harness/sandbox.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../harness/sandbox.sh"

require_herdc
work_directory

# tree DIRECTORY: prints each file's digest, executable bit and path. Git stores no other mode bits.
tree() {
  (cd "$1" && find . -type f -print0 | LC_ALL=C sort -z |
    while IFS= read -r -d '' path; do
      printf '%s %s %s\n' "$(sha256sum <"$path")" "$([[ -x $path ]] && echo x)" "$path"
    done)
}

committed=factual # also listed in .gitignore
status=0
count=0
for herd in "$root"/examples/*/cluster.herd; do
  example=$(dirname "$herd")
  name=$(basename "$example")
  cp -r "$example" "$WORK/$name"
  rm -rf "$WORK/$name/generated"
  if ! "$root/examples/build.sh" "$HERDC" "$WORK/$name" --locked >"$WORK/out" 2>&1; then
    printf '%s does not compile: %s\n' "$name" "$(cat "$WORK/out")"
    status=1
    continue
  fi
  if [[ $name == "$committed" ]]; then
    if ! diff <(tree "$example/generated") <(tree "$WORK/$name/generated"); then
      printf 'examples/%s/generated is out of date; run examples/run.sh %s\n' "$name" "$name"
      status=1
      continue
    fi
    rm -rf "$WORK/$name/generated"
    cp -r --preserve=mode,timestamps "$example/generated" "$WORK/$name/generated"
  fi
  before=$(cd "$WORK/$name" && find . -printf '%p %i %T@\n' | LC_ALL=C sort)
  "$root/examples/build.sh" "$HERDC" "$WORK/$name" --locked >"$WORK/out" 2>&1 || status=1
  after=$(cd "$WORK/$name" && find . -printf '%p %i %T@\n' | LC_ALL=C sort)
  if [[ $before != "$after" ]]; then
    printf '%s: a second build wrote something:\n' "$name"
    diff <(echo "$before") <(echo "$after") || true
    status=1
  fi
  "$root/examples/show.sh" "${HERDC%/*}" "$WORK/$name" >"$WORK/$name.shown"
  grep -q '^Source: ' "$WORK/$name.shown" || fail "$name: examples/show.sh shows no source"
  (($(wc -l <"$WORK/$name.shown") <= 68)) || fail "$name: examples/run.sh would end with more than 70 lines"
  count=$((count + 1))
done
for text in 'service zookeeper {' 'FROM ' '--memory=2g' 'zk://ops100' '"instances": 2' 'elected_time' 'Three images'; do
  grep -qF -- "$text" "$WORK/factual.shown" || fail "examples/show.sh does not show $text"
done
((count)) || fail "no example was found"
printf '%d examples\n' "$count"
exit "$status"
