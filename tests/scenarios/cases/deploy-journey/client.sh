# The client, which writes notes through the proxy on ops100.

writes=$WORK/client.log # a line "START END NOTE STATUS" for each request, with the times in seconds since 1970
period_start=0          # the requests before this time have been judged

# request HOST PATH [CURL_OPTION…]
request() { at_switch curl --silent --max-time 10 "${@:3}" "http://$(address_of "$1")/$2"; }

write_notes() {
  local note began status
  for ((note = 1; ; ++note)); do
    began=$EPOCHREALTIME
    status=$(request ops100 "$note" --request PUT --output /dev/null --write-out '%{http_code}') || true
    echo "$began $EPOCHREALTIME $note $status"
    sleep 0.5
  done
}

# print_acknowledged [END]: prints the notes of this period that the app has confirmed, before END if that is given.
print_acknowledged() {
  awk -v start="$period_start" -v end="${1:-1e12}" '$4 == 200 && $1 >= start && $2 < end { print $3 }' "$writes"
}

has_written_since() { awk -v time="$1" '$4 == 200 && $1 >= time { ++count } END { exit count < 3 }' "$writes"; }
await_writes() { wait_for 30 "new writes" has_written_since "$EPOCHREALTIME"; }

declare -A expected=([rows]=$WORK/expected-rows [uploads]=$WORK/expected-uploads) # the notes of earlier periods

start_client() {
  touch "${expected[@]}"
  start client write_notes
  await_writes
}

# assert_kept rows|uploads [LOST_FROM LOST_UNTIL]: the site has each acknowledged note, except for those between these
# times.
assert_kept() {
  local kind=$1
  print_acknowledged "${2-}" >>"${expected[$kind]}"
  if (($# > 1)); then
    period_start=$3 print_acknowledged >>"${expected[$kind]}"
  fi
  request ops100 "$kind" --fail >"$WORK/stored"
  assert_empty "the lost $kind" comm -23 <(sort -u "${expected[$kind]}") <(sort -u "$WORK/stored")
}

# announced_time VOLUME: prints the time of the backup that the last deployment has restored.
announced_time() {
  [[ $deployment_log =~ The\ latest\ backup\ of\ $1\ is\ from\ ([0-9: -]+\ UTC) ]] ||
    abort "no time is announced for $1"
  date --date "${BASH_REMATCH[1]}" +%s
}

# assert_restored rows|uploads VOLUME BACKUP_TIME LOSS_TIME: the restore has announced BACKUP_TIME or a later one, and
# has lost only the notes between that time and the loss.
assert_restored() {
  local kind=$1 volume=$2 announced
  announced=$(announced_time "$volume")
  ((announced >= $3)) || fail "the restore of $volume has used a backup from $(($3 - announced)) s before the latest"
  awk -v time="$announced" 'NR == FNR { end[$3] = $2; next } end[$1] < time' "$writes" "${expected[$kind]}" \
    >"$WORK/restorable"
  mv "$WORK/restorable" "${expected[$kind]}"
  assert_kept "$kind" "$announced" "$4"
}

# end_period NAME: reports the failed requests since the last call, and the time from the first of each series of them
# to the next success.
end_period() {
  report "$1: $(awk -v start="$period_start" '
    $1 < start { next }
    { ++count }
    $4 != 200 { ++failed; if (!since) since = $1 }
    $4 == 200 && since { downtime += $2 - since; since = 0 }
    END { printf "%d of %d requests failed, and the site was down for %.0f s", failed, count, downtime }' "$writes")"
  period_start=$(tail -n 1 "$writes" | cut -d ' ' -f 1)
}

# assert_no_loss NAME: ends a period in which each acknowledged note must have been kept.
assert_no_loss() {
  await_writes
  assert_kept rows
  assert_kept uploads
  end_period "$1"
}
