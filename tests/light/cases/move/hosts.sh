# shellcheck disable=SC2016 # the shells on the hosts expand these
# All kinds of volumes and files move to another host, and back.
expect 0 workstation herdc run save
on ops110 sh -ec 'mkdir /srv/rows/files && cd /srv/rows/files
  echo text >owned && chown 1234:5678 owned && chmod 4750 owned && ln owned hard
  ln -s /etc/passwd link && mkfifo fifo && echo odd >"$(printf "a\nb \377")"
  truncate --size=200M sparse && echo end >>sparse
  cp /bin/true capable && setcap cap_net_raw+ep capable
  echo before >same-size && echo before >same-time
  setfattr -n user.color -v blue owned && setfacl -m u:4321:r same-size'
describe_files() { # HOST
  on "$1" sh -ec 'cd /srv/rows/files
    find . -printf "%p %y %U:%G %m %n %T@ %l\n" | sort
    getfattr --dump --match=- --encoding=hex owned capable same-size
    cat owned same-size same-time
    du --block-size=1M sparse'
}

log "the files that change after the last live copy arrive too, even with the same size and time"
commit_point=$(<"$source/cluster.herd")
declare_on ops120
deploy_until freeze_volumes --move rows
on ops110 sh -ec 'cd /srv/rows/files
  second=$(stat --format=%Y same-size) && echo after! >same-size && touch --date="@$second.5" same-size
  time=$(stat --format=%y same-time) && echo after! >same-time && touch --date="$time" same-time'
refused --status 2 --on ops110 "is moving the data" /var/lib/herd/releases/e2e/services/web/core/web.sh
resume
finish_deployment 0
assert_matches 'web was down for [0-9.]+ s'
assert_serves_on ops120
assert_equal "the files" "$(describe_files ops110)" "$(describe_files ops120)"
assert_equal "the hosts with containers" "ops120 ops120" "$(hosts_of web) $(hosts_of save)"

log "the job has followed, with its history"
assert_equal "the saved tables" "$(on ops110 ls /srv/archive)" "$(on ops120 ls /srv/archive)"
expect 0 workstation herdc status
assert_matches '^ops120 +save .*min ago'

log "nothing starts on the old copy"
echo "$commit_point" >"$source/cluster.herd"
refused "is an old copy of rows" herdc deploy --yes --allow-data-change rows,named,archive,/anonymous
refused "is an old copy of rows" herdc deploy --yes --move rows
expect 0 workstation herdc build
tar -C "$tree" -c . | on ops110 sh -c 'mkdir /root/checkout && tar -C /root/checkout -x'
refused --status 2 --on ops110 "is an old copy" /root/checkout/core/web.sh
refused --status 2 --on ops110 "is an old copy" /root/checkout/core/web.sh --exec --rm -- true
assert_serves_on ops120

log "the data moves back over it"
deploy --move rows --delete-old-copy rows,named,archive,/anonymous
assert_serves_on ops110
expect 1 ops120 test -e /srv/rows/table
deploy --move rows
assert_output "No changes"
