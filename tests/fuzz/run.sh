#!/usr/bin/env bash
# Builds the fuzzers with Clang, AddressSanitizer and UndefinedBehaviorSanitizer, and runs one on each CPU.
#
#   tests/fuzz/run.sh [SECONDS [TARGET…]]    Run each target for SECONDS [default: 300, all targets]
#
# New inputs are kept in build/fuzz/corpus/ for the next run, and failing ones in build/fuzz/failures/.
# To reproduce a failure, pass its file to build/fuzz/tests/fuzz/fuzz_TARGET. Shrink it with -minimize_crash=1, and
# commit it to tests/fuzz/corpus/TARGET/ with the fix. targets.h describes the targets and their invariants.
# Exits with status 1 if a target fails.
set -euo pipefail

cd "$(dirname "${BASH_SOURCE[0]}")/../.."
seconds=${1:-300}
targets=("${@:2}")
if ((${#targets[@]} == 0)); then
  targets=(ignore_file dockerfile archive formatter compilation host_report import language_server)
fi

tests/packages.sh build fuzz
tests/build.sh fuzz fuzzers
work=build/fuzz
python3 -B tests/fuzz/seeds.py "$work/seeds"
mkdir -p "$work/failures"

# fuzz TARGET: exits with status 1 if the target fails.
fuzz() {
  local target=$1
  # Leaks are still reported at the end. To find them earlier, libFuzzer would run many inputs twice.
  local -a options=(-max_total_time="$seconds" -max_len=16384 -timeout=10 -detect_leaks=0 -print_final_stats=1)
  mkdir -p "$work/corpus/$target"
  if [[ -f $work/seeds/$target.dict ]]; then options+=(-dict="$work/seeds/$target.dict"); fi
  printf '%s: running for %d s; the log is %s\n' "$target" "$seconds" "$work/$target.log"
  if "$work/tests/fuzz/fuzz_$target" "${options[@]}" -artifact_prefix="$work/failures/$target-" \
    "$work/corpus/$target" "tests/fuzz/corpus/$target" "$work/seeds/$target" >"$work/$target.log" 2>&1; then
    printf '%s: no failures in %s executions\n' "$target" \
      "$(sed -n 's/^stat::number_of_executed_units: *//p' "$work/$target.log")"
  else
    grep -E 'internal error|runtime error|^SUMMARY|Test unit written' "$work/$target.log" || true
    printf '%s: failed; after the fix, add the input to tests/fuzz/corpus/%s/\n' "$target" "$target"
    return 1
  fi
}

export -f fuzz
export work seconds
# shellcheck disable=SC2016 # the inner shell expands it
printf '%s\n' "${targets[@]}" | xargs -n 1 -P "$(nproc)" bash -c 'fuzz "$1"' - || exit 1
