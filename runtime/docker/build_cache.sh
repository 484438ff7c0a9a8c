# shellcheck shell=bash
# Reading a build cache, and deleting single records from it. BUILDER is `buildkit`, `legacy` or `buildah`. The records
# of the legacy builder are Docker's unnamed images, and those of buildah are the images in its own store.
#
# No builder stores who has made a record, so images/cache.sh keeps a ledger. It consists of the labels of an empty
# volume, where each machine that builds in this engine finds it.
import docker/client

# The results of list_cache_records, by the ID of the record.
declare -gA cache_uses=()         # grows with each build that uses it; always 0 for an image
declare -gA cache_descriptions=() # the step that has made it; empty for an image
busy_cache_records=''             # the sorted IDs of those that running builds hold

# list_cache_records BUILDER|buildx: sets the variables above. The plugin buildx lists the records of BuildKit without
# measuring all volumes, which can take long.
list_cache_records() {
  local lister=$1 listing
  local -a busy=()
  case $lister in
    buildx) listing=$(DOCKER_BUILDKIT=1 timeout 60 docker builder du --verbose) ;;
    buildkit) listing=$(timeout 60 docker system df --verbose --format "${runtime_files['docker/cache.template']}") ;;
    legacy) listing=$(docker image ls --all --format '{{if eq .Repository "<none>"}}ID: {{.ID}}{{end}}') ;;
    buildah) listing=$(buildah images --all --format 'ID: {{printf "%.11s" .ID}}') ;; # as in the log of version 1.28
  esac || return

  local field value id=''
  cache_uses=() cache_descriptions=()
  while IFS=: read -r field value; do
    value=${value#"${value%%[![:space:]]*}"}
    if [[ $field == ID && $value =~ ^([a-z0-9]{11,})\*?$ ]]; then
      id=${BASH_REMATCH[1]}
      cache_uses[$id]=0
      cache_descriptions[$id]=''
    elif [[ -z $id ]]; then
      continue
    elif [[ $field == 'Usage count' && $value =~ ^[0-9]+$ ]]; then
      cache_uses[$id]=$value
    elif [[ $field == Description ]]; then
      cache_descriptions[$id]=$value
    elif [[ $field == Reclaimable && $value == false ]]; then
      busy+=("$id")
    fi
  done <<<"$listing"

  busy_cache_records=''
  if ((${#busy[@]} > 0)); then
    busy_cache_records=$(printf '%s\n' "${busy[@]}" | sort)
  fi
}

# delete_cache_records BUILDER ID...: the builder keeps a record that is in use, or that another one is built on.
delete_cache_records() {
  local builder=$1 ids deleted=yes
  shift
  (($# > 0)) || return 0 # an empty filter would match everything
  printf -v ids '%s|' "$@"
  case $builder in
    buildkit) docker_quiet builder prune --all --force --filter "id=^(${ids%|})\$" ;;
    buildah) buildah rmi "$@" &>/dev/null || true ;;
    legacy)
      while [[ -n $deleted ]]; do # each pass frees the parents of the images that it deletes
        deleted=$(docker image rm --no-prune "$@" 2>/dev/null) || true
      done
      ;;
  esac
}

# read_cache_ledger BUILDER TABLE_NAME: adds to an associative array, unless there is no ledger.
read_cache_ledger() {
  local builder=$1 listing key value
  local -n read_entries=$2
  # shellcheck disable=SC2016 # these are variables of the template
  listing=$(docker volume inspect --format '{{range $k, $v := .Labels}}{{println $k $v}}{{end}}' \
    "herd-cache.$builder" 2>/dev/null) || return 0
  while read -r key value; do
    if [[ -n $key ]]; then
      # shellcheck disable=SC2034 # it refers to the caller's array
      read_entries["$key"]=$value
    fi
  done <<<"$listing"
}

# write_cache_ledger BUILDER TABLE_NAME: the labels of a volume cannot change, so it is created again.
write_cache_ledger() {
  local builder=$1 key
  local -n ledger_entries=$2
  local -a labels=()
  for key in "${!ledger_entries[@]}"; do
    labels+=("--label=$key=${ledger_entries[$key]}")
  done
  docker_quiet volume rm --force "herd-cache.$builder" &&
    docker_quiet volume create "${labels[@]}" "herd-cache.$builder"
}
