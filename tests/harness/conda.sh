#!/usr/bin/env bash
# Prints the directory of a program that Debian does not package. A program that is not in PATH is installed from
# conda-forge into the tests' cache, or into the user's own cache if that one is not writable.
#
#   conda.sh nomad | kubectl | kube-apiserver | kubelet | etcd | actionlint | rclone | java8 | node24 | zig |
#            coredns | docker-compose | act | gitea | check-jsonschema | ansible-newest | docker-newest
#
# Exit status: 0 on success, 77 if neither the program nor micromamba is installed, and 2 for other errors.
set -euo pipefail

program=${1:?usage: tests/harness/conda.sh PROGRAM}
case $program in
  nomad) name=nomad packages=(nomad=1.11.3) ;;
  kubectl | kube-apiserver | kubelet)
    name=kubernetes packages=(kubernetes-{client,server,node}"=1.34.3")
    ;;
  node24) name=node24 packages=(nodejs=24) ;;
  zig) name=zig packages=(zig=0.15.2) ;;
  java8) name=java8 packages=(openjdk=8) ;;
  ansible-newest) name=ansible-2.20 packages=(ansible-core=2.20 python=3.14) ;;
  docker-newest) name=docker-29 packages=(docker-cli=29.5.2) ;;
  act) name=act packages=(act=0.2.87) ;;
  gitea) name=gitea packages=(gitea=1.25.5) ;;
  etcd | coredns | actionlint | rclone | docker-compose | check-jsonschema) name=$program packages=("$program") ;;
  *) printf 'tests/harness/conda.sh: unknown program %s\n' "$program" >&2 && exit 2 ;;
esac

if found=$(command -v "$program"); then
  dirname "$found"
  exit
fi

# shellcheck source=tests/harness/cache.sh
source "$(dirname "${BASH_SOURCE[0]}")/cache.sh"
cache=$cache/conda
if ! mkdir -p "$cache" 2>/dev/null || [[ ! -w $cache ]]; then
  cache=${XDG_CACHE_HOME:-~/.cache}/herdc-tests/conda
  mkdir -p "$cache"
fi
exec 9<"$cache"
flock 9 # tests run in parallel
if [[ ! -e $cache/$name.installed ]]; then
  command -v micromamba >/dev/null ||
    { printf 'SKIP: neither %s nor micromamba is installed\n' "$program" >&2 && exit 77; }
  rm -rf "${cache:?}/$name"
  micromamba create --quiet --yes --prefix "$cache/$name" --channel conda-forge "${packages[@]}" >&2 || exit 2
  touch "$cache/$name.installed"
fi
printf '%s\n' "$cache/$name/bin"
