# follow_advice USER NEW: runs the command in the last refusal, with the password of MariaDB's root as its input.
follow_advice() {
  local pattern="\`(herdc exec [^\`]*)\`" advice name
  [[ $(tr -s ' \n' ' ' <<<"$output") =~ $pattern ]] || fail "the refusal has no command: $output"
  advice=${BASH_REMATCH[1]//\'USER\'/\'$1\'}
  advice=${advice//-U USER/-U $1}
  expect 0 workstation sh -c "${advice//NEW/$2}" <<<old-root
  read -r _ _ name _ <<<"$advice"
  deploy --skip-check "$name=HERD7053"
}

before=$(instances db maria)
echo new-db >"$home/db"
refused "POSTGRES_PASSWORD has changed" herdc deploy --yes
assert_equal "the containers" "$before" "$(instances db maria)"
follow_advice app new-db
assert_notes db

echo new-maria >"$home/maria"
refused "MARIADB_PASSWORD has changed" herdc deploy --yes
follow_advice app new-maria
wait_for 60 "MariaDB" in_maria 'SELECT 1'
assert_notes maria

echo new-root >"$home/root"
refused "the secret in MARIADB_ROOT_PASSWORD_FILE has changed" herdc deploy --yes
follow_advice root new-root
run_job maria-backup # which logs in as root
