# shellcheck shell=bash disable=SC2034,SC2154 # variables are shared with the harness
# Measures `herdc deploy` with 200 hosts. They are addresses of one server with a real sshd and sudo, on which a stub
# replaces machines/deploy.sh.
machines=(ops100)
start_machines
parallel=32
on ops100 sh -c 'apt-get update && apt-get install --yes --no-install-recommends python3' &>"$WORK/apt.log"
on ops100 ip route add local 10.78.0.0/24 dev lo
on workstation ip route add 10.78.0.0/24 via "$(address_of ops100)"
sed -i 's/^ops100,/10.78.0.*,/' "$home/.ssh/known_hosts"
on ops100 sh -c \
  'echo MaxStartups 200 >/etc/ssh/sshd_config.d/many.conf && systemctl restart ssh && echo keep >/run/action'
on ops100 install /dev/stdin /usr/local/bin/bash <<'END'
#!/bin/bash
answer() { # DIRECTORY DEPLOYMENT IDENTITY HOST TOKEN OPERATION
  case $6 in
    identify) line=$(sha256sum <"/run/record.$4" | cut -c 1-64); echo "{\"kind\": \"host\", \"record\": \"$line\"}" ;;
    record) cat "/run/record.$4" || true ;;
    unlock) [ ! -e "$1/record" ] || mv "$1/record" "/run/record.$4" ;;
    probe)
      read -r action </run/action
      echo '{"kind": "files", "linked": ["web"]}'
      echo '{"kind": "setup"}'
      echo "{\"kind\": \"service\", \"resource\": \"web\", \"action\": \"$action\"," \
        "\"health\": \"healthy\", \"running\": true}"
      ;;
  esac
}
while read -r id _ output errors; do
  mapfile -d '' arguments <"${1%tree/*}$id/arguments"
  answer "${1%tree/*}$id" "${arguments[@]}" >"$output" 2>"$errors"
  echo "$id 0"
done
END

declare_hosts() { # COUNT
  cat >"$source/cluster.herd" <<END
cluster e2e { domain = "test.example.com" }
machines web-hosts { hosts = "web[1..$1]", address = "10.78.0.\(host.number)", ssh { user = "admin" } }
service web { image = std.debian.base, on = web-hosts, memory = 64MiB, cpus = 1 }
END
  compile
}

# measure COMMAND: prints the elapsed time and the CPU time of a shell command on the workstation, in milliseconds.
measure() {
  on workstation bash -c "TIMEFORMAT='%R %U %S'; time { $1; } >/root/measured.log 2>&1" 2>"$WORK/time" </dev/null ||
    fail "$1 failed: $(tail "$home/measured.log")"
  awk '{ printf "%d %d\n", $1 * 1000, ($2 + $3) * 1000 }' "$WORK/time"
}

declare_hosts 200
measure 'herdc deploy --yes' >/dev/null # writes the record
read -r ssh _ < <(measure "seq 200 | xargs -P $parallel -I @ ssh -n -l admin 10.78.0.@ true")
read -r herdc _ < <(measure "herdc deploy --yes --parallel $parallel | grep '^No changes'")
read -r ping _ \
  < <(measure "ANSIBLE_CONFIG=generated/e2e/ansible/ansible.cfg ansible all -m ping --forks $parallel --timeout 60")
report "200 hosts without changes: herdc deploy $herdc ms, ssh $ssh ms, Ansible's ping $ping ms"

on ops100 sh -c 'echo replace >/run/action'
cpu=()
for count in 50 200; do
  declare_hosts "$count"
  read -r _ "cpu[count]" < <(measure "herdc deploy --yes | grep '^Deployed to $count hosts'")
  report "a rolling update of $count hosts takes ${cpu[count]} ms of CPU time in herdc and its ssh commands"
done
((herdc <= 2 * ssh && herdc < ping)) || fail "the deployment without changes misses its target"
((cpu[200] <= 5 * cpu[50])) || fail "the CPU time is not linear in hosts"
