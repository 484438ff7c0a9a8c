#!/usr/bin/env bash
# Installs missing packages, builds herdc and runs one tier of tests.
#
#   tests/run.sh                  The compiler's tests and quick checks by real consumers
#   tests/run.sh --integration    Tests with real daemons, and the slow fault-injection loops
#   tests/run.sh --e2e            Scenarios on several machines with real Docker engines
#   tests/run.sh --all            All three tiers; skips the tests that have passed with the same sources
#   tests/run.sh --smoke          The subset of --integration and --e2e that CI runs
#
#   -R REGEX, -L LABEL            Select tests as in ctest; from all tiers, unless a tier is given
#   -E REGEX, -LE LABEL           Exclude tests as in ctest
#   -j N                          Run N tests at a time (default: the number of CPUs)
#   --preset NAME                 Use another build: dev, release (default) or asan
#   --no-packages                 Do not install packages
#
# A test whose real consumer is not installed is skipped and listed with the reason; with CI=true it fails.
# The last line is "N passed, N failed, N skipped".
# Exit status: 0 if all tests passed, 1 if a test failed, 2 if the tests could not run.
set -euo pipefail

cd "$(dirname "${BASH_SOURCE[0]}")/.."
preset=release
packages=true
jobs=$(nproc)
selection=()
tier=''
all=false
selected=false
excluded='^$'

usage() { sed -n '2,/^set /{/^set /d;s/^# \{0,1\}//;p}' tests/run.sh; }

while (($#)); do
  case $1 in
    --integration | --e2e | --smoke) tier+="|${1#--}" ;;
    --all) all=true ;;
    --preset) preset=${2:?--preset needs a name} && shift ;;
    --no-packages) packages=false ;;
    -LE) excluded+="|${2:?-LE needs a value}" && shift ;;
    -R | -L) selection+=("$1" "${2:?$1 needs a value}") && selected=true && shift ;;
    -E) selection+=("$1" "${2:?$1 needs a value}") && shift ;;
    -j) jobs=${2:?-j needs a number} && shift ;;
    -h | --help) usage && exit 0 ;;
    *) printf 'tests/run.sh: unknown option %s (try --help)\n' "$1" >&2 && exit 2 ;;
  esac
  shift
done

if $all; then
  :
elif [[ -n $tier ]]; then
  selection+=(-L "^(${tier#|})$")
elif ! $selected; then
  excluded+='|^(integration|e2e)$'
fi

sets=(build test)
if $all || [[ $tier == *e2e* ]]; then sets+=(boot cross); fi
if $packages; then tests/packages.sh "${sets[@]}"; fi
tests/build.sh "$preset"

report=$PWD/build/$preset/report.xml
rm -f "$report"
# An interrupted --all continues where it stopped. The record is named after the sources, so any edit starts anew.
record=/dev/null earlier=0
if $all && ((${#selection[@]} == 0)) && [[ $excluded == '^$' ]] && git rev-parse --git-dir &>/dev/null; then
  record=build/$preset/passed-$({ git rev-parse HEAD && git diff HEAD && git ls-files -z --others --exclude-standard | xargs -0r sha256sum; } | sha256sum | cut -c 1-16)
  touch "$record"
  earlier=$(wc -l <"$record")
  remaining=$(ctest --test-dir "build/$preset" --show-only | awk 'FILENAME != "-" { passed[$0]; next }
    $1 == "Test" && $2 ~ /^#/ && !($3 in passed) { printf ",%d", substr($2, 2) }' "$record" -)
  ((earlier == 0)) || printf '%d tests have already passed; delete %s to repeat them\n' "$earlier" "$record"
  [[ -n $remaining ]] || { printf '%d passed, 0 failed, 0 skipped\n' "$earlier" && exit 0; }
  selection=(-I "0,0,0$remaining")
fi

# ctest's own exit code says only "something failed"; the report says what.
ctest --test-dir "build/$preset" -j "$jobs" --output-on-failure --no-tests=error --output-junit "$report" \
  --test-output-size-passed 100000 -LE "$excluded" "${selection[@]}" | while IFS= read -r line; do
  printf '%s\n' "$line"
  [[ ! $line =~ ^\ *[0-9]+/[0-9]+\ Test\ +#[0-9]+:\ ([^ ]+)\ [.\ ]*\ Passed\  ]] || echo "${BASH_REMATCH[1]}" >>"$record"
done || true
[[ -s $report ]] || { printf 'tests/run.sh: ctest wrote no report\n' >&2 && exit 2; }

ci=0
if [[ ${CI-} == true ]]; then ci=1; fi
awk -v ci="$ci" -v passes="$earlier" -f tests/summary.awk "$report"
