#!/usr/bin/env bash
# Runs shellcheck on the repository's own scripts.
set -euo pipefail
# shellcheck source=tests/harness/sandbox.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../harness/sandbox.sh"

require shellcheck git
cd "$root"
mapfile -t scripts < <(
  git ls-files -- .ci cmake/tarball.sh examples/{build,run,show}.sh 'tests/*.sh' 'docs/*.sh' '.pre-commit*' |
    grep -vE '^tests/(golden|light|scenarios|upgrade/corpus)/' |
    xargs --no-run-if-empty grep -lE -m 1 '^#!.*\bbash\b|^# shellcheck shell='
  git ls-files -- 'tests/light/*.sh' 'tests/scenarios/*.sh' # their .shellcheckrc names the shell
)
((${#scripts[@]})) || fail "no script was found"
shellcheck -x "${scripts[@]}"
printf '%d scripts\n' "${#scripts[@]}"
