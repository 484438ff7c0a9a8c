# Two deployments start at once. The first waits for its confirmation on a terminal, and the second runs in another
# checkout.
start_writer
change web/server.pl "'v1'" "'v2'"
mkfifo "$home/keyboard"
exec {keyboard}<>"$home/keyboard"
start deployment on workstation sh -c 'script --quiet --return --command "herdc deploy" /dev/null </root/keyboard'
deployment=$started
wait_for 120 "the confirmation prompt" grep -qiF '[y/N]' "$WORK/deployment.log"
refused "another deployment" sh -c 'cp -a . /root/other && cd /root/other && herdc deploy --yes'
assert_equal "the versions before the confirmation" "v1 v1 v1" "$(versions)"
echo yes >&"$keyboard"
wait "$deployment" || fail "the first deployment failed: $(<"$WORK/deployment.log")"
assert_equal "the versions" "v2 v2 v2" "$(versions)"
assert_no_data_loss --min-members 2
