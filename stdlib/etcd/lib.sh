# shellcheck shell=bash
# shellcheck disable=SC2034 # etcdctl and the scripts that source this file read the variables
# Functions of the entry point and the membership program.

declared=() # "NAME PEER_URL CLIENT_URL" of each member in the source
members=()  # "ID,STATUS,NAME,PEER_URL,CLIENT_URL,IS_LEARNER" of each member of the cluster

# Sets `members` from the first endpoint that is part of a quorum, which later commands then use.
read_members() { # CLIENT_URL...
  local list
  for ETCDCTL_ENDPOINTS in "$@"; do
    etcdctl --command-timeout=2s endpoint health &>/dev/null || continue
    list=$(etcdctl member list 2>/dev/null) || continue
    mapfile -t members <<<"${list// /}"
    return 0
  done
  return 1
}

is_declared() { [[ " ${declared[*]} " == *" $2 "* || (-n $1 && " ${declared[*]} " == *" $1 "*) ]]; } # NAME PEER_URL

# Prints the versions of a member and its cluster. This needs no quorum. The peer port offers HTTP/2, but does not serve
# it.
version_at() { # PEER_URL
  curl --silent --fail --http1.1 --max-time 2 --cacert "$ETCDCTL_CACERT" --cert "$ETCDCTL_CERT" \
    --key "$ETCDCTL_KEY" "$1/version"
}
