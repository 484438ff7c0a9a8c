# shellcheck shell=bash
# shellcheck disable=SC2034,SC2154 # names that run.sh sets, and that days read
# The words that days are written in.

compile() { "$HERDC" build "$source/cluster.herd" >"$WORK/build.log" 2>&1 || fail "$(cat "$WORK/build.log")"; }

# deliver HOST…: the tree as it is now, as a checkout on these machines.
deliver() {
  local host
  for host in "$@"; do
    on "$host" rm -rf /srv/herd.new
    on "$host" mkdir -p /srv/herd.new
    rm -rf "$WORK/tree"
    cp -r "$tree" "$WORK/tree"
    remove_guards "$WORK/tree"
    tar -C "$WORK/tree" -c . | on "$host" tar -C /srv/herd.new -x
    on "$host" sh -c 'rm -rf /srv/herd && mv /srv/herd.new /srv/herd'
  done
}

# edit OLD NEW: in the source, which has to have OLD; the machines get what comes of it.
edit() {
  local text
  text=$(<"$source/cluster.herd")
  [[ $text == *"$1"* ]] || fail "the source has no '$1' to edit"
  write_source "${text/"$1"/"$2"}"
}

write_source() { # TEXT
  printf '%s\n' "$1" >"$source/cluster.herd"
  compile
  deliver "${machines[@]}"
}

# run HOST SCRIPT OPTION…: sets $code to the exit code and $said to what it printed.
run() {
  local host=$1
  shift
  say "$host# $*"
  code=0
  on "$host" "$@" >"$WORK/$host/said" 2>&1 || code=$?
  said=$(<"$WORK/$host/said")
  sed "s/^/          | /" "$WORK/$host/said"
}

# expect CODE HOST SCRIPT OPTION…
expect() {
  run "${@:2}"
  [[ $code == "$1" ]] || fail "${*:2} ended with $code, expected was $1"
}

# run_killed N HOST SCRIPT…: killed with all that it started after its N-th docker call that changes something.
run_killed() {
  local at=$1 host=$2
  shift 2
  on "$host" install -D -m 0755 /dev/stdin /tmp/bin/docker <"$fakes/docker_faults.sh"
  on "$host" sh -c "echo 0 >/tmp/calls; echo KILL >/tmp/signal; echo $at >/tmp/kill-at"
  run "$host" env PATH=/tmp/bin:/usr/sbin:/usr/bin:/sbin:/bin setsid --wait "$@"
}

# everywhere SCRIPT OPTION…: on all machines in the same second; sets $codes, one for each machine.
everywhere() {
  local host
  local -a running=()
  say "all# $*"
  for host in "${machines[@]}"; do
    on "$host" "$@" >"$WORK/$host/said" 2>&1 &
    running+=($!)
  done
  codes=()
  for host in "${!running[@]}"; do
    if wait "${running[host]}"; then codes+=(0); else codes+=($?); fi
    sed "s/^/          | /" "$WORK/${machines[host]}/said"
  done
}

# converge SCRIPT: everywhere, again where it had to wait for others, until every machine says 0.
converge() {
  local rounds
  for rounds in 1 2 3 4; do
    everywhere "$@"
    [[ ${codes[*]} != *[12]* ]] || fail "$* ended with ${codes[*]}"
    [[ ${codes[*]} == *3* ]] || return 0
  done
  fail "$* did not converge in $rounds rounds: ${codes[*]}"
}

# --- the witness ---

addresses() { for host in "${machines[@]}"; do address_of "$host" && echo; done; }

writer() {
  mkdir -p "$WORK/witness"
  addresses >"$WORK/witness/addresses"
  start witness nsenter --net="$switch" "$scenarios/monitor.py" watch "$WORK/witness"
  witness=$started
  until_true 30 "the first write" test -s "$WORK/witness/acknowledged"
}

# nothing_lost [MEMBERS]: ends the writer; every member has every acknowledged write, there were never two leaders at once,
# and never fewer members.
nothing_lost() {
  sleep 1
  kill "$witness"
  # shellcheck disable=SC2046 # one word an address
  at_switch "$scenarios/monitor.py" judge "$WORK/witness" $(addresses) | tee "$WORK/witness/judgement" ||
    fail "acknowledged writes are lost, or two members led at once"
  least=$(sed -n 's/.*never fewer than \([0-9]*\) members.*/\1/p' "$WORK/witness/judgement")
  ((least >= ${1-0})) || fail "at one time there were only $least members"
  measured "$(tail -n 1 "$WORK/witness/judgement")"
}

measured() { printf 'MEASURED: %s\n' "$*"; }

# --- what is looked at ---

# cluster_runs: from empty machines to an ensemble with a writer, by the generated scripts.
cluster_runs() {
  everywhere machines/ops/prepare.sh
  converge core/ops-up.sh --wait 300 # the processors may be busy with something else
  writer
}

# container HOST NAME: what stays the same as long as nobody touches it.
container() { on "$1" docker inspect --format '{{.Name}} {{.Id}} {{.State.StartedAt}} {{.State.Running}}' "$2"; }

containers() { for host in "${machines[@]}"; do container "$host" zookeeper && container "$host" beacon; done; }

# changing_calls: how often somebody told an engine to change something.
changing_calls() { cat "$WORK"/ops*/dockerd.log | grep -cE 'Calling (POST|PUT|DELETE) ' || true; }

image_of() { on "$1" docker inspect --format '{{.Config.Image}}' "$2"; }

member_serves() { at_switch "$here/zookeeper_client.py" "$(address_of "$1")" 2181 srvr; }

# leader: the machine that leads, as soon as exactly one does: the last leader may just have left.
leader() {
  until_true 60 "a leader" one_leads
  printf '%s\n' "$leads"
}

one_leads() { # sets `leads`
  leads=$(for host in "${machines[@]}"; do
    if [[ $(member_serves "$host" 2>/dev/null) == *"Mode: leader"* ]]; then echo "$host"; fi
  done)
  [[ $leads =~ ^ops[0-9]+$ ]]
}

# follower: a machine that need not wait until all others are replaced.
follower() { printf '%s\n' "${machines[@]}" | grep -vxF "$(leader)" | head -n 1; }

# same WHAT OLD NEW
same() { [[ $2 == "$3" ]] || fail "$1 changed: $(diff <(printf '%s\n' "$2") <(printf '%s\n' "$3"))"; }

# has TEXT: the last script said so.
has() { [[ $said == *"$1"* ]] || fail "it does not say '$1'"; }

# guard WHAT FILE SED: what makes this day pass. With HERDC_WITHOUT_GUARD=1 the machines get FILE without it, and the
# day has to fail.
guard() {
  printf 'GUARD: %s\n' "$1"
  [[ -n ${HERDC_WITHOUT_GUARD-} ]] || return 0
  sabotage+=("$2" "$3")
  deliver "${machines[@]}"
}

sabotage=()

remove_guards() { # TREE
  local i before
  for ((i = 0; i < ${#sabotage[@]}; i += 2)); do
    before=$(<"$1/${sabotage[i]}")
    sed -i "${sabotage[i + 1]}" "$1/${sabotage[i]}"
    [[ $before != "$(<"$1/${sabotage[i]}")" ]] || fail "guard: ${sabotage[i]} has nothing for ${sabotage[i + 1]}"
  done
}
