#!/bin/bash
# Entry point of the etcd image. A member without data joins the running cluster as a learner, or else founds it with
# the others.
#
#   MEMBER_NAME        Name of this member
#   CA_KEY_FILE        Private key of the certificate authority
#   CERTIFICATE_NAMES  Host names and addresses of this member, separated by spaces
#
# Each line of /etc/etcd-members is "NAME PEER_URL CLIENT_URL".
# Source: https://etcd.io/docs/v3.5/op-guide/runtime-configuration/
# shellcheck disable=SC2034,SC2154 # variables are shared with lib.sh
set -euo pipefail
# shellcheck source=/dev/null # lib.sh
source /usr/local/lib/etcd.sh
trap 'exit 143' TERM INT
readonly data=/data/etcd

log() { printf 'etcd: %s\n' "$*" >&2; }
die() { log "$*" && exit 1; }

read_declared() {
  local entry name peer_url client_url
  mapfile -t declared </etc/etcd-members
  others=() peers=() initial_cluster='' own_peer_url=''
  for entry in "${declared[@]}"; do
    read -r name peer_url client_url <<<"$entry"
    initial_cluster+=,$name=$peer_url
    if [[ $name == "$MEMBER_NAME" ]]; then
      own_peer_url=$peer_url own_client_url=$client_url
    else
      others+=("$client_url") peers+=("$peer_url")
    fi
  done
  [[ -n $own_peer_url ]] || die "$MEMBER_NAME is not in /etc/etcd-members"
}

is_own() { [[ $1 == "$MEMBER_NAME" || $2 == "$own_peer_url" ]]; } # NAME PEER_URL

# Waits until one peer belongs to a cluster, or until all have answered that they do not. A peer that is unreachable may
# have the data. Meanwhile, this member gives the answer of an etcd without a cluster.
cluster_exists() {
  local url answer unknown responder status=''
  mkdir -p /tmp/empty && echo '{"etcdcluster":"not_decided"}' >/tmp/empty/version
  (cd /tmp/empty &&
    exec openssl s_server -quiet -WWW -ign_eof -accept 2380 -cert "$ETCDCTL_CERT" -key "$ETCDCTL_KEY" &>/dev/null) &
  responder=$!
  while [[ -z $status ]]; do
    unknown=''
    for url in "${peers[@]}"; do
      answer=$(version_at "$url") || true
      if [[ $answer == *'"etcdcluster":"'[0-9]* ]]; then
        status=0
      fi
      if [[ $answer != *'"etcdcluster"'* ]]; then
        unknown+=" $url"
      fi
    done
    if [[ -z $unknown ]]; then
      status=${status:-1}
    fi
    if [[ -z $status ]]; then
      log "this member has no data, and waits for$unknown" && sleep 1
    fi
  done
  kill "$responder" && wait "$responder"
  return "$status"
}

# Takes one step towards membership. Succeeds once the cluster expects this member, and then sets `initial_cluster`.
try_to_join() {
  local member id name peer_url client_url list='' is_expected=''
  read_members "${others[@]}" || { log "waiting for the other members to have a quorum" && return 1; }
  for member in "${members[@]}"; do
    IFS=, read -r id _ name peer_url client_url _ <<<"$member"
    if is_own "$name" "$peer_url" && [[ -z $client_url && $peer_url == "$own_peer_url" ]]; then
      name=$MEMBER_NAME is_expected=yes
    elif is_own "$name" "$peer_url" ||
      { ! is_declared "$name" "$peer_url" && ! version_at "$peer_url" >/dev/null; }; then
      # A member that has lost its data must not vote again, and etcd accepts no new member while one is down.
      log "removing the lost member ${name:-$id}"
      etcdctl member remove "$id" >&2
      return 1
    fi
    list+=,${name:-$id}=$peer_url
  done
  [[ -z $is_expected ]] || { initial_cluster=$list && return 0; }
  etcdctl member add "$MEMBER_NAME" --learner --peer-urls="$own_peer_url" >/dev/null
  return 1
}

# Runs beside the server, until this member votes and the cluster knows its present address.
complete_membership() {
  local member id name peer_url is_learner
  while sleep 1; do
    read_members "${others[@]}" https://127.0.0.1:2379 || continue
    for member in "${members[@]}"; do
      IFS=, read -r id _ name peer_url _ is_learner <<<"$member"
      is_own "$name" "$peer_url" || continue
      [[ $peer_url == "$own_peer_url" ]] || etcdctl member update "$id" --peer-urls="$own_peer_url" >&2 || continue 2
      [[ $is_learner == false ]] || etcdctl member promote "$id" 2>/dev/null || continue 2 # until it has caught up
      return 0
    done
  done
}

[[ -w /data ]] || die "/data is not writable by user $(id -u)"
# shellcheck disable=SC2086 # several names
herd-certificate "$CA_KEY_FILE" /run/etcd "$MEMBER_NAME" $CERTIFICATE_NAMES
read_declared
state=new
if [[ ! -d $data/member/wal ]] && cluster_exists; then
  state=existing
  until try_to_join; do sleep 1; done
fi
complete_membership &

# Old revisions would otherwise fill the database. Docker's NAT hides the address of a peer, so only its certificate
# counts.
export ETCD_AUTO_COMPACTION_RETENTION=${ETCD_AUTO_COMPACTION_RETENTION:-1h}
exec etcd --name="$MEMBER_NAME" --data-dir="$data" \
  --initial-cluster="${initial_cluster#,}" --initial-cluster-state="$state" \
  --listen-client-urls=https://0.0.0.0:2379 --advertise-client-urls="$own_client_url" \
  --listen-peer-urls=https://0.0.0.0:2380 --initial-advertise-peer-urls="$own_peer_url" \
  --listen-metrics-urls=http://0.0.0.0:2381 \
  --{,peer-}client-cert-auth --{,peer-}trusted-ca-file="$ETCDCTL_CACERT" \
  --{,peer-}cert-file="$ETCDCTL_CERT" --{,peer-}key-file="$ETCDCTL_KEY" \
  --experimental-peer-skip-client-san-verification
