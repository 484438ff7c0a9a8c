#!/usr/bin/env bats
# shellcheck disable=SC2016,SC2154
# The script with the rule of the ledger must find the same conflicts as herdc; see unit/model_ledger_test.cpp.
load harness

script=$repository/runtime/ledger/conflicts.awk

# Writes a directory for each edit of the table, with the files title, old, new, allowed and conflicts.
setup_file() {
  cd "$BATS_FILE_TMPDIR" || return
  awk '
    function add(name, text) {
      print text >>(edit "/" name)
      close(edit "/" name)
    }
    /^(#|$)/ { next }
    { rest = entry = substr($0, length($1) + 2) }
    $1 == "=" {
      edit = NR
      system("mkdir " edit " && cd " edit " && touch old new allowed conflicts")
      add("title", rest)
    }
    $1 == "allow" { add("allowed", rest) }
    { gsub(/ /, "\t", entry); gsub(/~/, " ", entry) }
    $1 ~ /^[-.!]$/ { add("old", entry) }
    $1 ~ /^[.+]$/ { add("new", entry) }
    $1 == "!" { add("conflicts", entry) }' "$repository/tests/ledger/edits.txt"
}

# check_edits AWK...
check_edits() {
  local edit found wrong=''
  local -a allowed
  for edit in "$BATS_FILE_TMPDIR"/[0-9]*; do
    mapfile -t allowed <"$edit/allowed"
    found=$(LC_ALL=C "$@" -f "$script" "$edit/old" "$edit/new" "${allowed[@]}" | sort)
    if [[ $found != "$(sort "$edit/conflicts")" ]]; then
      wrong+=$'\n'"$(<"$edit/title"): found ${found:-nothing}"
    fi
  done
  [[ -z $wrong ]] || fail "$wrong"
}

@test "each edit has the conflicts of the table" {
  check_edits awk
}

@test "the awk of BusyBox agrees" {
  command -v busybox >/dev/null || skip 'busybox is not installed'
  check_edits busybox awk
}

@test "the awk of macOS agrees" {
  command -v original-awk >/dev/null || skip 'original-awk is not installed'
  check_edits original-awk
}

@test "comments are ignored, and a missing ledger is an error" {
  write_file "$FAKE/old" $'# db\tdata\t/old\th1\t/srv/old\told' $'db\tdata\t/data\th1\t/srv/db\trows'
  write_file "$FAKE/new" $'db\tworkload\tservice'
  run_bash ledger/conflicts 'print_ledger_conflicts "$@"' "$FAKE"/{old,new}
  assert_equal $'db\tdata\t/data\th1\t/srv/db\trows' "$stdout"
  run_bash ledger/conflicts 'print_ledger_conflicts "$@"' "$FAKE"/{missing,new}
  assert_status 2
}
