#!/usr/bin/env bash
# Runs `herdc up` and `herdc down` with the real Compose on a real dockerd, as an unprivileged user: for the project of
# `herdc init`, for the examples web, nomad and kubernetes, and for a cluster with an app and hostile strings.
set -euo pipefail
compose=$(command -v docker-compose) || compose=''
# shellcheck source=tests/harness/sandbox.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../harness/sandbox.sh"
# shellcheck source=tests/harness/dockerd.sh
source "$harness/dockerd.sh"
# shellcheck source=tests/harness/images.sh
source "$harness/images.sh"

require_herdc
require "$docker" dockerd docker-registry skopeo debootstrap ip iptables curl setpriv jq
if [[ -n ${WORK-} ]]; then
  compose=$1
elif [[ -z $compose || $("$compose" version --short) == 1.* ]]; then # Debian 12 has only version 1
  compose=$root/build/compose/bin/docker-compose
  if [[ ! -x $compose ]]; then
    command -v micromamba >/dev/null || skip "neither Docker Compose 2 or later nor micromamba is installed"
    micromamba create --quiet --yes --prefix "$root/build/compose" --channel conda-forge docker-compose
  fi
fi
isolate "$compose"

data=$WORK/docker-data
mkdir -p "$WORK"/{bin,stub,home,lab,local}
cp "$HERDC" "$WORK/bin/herdc"
cp "$compose" "$WORK/bin/docker-compose"
export HOME=$WORK/home DOCKER_HOST=unix://$WORK/docker.sock PATH=$WORK/bin:/usr/sbin:/usr/bin:/sbin:/bin
unset XDG_CONFIG_HOME XDG_STATE_HOME
cd "$WORK"

herdc init shop --hosts laptop=10.66.0.9 >/dev/null
pin_to_mirror shop
cp -r "$root"/examples/{web,nomad,kubernetes} .
rm -rf {web,nomad,kubernetes}/{herd.lock,generated}
cp "$integration/commands/compose/source.herd" lab/cluster.herd
# The starter has a secret of the same name, which must not come from HERD_SECRETS.
sed -i 's/from_env = "DB_PASSWORD"/generate = true/' web/cluster.herd
# `up` must pin this tag.
sed -i "s/^cluster [a-z]* {/& debian_tag = \"$unlocked_tag\",/" {web,nomad,kubernetes,lab}/cluster.herd
cp "$integration/commands/compose/echo.pl" lab/
# shellcheck disable=SC2016 # each `$` is literal
printf '%s\n%s' '${X:-y} $HOME %{x} {{ x }} $(X) $$ '\''a'\'' "b" \n #c é' $'second\tline' >lab/token
# The compiler checks the header. Only a deployment would decrypt the rest.
printf '%s\n' "\$ANSIBLE_VAULT;1.1;AES256" 00 >lab/vault.yml
for name in token printed sealed placed; do cp lab/token "local/$name"; done
echo report >local/report-token
cat >environment <<'END'
export HERD_SECRETS=$WORK/local
END
# shellcheck source=/dev/null
source environment

# `herdc up` keeps its own record of builds, so it reuses the cached images through the engine's build cache.
cp -r shop starter
herdc build --quiet starter/cluster.herd
cached_images "$WORK/starter"
cp -a "$images/docker" "$data"

# The virtual host has no network access. So `herdc up` first pins and builds here, until it reaches a stub of Compose.
log "pin and build the images"
registry "$(mirror)"
engine building
mirror_for_skopeo "$HOME"
# shellcheck disable=SC2016 # the stub expands these
printf '#!/bin/sh\n[ "$1" = version ] && echo 2 || { echo reached Compose; exit 1; }\n' >stub/docker-compose
chmod +x stub/docker-compose
for project in shop web nomad kubernetes lab; do
  # With the base image pinned, only Nomad itself is missing, which must not be downloaded.
  if [[ $project == nomad ]]; then
    cp web/herd.lock nomad/
  fi
  PATH=$WORK/stub:$PATH herdc up "$project" --build-network host >build.log 2>&1 || true
  grep -q 'reached Compose' build.log || fail "$project: $(tail -n 30 build.log)"
done
# Compose would pull the image that examples/nomad runs directly.
"$docker" pull --quiet "debian@$(jq --raw-output 'first(.bases[])' nomad/herd.lock)" >/dev/null
"$docker" volume prune --force >/dev/null
stop "$dockerd"
stop "$registry_pid"

chown -R nobody: home shop web nomad kubernetes lab
"$harness/virtual_host.sh" --name laptop --address 10.66.0.9/24 --work "$WORK" --bind "$data:/var/lib/docker" -- \
  "$integration/commands/compose/machine.sh" "$WORK"
log passed
