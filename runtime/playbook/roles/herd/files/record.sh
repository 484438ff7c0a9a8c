# shellcheck shell=bash
# Applies the ledger and the hosts' deployment records to a run of the playbook. It runs on the control node, so it
# needs only Bash 3.2. record.awk describes the facts on the standard input, and what each operation prints.
#
#   bash record.sh check|prepare|finish <FACTS
#
# `prepare` and `finish` print the hosts that need a new record on one line, and then that record.
set -euo pipefail
export LC_ALL=C
operation=$1
programs=$(dirname -- "$0")
readonly max_serial=4294967295

work=$(mktemp -d)
trap 'rm -rf -- "$work"' EXIT

digest() {
  if command -v sha256sum >/dev/null; then sha256sum; else shasum -a 256; fi | cut -c 1-64
}

# print_record_facts HOST: a record is the line "SERIAL DIGEST", and the lines that have this digest.
print_record_facts() {
  local file=$work/$1.record serial sum
  read -r serial sum <"$file" || true
  if [[ $(sed -n 2p "$file") == '{'* ]]; then
    printf 'predates\t%s\n' "$1"
  elif [[ ! $serial =~ ^[0-9]{1,10}$ || $sum != "$(sed 1d "$file" | digest)" ]] || ((10#$serial > max_serial)); then
    printf 'damaged\t%s\n' "$1"
  else
    printf 'serial\t%s\t%s\t%s\n' "$1" "$((10#$serial))" "$sum"
    sed 1d "$file" | tr '\0' '\1' | awk -v host="$1" '$0 != "" { print "line\t" host "\t" $0 }'
  fi
}

# Copies the facts, with each record unpacked.
unpack_facts() {
  local line host
  while IFS= read -r line; do
    if [[ $line != $'record\t'* ]]; then
      printf '%s\n' "$line"
      continue
    fi
    line=${line#*$'\t'}
    host=${line%%$'\t'*}
    base64 --decode <<<"${line#*$'\t'}" >"$work/$host.record"
    print_record_facts "$host"
  done
}

# results KIND: prints those results of record.awk.
results() { sed -n "s/^$1 //p" "$work/results" | sort -u; }

# print_next_record STEP: adds STEP to the serial, unless the record is the same as the latest one.
print_next_record() {
  local serial latest_sum sum host
  results line >"$work/body"
  sum=$(digest <"$work/body")
  read -r serial latest_sum <<<"$(results latest)"
  if [[ $sum != "$latest_sum" ]]; then
    serial=$((serial + $1 < max_serial ? serial + $1 : max_serial))
  fi
  printf '%s\n' "$serial $sum" | cat - "$work/body" >"$work/next"
  for host in $(results keeper); do
    cmp -s "$work/next" "$work/$host.record" || printf '%s ' "$host"
  done
  echo
  cat "$work/next"
}

unpack_facts >"$work/facts"
awk -v operation="$operation" -f "$programs/conflicts.awk" -f "$programs/record.awk" -f "$programs/refusals.awk" \
  <"$work/facts" >"$work/results"
case $operation in
  check) sort -u "$work/results" ;;
  prepare) print_next_record 1 ;;
  finish) print_next_record 2 ;; # `prepare` may have used the next one
esac
