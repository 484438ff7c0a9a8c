# shellcheck shell=bash disable=SC2016,SC2154 # a part of ../kubernetes_launch.sh; each `$` in quotes is literal
log "a job without a schedule runs once for each definition"
printf '#!/bin/sh\necho "migrated $(cat /db/version)"\nexit $STATUS\n' >migrate.sh
chmod +x migrate.sh
declare_only <<'END'
job migrate from brief {
  args = ["/db/migrate.sh"]
  env { STATUS = 3 }
  config { files = ["migrate.sh"], to = "/db", content { version = "1" } }
}
job analyze from brief { args = ["true"], after = [migrate] }
job tick from brief { args = ["echo", "ticked"], schedule = "* * * * 1-7" }
job restore from brief {
  args     = ["sh", "-c", "echo restored $WORD $0; cat /conf/word", "as \(word)"]
  schedule = "manual"
  env { WORD = word }
  config { to = "/conf", content { word = to_json(["in \(word)"]) } }
  allow HERD3043 because "a test"
}
END
launch 1
assert_output 'k8s/migrate: run' 'migrated 1' 'k8s/migrate failed' 'k8s/analyze is skipped' 'k8s/tick: add'
[[ $output != *'analyze: run'* ]] || fail "a job has run after a failed one: $output"
launch 1 migrate
assert_output 'k8s/migrate: run' 'migrated 1'
edit 'STATUS = 3' 'STATUS = 0'
launch 0
assert_output 'k8s/migrate: succeeded' 'k8s/analyze: succeeded'
launch 0
assert_output 'k8s/migrate: keep' 'k8s/tick: keep' 'k8s/restore: keep'
edit 'version = "1"' 'version = "2"'
launch 0 migrate
launch 0 --logs migrate
[[ $output == *'migrated 2' && $output != *'migrated 1'* ]] || fail "the earlier Jobs remain: $output"

log "jobs run on demand and on their schedule"
HERD_SECRETS='' launch 0 --run restore
assert_output 'restored rotated as rotated' '"in rotated"'
launch 0 --run migrate
assert_output 'migrated 2'
launch 0 --status restore migrate
assert_output 'k8s/restore: succeeded, up to date; last run' 'k8s/migrate: succeeded, up to date'
has_ticked() { on_node generated/demo/kubernetes/launch.sh --logs tick | grep ticked; }
wait_for 300 "the scheduled run" has_ticked

log "a request whose response is lost is retried, but starts no second run"
mkdir "$WORK/flaky"
cat >"$WORK/flaky/kubectl" <<END
#!/bin/bash
"$WORK/bin/kubectl" "\$@" || exit
[[ \$5 != @(get|apply|create) ]] || ! mkdir "$WORK/flaky/\$5" 2>/dev/null
END
chmod +x "$WORK/flaky/kubectl"
PATH=$WORK/flaky:$PATH launch 0 --run restore
[[ -d $WORK/flaky/create ]] || fail "no request has failed"
assert_equal "the number of runs" 2 "$(kube get jobs --selector app.kubernetes.io/name=restore --output name | wc -l)"
