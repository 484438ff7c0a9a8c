#!/usr/bin/env bash
# Checks every generated script of the examples and golden cases with `bash -n` and shellcheck.
set -euo pipefail
# shellcheck source=tests/harness/sandbox.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../harness/sandbox.sh"

require_herdc
require bash shellcheck
work_directory
cd "$root"
build_projects "$WORK" examples/*/ tests/golden/*/*/

# Scripts are recognized by their first line, because some have no .sh suffix. Identical copies are checked once.
mapfile -t scripts < <(
  find "$WORK" stdlib -type f -print0 |
    xargs -0 --no-run-if-empty grep -lZE -m 1 '^#!.*\b(ba|da)?sh\b|^# shellcheck shell=' |
    xargs -0 --no-run-if-empty sha256sum | LC_ALL=C sort | uniq -w 64 | cut -c 67-
)
((${#scripts[@]})) || fail "no generated script was found"
status=0
for script in "${scripts[@]}"; do
  bash -n "$script" || status=1
done
# Ignore this repository's shellcheck configuration, because users do not have it. SC2016 warns about `$` in single
# quotes, which is always intended in generated data.
shellcheck --norc --exclude=SC2016 "${scripts[@]}" || status=1
# The linked files of the runtime disable shellcheck, so it checks their sources.
shellcheck runtime/*/*.sh runtime/*/*/*.sh || status=1
for script in stdlib/*/*.pl; do
  perl -c "$script" 2>/dev/null || { perl -c "$script" || status=1; }
done
perl "$integration/syntax/ensemble.pl" || status=1
# Scripts with a shebang must be executable.
while IFS= read -r script; do
  printf '%s begins with #! and is not executable\n' "$script"
  status=1
done < <(find "$WORK" -path '*/core/*.sh' -o -path '*/images/build.sh' -o -name prepare.sh 2>/dev/null |
  while IFS= read -r file; do
    if head -c 2 "$file" | grep -q '#!' && [[ ! -x $file ]]; then printf '%s\n' "$file"; fi
  done)
printf '%d scripts\n' "${#scripts[@]}"
exit "$status"
