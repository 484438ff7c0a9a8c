#!/usr/bin/env bash
# capture_projects.sh COMMIT HERDC: fills corpus/COMMIT with what HERDC, the program of that commit, writes.
#
# It creates the starter and the post's cluster, and builds each project that corpus/COMMIT/projects already has.
set -euo pipefail

here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
commit=$1
herdc=$(realpath "$2")
release=$here/corpus/$commit

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
export XDG_CONFIG_HOME=$work/config XDG_CACHE_HOME=$work/cache

# Stores a random value for each missing secret of an environment, and prints all its values. `secret generate` would
# contact the hosts.
fill_secrets() { # ENVIRONMENT, which may be empty
  local name state
  local -a options=(${1:+"--env=$1"})
  "$herdc" secret list "${options[@]}" | while read -r name state _; do
    [[ $state != from ]] || continue
    if [[ $state == missing ]]; then
      openssl rand -hex 24 | "$herdc" secret set "$name" "${options[@]}" >&2
    fi
    printf '%s\t%s\t%s\n' "$1" "$name" "$("$herdc" secret get "$name" "${options[@]}")"
  done
}

capture_project() {
  local environment
  local -a environments
  mapfile -t environments < <(sed -n 's/^environment \([a-z-]*\) .*/\1/p' cluster.herd)
  for environment in "${environments[@]:-}"; do
    fill_secrets "$environment"
  done >"$release/secrets/${PWD##*/}.tsv"
  "$herdc" build
  # These are the same in every project, and a build restores them.
  rm -rf generated/*/{runtime,ansible/roles,images/*/std,pxe/install/*.{sh,jq}}
}

mkdir -p "$release"/{projects/post,keys,secrets} "$XDG_CONFIG_HOME/herdc"
cp -r "$release/keys" "$XDG_CONFIG_HOME/herdc/"
python3 -B "$here/list_surface.py" "$herdc" >"$release/surface.txt"
for file in cluster.herd herd.lock; do
  git -C "$here" show "$commit:examples/factual/$file" >"$release/projects/post/$file"
done
(cd "$work" && "$herdc" init shop --hosts=web1=10.0.1.1,web2=10.0.1.2)
cp -rT "$work/shop" "$release/projects/starter"
for project in "$release"/projects/*; do
  (cd "$project" && capture_project)
done
cp "$XDG_CONFIG_HOME"/herdc/keys/* "$release/keys/"
