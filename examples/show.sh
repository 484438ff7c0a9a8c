#!/usr/bin/env bash
# Prints a piece of a compiled example's source, a piece of each kind of artifact that it has, and what to try next.
#
#   examples/show.sh DIRECTORY_OF_HERDC EXAMPLE_DIRECTORY
set -euo pipefail

programs=$1 example=$2
trees=("$example"/generated/*/)
tree=${trees[0]}

bold='' plain=''
if [[ -t 1 && -z ${NO_COLOR-} ]]; then
  bold=$'\e[1m' plain=$'\e[0m'
fi

# show TITLE LINES SED_SCRIPT FILE...: prints at most LINES lines from the first file of which the script prints any.
show() {
  local title=$1 lines=$2 script=$3 file excerpt
  for file in "${@:4}"; do
    [[ -f $file ]] || continue
    excerpt=$(sed -En "$script" "$file")
    [[ -n $excerpt ]] || continue
    printf '\n%s%s%s: %s\n' "$bold" "$title" "$plain" "${file#"$tree"}"
    sed -n "1,${lines}s/^/  | /p" <<<"$excerpt"
    return
  done
}

# The excerpts follow ZooKeeper, if the example has it.
if grep -q '^service zookeeper ' "$example/cluster.herd"; then
  block='^service zookeeper '
else
  block='^ *(service|app) .*\{$'
fi
show Source 7 "/$block/,/^ *\}/p" "$example"/{cluster,*,*/*}.herd
printf '\nherdc has compiled it into %s, for example:\n' "$tree"
show Dockerfile 6 '/^(FROM|USER|ENTRYPOINT) /p; /^RUN apt-get/,+2p' "$tree"images/{zookeeper,*}/Dockerfile
show 'docker run script' 8 's/^ +(docker run|--(name|memory|cpus|publish|mount)=)/\1/p' "$tree"core/{zookeeper,*}.sh
show 'mesos-slave config' 1 p "$tree"slaves/*/etc/mesos/zk
show 'Marathon JSON' 5 's/^ +("(cpus|id|image|instances|mem)")/\1/p' "$tree"marathon/{web,*}.json
if grep -qs '^backend mesos' "$tree"haproxy/*.cfg; then
  backend='^backend mesos'
else
  backend='^backend '
fi
show 'HAProxy config' 6 "/$backend/,/^\$/{/^ *(backend|server|http-check expect)/p}" "$tree"haproxy/*.cfg

if [[ ${example##*/} == factual ]]; then
  cat <<'END'

Three images of this example need `herdc lock`: Mesos, Marathon and Chronos. Until then, a deployment skips them.
That takes internet access and the signing key of the Mesos package; see examples/factual/README.md.
END
fi

flags=$(sed -n '1s/^# herdc //p' "$example/cluster.herd")
cat <<END

${bold}Try next${plain}:
  export PATH=${programs@Q}:\$PATH
  herdc graph ${flags:+$flags }$example   # the dependency graph, and what runs where
  herdc check examples/factual/as-posted.herd   # the errors in the blog post
  herdc init ~/shop && herdc build ~/shop   # your own web app, database and proxy

docs/tutorial/end-of-pets.md builds the post's cluster step by step.
END
