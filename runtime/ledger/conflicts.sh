# shellcheck shell=bash
# Writing and comparing ledgers, which docs/reference/ledger.md describes.

# print_ledger_entry WORKLOAD KIND [COLUMN...]
print_ledger_entry() {
  local IFS=$'\t'
  printf '%s\n' "$*"
}

# print_ledger_conflicts OLD_FILE NEW_FILE [NAME...]: prints the sorted entries of the old ledger that the new one must
# have, but lacks. The NAMEs are those of --allow-data-change.
print_ledger_conflicts() { LC_ALL=C awk "${runtime_files['ledger/conflicts.awk']}" "$@" | LC_ALL=C sort; }
