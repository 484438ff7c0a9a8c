# shellcheck shell=bash disable=SC2154 # tests/light/run.sh sets the variables
# Usage: tests/light/run.sh tests/upgrade/capture_host.sh COMMIT
# Lets a released herdc deploy its starter and make a backup, and copies what it has stored to corpus/COMMIT/host:
#
#   root/             The state of the host, without the secrets, the data, and the scripts of its releases
#   listing.txt       The type, mode, path and link target of each of those files, which git does not keep
#   containers.json   The name, image, labels and mounts of each container
#   project/          The project, without its generated files
#   workstation/      The key of its secrets, as `keys`, and the sources of its deployments, as `deployments`

# shellcheck source=tests/harness/rigs/release.sh
source "$harness/rigs/release.sh"
write_released_starter
deploy_release

captured=$root/tests/upgrade/corpus/$release/host
rm -rf "$captured"
mkdir -p "$captured"/{root,project,workstation}

find_state() { # FIND_ACTION…
  on ops100 find /var/lib/herd /srv/e2e \
    \( -regex '/var/lib/herd/\(releases/e2e/[^/]*\|config\|[^/]*secrets\)/.*' ! -type l \
    -o -path '/srv/e2e/*/*' ! -name '*.herd-volume*' ! -path /srv/e2e/backups/db \) -prune -o "$@"
}
find_state -printf '%y %m %p %l\n' | sed 's/ $//' | sort -k 3 >"$captured/listing.txt"
find_state -type f -printf '.%p\n' | on ops100 tar -C / -c --files-from=- | tar -C "$captured/root" -x

on ops100 sh -c 'docker ps --all --quiet | xargs docker inspect' |
  jq --sort-keys 'map({Id, Name, Image, Labels: .Config.Labels, Mounts}) | sort_by(.Name)' >"$captured/containers.json"

cp -r "$source"/{cluster.herd,herd.lock,herd.secrets.yml,app,db} "$captured/project/"
cp -r "$home/.config/herdc/keys" "$home/.local/state/herdc/deployments" "$captured/workstation/"
rm -f "$captured/workstation/keys/.gitignore"
chmod -R u=rwX,go=rX "$captured"
chown -R --reference="$root" "${captured%/*}"
