# Made by herdc: an edit here stops the next build. Change the source instead.
#
# What the scripts of this directory share; by itself it does nothing.
# shellcheck shell=bash
# shellcheck disable=SC2034 # not every script uses every name

# --- talking ---------------------------------------------------------------------------------------------

# Bytes are bytes in every locale, and `printf %q` shows each one that is not printable ASCII.
export LC_ALL=C

# Exit codes of every script.
readonly converged=0 failed=1 could_not_run=2 waiting=3

# One line for the reader: nothing but printable characters reaches a terminal.
line() {
  local text=$*
  printf '%s\n' "${text//[![:print:]]/?}" || true # whoever reads it may be gone
}

complain() { line "${0##*/}: $*" >&2; }

# stop_with EXIT_CODE WORDS...: ends the script.
stop_with() {
  complain "${@:2}"
  exit "$1"
}

# Runs docker without its output; what it complains about is shown, made printable.
quietly() { docker "$@" 2>&1 >/dev/null | { cat -v >&2 || true; }; }

# One that hangs takes the connection and never answers.
ask_docker() { timeout 20 docker version --format '{{.Server.Version}}' 2>&1 </dev/null; }

require_docker() {
  local answer
  command -v docker >/dev/null || stop_with "$could_not_run" "docker is not installed on this machine"
  answer=$(ask_docker) || stop_with "$could_not_run" "docker does not answer: ${answer:-it hangs; its log may say why}"
}

# --- this host -------------------------------------------------------------------------------------------

host=''
address=''

# Sets `host` from HERD_HOST or the host name, and its row of the table.
find_host() {
  host=${HERD_HOST:-$(hostname -s)}
  host=${host,,}
  at_host "$host" || stop_with "$could_not_run" "the name of this machine is $host, and this script is not for a host of that name (HERD_HOST=NAME names another)"
  case $address in
    127.* | ::1) stop_with "$could_not_run" "the table gives $host the loopback address $address" ;;
  esac
  # Two machines that both take themselves for one host would be a split brain.
  [[ -z $address ]] || has_address "$address" || stop_with "$could_not_run" "$host has the address $address, and this machine has none but ${addresses[*]}"
}

# Sets `addresses`, those of this machine.
addresses=()
has_address() {
  local family found
  addresses=()
  while read -r _ _ family found _; do
    if [[ $family == inet* ]]; then
      addresses+=("${found%%/*}")
    fi
  done < <(ip -o addr show)
  [[ " ${addresses[*]} " == *" $1 "* ]]
}

# --- images, wherever they are -----------------------------------------------------------------------------
#
# Anybody can move a tag, so an image that herd.lock knows is found by its id: on this machine, in the registry by its
# digest, in its bundle. Of one that was not recorded yet there is only the tag, for this machine and for its bundle.

bundles=$(realpath --canonicalize-missing --no-symlinks -- "$(dirname -- "${BASH_SOURCE[0]}")/../images/bundle")
found_id='' # of the image that was looked for last
tried=()    # where it was looked for, and why it did not come from there

id_of_image() { docker image inspect --format '{{.Id}}' "$1" 2>/dev/null; }

# One that came by its digest is right under whatever id: those of docker's containerd store are not those of its older one.
is_here() { # REFERENCE [ID [DIGEST]]
  found_id=$(id_of_image "${2:-$1}") ||
    { [[ -n ${3-} ]] && found_id=$(id_of_image "$(name_in_registry "$1" "$3")"); }
}

# get_image REFERENCE ID DIGEST: ID and DIGEST may be empty. Afterwards the image is here, and `found_id` is its id.
get_image() {
  ! is_here "$@" || return 0
  tried=("this machine: does not have it")
  pull_image "$@" || load_image "$@" || no_image "$@"
}

# plan_image REFERENCE ID DIGEST: says what get_image would do. The registry is knocked at, and asked nothing.
plan_image() {
  local name
  ! is_here "$@" || return 0
  tried=("this machine: does not have it")
  if name=$(name_in_registry "$1" "$3") && registry_answers "$name"; then
    say "image: pull $name"
    return
  fi
  tried+=("registry: ${name:-herd.lock has no digest of it}${name:+ does not answer}")
  if check_bundle "$1" "$2"; then
    say "image: load $(bundle_of "$1")"
    return
  fi
  no_image "$@"
}

no_image() {
  local place
  complain "the image $1${2:+ ($2)} is nowhere to be had:"
  for place in "${tried[@]}"; do
    line "  | $place" >&2
  done
  complain "on the machine that built it: images/build.sh --push and \`herdc lock --built\`; or images/build.sh --bundle, and copy images/bundle here"
  return 1
}

# --- the registry ------------------------------------------------------------------------------------------

# What the registry is asked for; fails when nobody knows a digest.
name_in_registry() { # REFERENCE DIGEST
  case $1 in
    *@sha256:*) printf '%s' "$1" ;;
    *) [[ -n $2 ]] && printf '%s@%s' "${1%:*}" "$2" ;;
  esac
}

registry_answers() { # NAME
  local place=${1%%/*} port=443
  if [[ $place == *:* ]]; then port=${place##*:} place=${place%:*}; fi
  # shellcheck disable=SC2016 # the inner shell expands these
  timeout 3 bash -c 'exec 3<>"/dev/tcp/$1/$2"' - "$place" "$port" 2>/dev/null
}

pull_image() { # REFERENCE ID DIGEST
  local name reason
  if ! name=$(name_in_registry "$1" "$3"); then
    tried+=("registry: herd.lock has no digest of it")
    return 1
  fi
  say "image: pull $name"
  if ! reason=$(docker pull --quiet "$name" 2>&1 >/dev/null); then
    tried+=("registry: $name: ${reason##*$'\n'}")
    return 1
  fi
  is_here "$name" || { tried+=("registry: $name was pulled, and docker does not find it") && return 1; }
}

# --- bundles -----------------------------------------------------------------------------------------------
#
# images/bundle/IMAGE.tar is the image as a file. IMAGE.tar.sha256 beside it says what is in it, and its digest.

bundle_of() { # REFERENCE
  local name=${1##*/}
  printf '%s/%s.tar' "$bundles" "${name%%[:@]*}"
}

# What stands beside a bundle: the id and the reference of its image, and the digest of the file.
bundled_id='' bundled_reference='' bundled_digest=''

read_bundle() { # FILE
  bundled_id='' bundled_reference='' bundled_digest=''
  [[ -r $1 && -r $1.sha256 ]] || return 1
  { read -r _ bundled_id bundled_reference && read -r bundled_digest _; } <"$1.sha256"
}

is_whole() { [[ $(sha256sum <"$1") == "$bundled_digest  -" ]]; } # FILE

# Whether the bundle holds this image, and whole.
check_bundle() { # REFERENCE ID
  local file
  file=$(bundle_of "$1")
  if ! read_bundle "$file"; then
    tried+=("bundle: $file, with its .sha256, is not there")
  elif [[ ${2:-$1} != "$bundled_id" && ${2:-$1} != "$bundled_reference" ]]; then
    tried+=("bundle: $file holds another image, $bundled_reference ($bundled_id)")
  elif ! is_whole "$file"; then
    tried+=("bundle: $file is damaged: its digest is not the one in $file.sha256")
  else
    return 0
  fi
  return 1
}

load_image() { # REFERENCE ID
  local file
  check_bundle "$1" "$2" || return 1
  file=$(bundle_of "$1")
  say "image: load $file"
  if ! quietly load --input "$file"; then
    tried+=("bundle: docker does not load $file")
  elif ! is_here "$bundled_id"; then
    tried+=("bundle: $file gave another image than $bundled_id")
  else
    return 0
  fi
  return 1
}

# --- directories of the host that outlive containers -----------------------------------------------------------
#
# An empty directory where the data's disk should be mounted looks like a new service: it starts, and its data is gone.
# So a mark beside each directory says whose data it is, and /var/lib/herd/volumes says which marks this host has seen.

readonly seen=/var/lib/herd/volumes

# directory PATH UID:GID MODE [mounted=PLACE] [read-only] [shared=SERVICE,SERVICE...]: is made when it is missing. One
# that exists belongs to its data and stays as it is.
directory() {
  local path=$1 word writers=$service marked=yes
  for word in "${@:4}"; do
    case $word in
      mounted=*) require_mounted "$path" "${word#*=}" ;;
      shared=*) writers=${word#*=} ;;
      read-only) marked='' ;;
    esac
  done
  if [[ ! -d $path && (-e $path || -L $path) ]]; then
    stop_with "$could_not_run" "$path exists and is not a directory"
  fi
  [[ -z $marked ]] || require_own_data "$path" "$writers"
  [[ -z $marked || -z $adopting || ! -d $path ]] || require_owner "$path" "$2"
  if [[ ! -d $path ]]; then
    make_or_say "$@"
  fi
  if [[ -n $marked && $mode == up ]]; then
    mark "$path"
  fi
}

require_mounted() { # PATH PLACE
  mountpoint -q -- "$2" || stop_with "$could_not_run" "no disk is mounted at $2, where $1 belongs; nothing was changed: mount it, then run me again"
}

make_or_say() { # PATH UID:GID MODE
  if [[ $mode == up ]]; then
    make_directory "$@"
    say "made the directory $1"
  else
    say "add: the directory $1"
  fi
}

# Made aside and renamed, so that a run cut off here leaves no directory with the wrong owner.
make_directory() {
  local aside="$1.herd-new"
  mkdir -p -- "${1%/*}/"
  rm -rf -- "$aside"
  mkdir -m "$3" -- "$aside"
  chown -- "$2" "$aside"
  mv -T -- "$aside" "$1"
}

# Containers that somebody started by hand mostly write as root, and ours could not go on with their data.
require_owner() { # PATH UID:GID
  local owner
  owner=$(stat --format %u -- "$1")
  [[ $2 == 0:0 || $owner == "${2%:*}" ]] || stop_with "$could_not_run" "$1 belongs to user $owner, and $service writes as user ${2%:*}; nothing was changed: chown -R $2 $1, then run me again"
}

# --- whose data it is ---

# Beside the directory, since some programs begin in empty directories only; inside it when a disk is mounted there.
mark_of() { # PATH
  if mountpoint -q -- "$1"; then
    printf '%s/.herd-volume' "$1"
  else
    printf '%s/.%s.herd-volume' "${1%/*}" "${1##*/}"
  fi
}

was_seen() { [[ -r $seen/$service ]] && grep -qxF -- "$1" "$seen/$service"; }

require_own_data() { # PATH WRITERS
  local file its_cluster='' its_service='' its_host=''
  file=$(mark_of "$1")
  if [[ -e $file ]]; then
    [[ -s $file ]] || stop_with "$could_not_run" "$file is empty, as a power cut may leave it, and does not say any more whose data is in $1. Nothing was changed: if it is that of $service on $host, write \`$cluster $service $host\` into that file"
    read -r its_cluster its_service its_host <"$file" || true
    if [[ $its_cluster != "$cluster" || $its_host != "$host" || ",$2," != *",$its_service,"* ]]; then
      stop_with "$could_not_run" "$1 holds data of service $its_service on $its_host in cluster $its_cluster, as $file says; nothing was changed: mount the right disk, or remove that file if the data is meant for $service on $host"
    fi
    [[ -d $1 || -n $init_volume ]] || stop_with "$could_not_run" "$service has had data in $1, and that directory is gone. Nothing was changed: put it back, or say --init-volume if the data is lost and $service may begin anew"
  elif was_seen "$1" && [[ -z $init_volume ]]; then
    stop_with "$could_not_run" "$service has had data in $1, and $file is gone: its disk is not mounted, or is another one. Nothing was changed: mount it, or say --init-volume if the data is lost and $service may begin anew"
  fi
}

# What is there already stays: the first service of several has written it.
mark() { # PATH
  local file
  file=$(mark_of "$1")
  if [[ ! -e $file ]]; then
    printf '%s %s %s\n' "$cluster" "$service" "$host" >"$file.new"
    sync -- "$file.new" # or a power cut may leave an empty one
    mv -T -- "$file.new" "$file"
  fi
  if ! was_seen "$1"; then
    mkdir -p -- "$seen"
    printf '%s\n' "$1" >>"$seen/$service"
  fi
}

# --- what a service script says ----------------------------------------------------------------------------

cluster=''    # name of the cluster
service=''    # name of the service, and of its container
hosts=()      # the hosts it runs on
image=''      # reference of its image
recorded_id=''     # what was built of it, from herd.lock; may be empty
recorded_digest='' # the same in the registry; may be empty
flags=()      # flags of `docker create` on this host, each as one word: --name=value
args=()       # words after the image
ready_port='' # a port that answers once the service runs; may be empty
config_files=()     # configuration that the container reads, as files of the tree
config_directory='' # where it reads them
config_validate=()  # run in a container of the image: 0 when they are right
config_verify=()    # run in the container after the signal: 0 when the process uses them
config_reload=''    # signal that makes the process read them again
secret_names=()     # files of this host that it reads as /run/secrets/NAME
secret_files=()     # where they are
# ... and its functions `at_host NAME` (sets `address` and what else differs by host; fails for a name that is not
# in its table), `definition` (sets `flags` and `args`) and `directories` (calls `directory`).

# --- what is found out here --------------------------------------------------------------------------------

mode=up
wait_seconds=60
init_volume='' # set when a volume may begin anew
settle_seconds=3 # a container without a health command must have been up for so long
image_id=''
wanted_digest=''
stopped_old='' # set while the container that is being replaced stands aside
give_up_status='' # overrides the exit status of give_up

say() { line "$host $service: $*"; }

show_log() {
  complain "the last lines that container $1 wrote:"
  docker logs --tail 30 "$1" 2>&1 | cat -v | sed 's/^/  | /' >&2
  local answers
  answers=$(docker container inspect "$1" \
    --format '{{if .State.Health}}{{range .State.Health.Log}}{{println .Output}}{{end}}{{end}}' | cat -v)
  if [[ -n $answers ]]; then
    complain "the last answers of its health command:"
    grep . <<<"$answers" | tail -n 5 | sed 's/^/  | /' >&2
  fi
}

lock='' # its descriptor

# One run at a time. Taken for everything that changes something, and held until the script ends.
take_lock() {
  mkdir -p /run/herd || stop_with "$could_not_run" "cannot make /run/herd; run this as root"
  exec {lock}>"/run/herd/$1.lock" || stop_with "$could_not_run" "cannot open /run/herd/$1.lock"
  flock --wait "$wait_seconds" "$lock" || stop_with "$could_not_run" "another run of this script on this machine is not done after $wait_seconds s (it holds /run/herd/$1.lock); nothing was changed"
}

# --- what is wanted, and what there is -------------------------------------------------------------------

# Sets `image_id`. A run that changes something has the image on this machine afterwards.
find_image() {
  local -a wanted=("$image" "$recorded_id" "$recorded_digest")
  case $mode in
    up) get_image "${wanted[@]}" || exit "$could_not_run" ;;
    plan) plan_image "${wanted[@]}" || exit "$could_not_run" ;;
    *) is_here "${wanted[@]}" || true ;;
  esac
  image_id=${found_id:-$recorded_id}
  [[ $mode != up || -z $recorded_id ]] || name_image
}

# The tag is for people. Where somebody put another image under it, the container is made from the id.
name_image() {
  local named
  named=$(id_of_image "$image") || { quietly tag "$image_id" "$image" && return; }
  if [[ $named != "$image_id" ]]; then
    say "the tag $image is on another image here; taking $image_id"
    image=$image_id
  fi
}

# images/gc.sh leaves the images of this definition and of the one before it: they are the way back.
remember_image() {
  local file=$kept/state/$service.images last=''
  [[ ! -r $file ]] || read -r last <"$file" || true
  [[ $last != "$image_id" ]] || return 0
  install -d -m 0755 -- "$kept" &&
    install -d -m 0700 -- "$kept/state" &&
    printf '%s\n' "$image_id" "$last" >"$file.herd-new" &&
    mv -T -- "$file.herd-new" "$file"
}

# The canonical form of what `docker create` gets. Its first word is the version of this form.
find_wanted() {
  find_image
  definition
  wanted_digest=$(printf '%s\0' herd-create-1 "$image_id" "${flags[@]}" -- "${args[@]}" | sha256sum)
  wanted_digest="sha256:${wanted_digest%% *}"
}

# The same for people: one shell word a line. Kept as a label, to say later what changed.
describe_wanted() { printf '%q\n' "--image=$image" "--image-id=$image_id" "${flags[@]}" "${args[@]}"; }

# flag_value NAME: the value of the last flag --NAME=value.
flag_value() {
  local flag value=''
  for flag in "${flags[@]}"; do
    if [[ $flag == "--$1="* ]]; then
      value=${flag#*=}
    fi
  done
  printf '%s' "$value"
}

# What docker shows for a size such as 2g, and for a number of cpus such as 0.5.
bytes_of() {
  case $1 in
    *k) echo $((${1%k} << 10)) ;;
    *m) echo $((${1%m} << 20)) ;;
    *g) echo $((${1%g} << 30)) ;;
    *b) echo "${1%b}" ;;
    *) echo "$1" ;;
  esac
}

nano_of() {
  local whole=${1%%.*} part=''
  [[ $1 != *.* ]] || part=${1#*.}
  part=${part}000000000
  echo $((10#$whole * 1000000000 + 10#${part:0:9}))
}

# Container names of this service, with their ids.
declare -A id_of=()
renamed='' # what somebody calls its container instead

# take_own_name NAMES: sets `name`. A container that others link to has their names for it, too: `other/alias,web`.
take_own_name() {
  name=''
  for name in ${1//,/ }; do
    [[ $name == */* ]] || return 0
  done
}

look() {
  local name names id labels listed other='' format='{{.Names}} {{.ID}} {{.Label "org.herdc.cluster"}} {{.Label "org.herdc.service"}}'
  listed=$(docker ps --all --no-trunc --format "$format") || stop_with "$could_not_run" "docker does not list its containers"
  id_of=() renamed=''
  while read -r names id labels; do
    take_own_name "$names"
    case $name in
      "$service" | "$service".next | "$service".prev | "$service".failed | "$service".pre-herd) id_of[$name]=$id ;;
      "$service".*) ;;
      *) [[ $labels != "$cluster $service" ]] || renamed=$name other=$id ;;
    esac
  done <<<"$listed"
  if [[ -n $renamed ]] && ! exists "$service" && ! exists "$service.prev"; then
    id_of[$service]=$other
  else
    renamed=''
  fi
}

take_name_back() {
  [[ -z $renamed ]] || quietly rename "$renamed" "$service" || stop_with "$failed" "docker did not rename $renamed"
}

exists() { [[ -n ${id_of[$1]-} ]]; }

# inspect NAME: fills the variables live_*.
live_state='' live_health='' live_restarts='' live_cluster='' live_service='' live_digest=''
live_memory='' live_swap='' live_cpus='' live_restart='' live_description='' live_started='' live_end=''

inspect() {
  local -a found
  local text format='{{.State.Status}}
{{if .State.Health}}{{.State.Health.Status}}{{else}}none{{end}}
{{.RestartCount}}
{{index .Config.Labels "org.herdc.cluster"}}
{{index .Config.Labels "org.herdc.service"}}
{{index .Config.Labels "org.herdc.digest"}}
{{.HostConfig.Memory}} {{.HostConfig.MemorySwap}}
{{.HostConfig.NanoCPUs}}
{{.HostConfig.RestartPolicy.Name}}:{{.HostConfig.RestartPolicy.MaximumRetryCount}}
{{.State.StartedAt}}
{{if .State.OOMKilled}}killed for want of memory{{else}}exit code {{.State.ExitCode}}{{end}}
{{index .Config.Labels "org.herdc.definition"}}'
  text=$(docker container inspect --format "$format" "${id_of[$1]}") || stop_with "$could_not_run" "cannot inspect container $1"
  mapfile -t found <<<"$text"
  live_state=${found[0]} live_health=${found[1]} live_restarts=${found[2]}
  live_cluster=${found[3]} live_service=${found[4]} live_digest=${found[5]}
  live_memory=${found[6]% *} live_swap=${found[6]#* } live_cpus=${found[7]} live_restart=${found[8]%:0} live_started=${found[9]%.*} live_end=${found[10]}
  live_description=$(printf '%s\n' "${found[@]:11}")
}

# The state in words: of one that is not running also how it ended.
live_state_words() {
  case $live_state in
    running) printf 'running, health %s' "$live_health" ;;
    exited | dead | restarting) printf '%s, %s' "$live_state" "$live_end" ;;
    *) printf '%s' "$live_state" ;;
  esac
}

# A container that bears our name but is not ours is somebody's work: it is never touched.
require_ours() {
  inspect "$1"
  is_ours || stop_with "$could_not_run" "container $1 was not made for service $service of cluster $cluster: rename or remove it first, or run me with --adopt"
}

# --- what is to do ---------------------------------------------------------------------------------------

action=''    # keep, add, update in place, reload, restart, replace; adopt, which is said as replace
changes=()   # the reasons, in words

decide() {
  changes=()
  if ! exists "$service"; then
    action=add
    return
  fi
  inspect "$service"
  if [[ -n $adopting ]] && ! is_ours; then
    action=adopt changes+=("somebody else's container $service becomes $service.pre-herd")
    return
  fi
  require_ours "$service"
  if [[ $live_state == paused ]]; then
    stop_with "$could_not_run" "container $service is paused: \`docker unpause $service\` first, if nobody needs it so"
  fi
  decide_for_ours
}

decide_for_ours() {
  compare name "${renamed:-$service}" "$service"
  if [[ $live_digest != "$wanted_digest" ]]; then
    action=replace
    find_differences
    inputs_changed || true
    return
  fi
  find_drift
  case $live_state in
    running | restarting) action=keep ;;
    *) action=restart changes+=("it is $(live_state_words)") ;;
  esac
  if [[ $action == keep && ${#changes[@]} -gt 0 ]]; then
    action='update in place'
  fi
  if inputs_changed && [[ $action != restart ]]; then
    decide_for_inputs
  fi
}

# A process that cannot be told, or does not stay up, reads its files when it starts.
decide_for_inputs() {
  action=restart
  if [[ -n $config_reload && $live_state == running ]]; then
    action=reload
  fi
}

# What somebody changed behind our back, as far as `docker update` can mend it.
find_drift() {
  compare memory "$live_memory" "$(bytes_of "$(flag_value memory)")"
  swap_is_unknown || compare memory-swap "$live_swap" "$(bytes_of "$(flag_value memory-swap)")"
  compare cpus "$live_cpus" "$(nano_of "$(flag_value cpus)")"
  compare restart "$live_restart" "$(flag_value restart)"
}

# A kernel that does not count swap: docker takes the limit away, and no update would bring it back.
swap_is_unknown() { [[ $live_swap == -1 && $(docker info --format '{{.SwapLimit}}' 2>/dev/null) != true ]]; }

compare() {
  [[ $2 == "$3" ]] || changes+=("$1: $2 -> $3")
}

# Splits a flag into `key` and `value`. Flags that may be given several times are keys of their own.
split_flag() {
  if [[ $1 == "$'"* ]]; then # a word with unprintable bytes
    set -- "${1:2:-1}"
  fi
  case $1 in
    --env=* | --label=*) key=${1%%=*} value=${1#*=} key="${key#--} ${value%%=*}" value=${value#*=} ;;
    --add-host=* | --publish=* | --mount=* | --log-opt=* | --security-opt=* | --ulimit=* | --cap-*=* | --tmpfs=* | --sysctl=*)
      key=${1#--} value=set
      ;;
    --*=*) key=${1%%=*} key=${key#--} value=${1#*=} ;;
    *) key=$1 value=set ;;
  esac
}

# Words for a new definition: each setting that differs between the label of the live container and what is wanted.
find_differences() {
  local -A old=() new=()
  local flag key value
  if [[ -z $live_description ]]; then # it was too long for a label
    changes+=("the definition")
    return
  fi
  while IFS= read -r flag; do
    split_flag "$flag"
    old[$key]=$value
  done <<<"$live_description"
  while IFS= read -r flag; do
    split_flag "$flag"
    new[$key]=$value
    [[ ${old[$key]-none} == "$value" ]] || changes+=("$key: ${old[$key]-none} -> $value")
  done < <(describe_wanted)
  for key in "${!old[@]}"; do
    [[ -n ${new[$key]+known} ]] || changes+=("$key: ${old[$key]} -> none")
  done
}

report() {
  local change what=${action/adopt/replace}
  if [[ $what == re* && $what != reload ]] && is_gated; then what+=' (gated)'; fi
  say "$what"
  for change in "${changes[@]}"; do
    line "  $change"
  done
}

# --- doing it --------------------------------------------------------------------------------------------

# create NAME [FLAG...]: later flags win over earlier ones.
create() {
  local description
  description=$(describe_wanted)
  # A label that long would not fit into a command line. Without it a change is noticed, but not put in words.
  ((${#description} < 100000)) || description=''
  # For --prune, when no script knows the service any more.
  ((${#gate[@]} == 0)) || set -- "$@" --label=org.herdc.gate="$(printf '%s\n' "$gate_image $gate_id $gate_digest" "${gate[@]}")"
  quietly create --pull=never --name="$1" "${flags[@]}" "${@:2}" \
    --label=org.herdc.cluster="$cluster" --label=org.herdc.service="$service" \
    --label=org.herdc.digest="$wanted_digest" --label=org.herdc.definition="$description" \
    "$image" "${args[@]}"
}

add() {
  may_join || exit "$waiting"
  put_inputs
  create "$service" || stop_with "$failed" "docker did not create container $service"
  start_container "$service" || stop_with "$failed" "docker did not start container $service"
}

update_in_place() {
  quietly update --memory="$(flag_value memory)" --memory-swap="$(flag_value memory-swap)" \
    --cpus="$(flag_value cpus)" --restart="$(flag_value restart)" "$service" ||
    stop_with "$failed" "docker did not update container $service"
}

restart() {
  take_turn || exit "$waiting"
  update_in_place
  if has_inputs; then
    quietly stop "$service" || stop_with "$failed" "docker did not stop container $service"
    put_inputs
    start_container "$service" || give_up "docker did not start container $service"
    return
  fi
  start_container "$service" || stop_with "$failed" "docker did not start container $service"
}

# The new container is created while the old one runs: what docker refuses costs nothing. Whichever of the two
# stands aside has the restart policy `no`, so that a reboot in between never starts both.
replace() {
  create "$service.next" --restart=no || stop_with "$failed" "docker did not create the new container; the old one was not touched"
  take_turn || step_back
  stopped_old=yes
  quietly update --restart=no "$service" || give_up "docker did not update $service"
  quietly stop "$service" || give_up "docker did not stop $service"
  put_inputs
  quietly rename "$service" "$service.prev" || give_up "docker did not rename $service"
  start_next
}

start_next() {
  quietly rename "$service.next" "$service" || give_up "docker did not rename $service.next"
  quietly update --restart="$(flag_value restart)" "$service" || give_up "docker did not update the new container"
  start_container "$service" || give_up "docker did not start the new container"
}

# Ends a run that must not replace the container now.
step_back() {
  trap '' INT TERM
  quietly rm "$service.next" || stop_with "$failed" "cannot remove $service.next"
  exit "$waiting"
}

# Ends a run that failed: the container that stood aside takes its place again.
give_up() {
  trap '' INT TERM HUP
  trap - EXIT
  set +e # from here on every step is worth trying
  complain "$1"
  if ! docker_answers; then
    [[ -z $stopped_old$adopted ]] || stop_with "$failed" "$service DOES NOT RUN on $host: run me again when docker answers"
    stop_with "$failed" "$service may not run on $host: run me again when docker answers"
  fi
  look
  if exists "$service" && [[ $1 != interrupted ]]; then
    show_log "$service"
  fi
  if exists "$service.next"; then
    quietly rm --force "$service.next"
  fi
  take_inputs_back
  [[ -z $stopped_old ]] || bring_back "$1"
  unadopt "$1"
  [[ $action != restart ]] || ! has_inputs || quietly restart "$service"
  if [[ $1 == interrupted ]]; then pass_turn back; else pass_turn failed; fi
  exit "${give_up_status:-$failed}"
}

# However else a run ends half-way, such as on a full disk. One that waits has left everything in its place.
ended() { # EXIT_CODE
  [[ $1 == "$waiting" || -z $stopped_old$adopted$inputs_put ]] || give_up "a step failed"
}

# start_again REASON: docker goes on stopping a container when its client was interrupted, and does not start it meanwhile.
start_again() {
  [[ $1 != interrupted ]] || quietly stop "$service"
  start_container "$service"
}

# set_aside REASON: a new container that failed is kept, stopped, for whoever wants to know why; until the next one works.
set_aside() {
  quietly update --restart=no "$service"
  quietly stop "$service"
  if exists "$service.failed"; then quietly rm --force "$service.failed"; fi
  if [[ $1 != interrupted ]] && quietly rename "$service" "$service.failed"; then
    complain "the new container is kept as $service.failed"
  else
    quietly rm --force "$service"
  fi
}

bring_back() { # REASON
  complain "bringing the earlier container back"
  if exists "$service.prev"; then
    if exists "$service"; then set_aside "$1"; fi
    quietly rename "$service.prev" "$service"
  fi
  look
  if ! exists "$service"; then
    complain "there is no container $service to bring back: $service DOES NOT RUN on $host; run me again"
    return
  fi
  run_earlier "$1"
}

# The container that was to be replaced has its name, and gets back its files and its restart policy.
run_earlier() { # REASON
  local policy
  require_ours "$service"
  if has_earlier_copies; then
    inputs_put=yes
    take_inputs_back
  fi
  policy=$(recorded_flag restart)
  quietly update --restart="${policy:-always}" "$service" || true
  if start_again "$1"; then
    say "the earlier container runs again"
  else
    complain "the earlier container did not start (docker's reason is above): $service DOES NOT RUN on $host"
  fi
}

# A flag as the live container recorded it.
recorded_flag() {
  sed -n "s/^--$1=//p" <<<"$live_description" | tail -n 1
}

# After a run that was killed: what stands aside is removed, or takes its place again.
repair() {
  if exists "$service.next"; then
    require_ours "$service.next"
    repair_stopped
    say "a run was cut off: removing $service.next, which never ran"
    quietly rm --force "$service.next" || stop_with "$failed" "cannot remove $service.next"
  fi
  if exists "$service.prev"; then
    require_ours "$service.prev"
    repair_previous
  fi
  repair_adoption
  look
}

# Stopped to be replaced, and not yet renamed.
repair_stopped() {
  exists "$service" && ! exists "$service.prev" || return 0
  inspect "$service"
  if is_ours && [[ $live_restart == no && $(recorded_flag restart) != no ]]; then run_earlier cut-off; fi
}

repair_previous() {
  if exists "$service"; then
    require_ours "$service"
    if [[ $live_state == running && $live_digest == "$wanted_digest" ]]; then
      stopped_old=yes # as if this run had replaced it: what remains is to see whether it works
      if has_earlier_copies; then inputs_put=yes; fi
      return
    fi
    take_turn || exit "$waiting" # nobody saw it working, and yet the others may need it
    say "a run was cut off: removing the new container, which nobody saw working"
    quietly stop "$service" || true
    quietly rm --force "$service" || stop_with "$failed" "cannot remove $service"
  fi
  say "a run was cut off: $service.prev takes its place again"
  quietly rename "$service.prev" "$service" || stop_with "$failed" "cannot rename $service.prev"
  look
  run_earlier cut-off # before anything else: whatever this run comes to, the service is there
}

# --- waiting until it works ------------------------------------------------------------------------------

# Sets `now`, in seconds. SECONDS jumps with the clock, which is set just after a boot.
now=0
look_at_time() {
  read -r now _ </proc/uptime
  now=${now%.*}
}

# Returns 0 when the container works, 1 when it does not, 3 when it runs and other hosts are missing.
await() {
  local deadline up_since restarts patience
  look_at_time
  deadline=$((now + wait_seconds)) up_since=$now
  look
  inspect "$service"
  restarts=$live_restarts patience=$(starting_seconds)
  while :; do
    look_at_time
    if [[ $live_state != running || $live_restarts != "$restarts" ]]; then
      return "$failed"
    elif [[ $live_health == healthy ]]; then
      return "$converged"
    elif [[ $live_health == none ]] && { was_seen_working || ((now - up_since >= settle_seconds)); }; then
      return "$converged"
    elif ((now >= deadline)) &&
      { [[ $live_health != starting ]] || ((now - up_since >= patience)) || some_host_is_missing; }; then
      break
    fi
    sleep 1
    inspect "$service"
  done
  some_host_is_missing || return "$failed"
  return "$waiting"
}

# For so long docker calls a container `starting` whose health command fails, and nobody knows yet whether it works.
starting_seconds() {
  local period interval format='{{with .Config.Healthcheck}}{{printf "%d %d" .StartPeriod .Interval}}{{end}}'
  read -r period interval < <(docker container inspect --format "$format" "$service") || true
  ((interval > 0)) || interval=30000000000 # docker's own
  echo $(((period + interval) / 1000000000))
}

was_seen_working() { [[ $action == keep && -z $stopped_old$adopted ]]; }

# Which of the service's hosts answer. Sets `answering` and `missing`, others that do not. Only members that go one after
# the other may need the others to be healthy; anything else that is not gives way to the container that stands aside.
answering=0
missing=()

some_host_is_missing() {
  local peer
  answering=0 missing=()
  [[ -n $ready_port ]] && { ((${#gate[@]} > 0)) || [[ -z $stopped_old$adopted ]]; } || return 1
  for peer in "${hosts[@]}"; do
    if answers "$peer"; then
      answering=$((answering + 1))
    elif [[ $peer != "$host" ]]; then
      missing+=("$peer")
    fi
  done
  ((${#missing[@]} > 0))
}

answers() (
  at_host "$1"
  # shellcheck disable=SC2016 # the inner shell expands these
  timeout 2 bash -c 'exec 3<>"/dev/tcp/$1/$2"' - "$address" "$ready_port" 2>/dev/null
)

# --- starting a container ------------------------------------------------------------------------------------
#
# When the power fails while docker is starting a container, docker comes back holding its ports for a container that is
# gone, and refuses to start it (moby/libnetwork issue 1790). It forgets them when it is restarted.

start_container() { # NAME
  local answer
  answer=$(docker start "$1" 2>&1 >/dev/null) && return 0 # said, since in a trap a bare `return` gives the code from before the trap
  cat -v <<<"$answer" >&2
  # The boot unit retries this exit status. A failed replacement is rolled back and is not retried.
  if [[ $answer == *'cannot assign requested address'* && -z $stopped_old$adopted ]]; then
    give_up_status=$could_not_run
    stop_with "$could_not_run" "container $1 publishes a port on an address that this host does not have"
  fi
  [[ $answer =~ :([0-9]+)' failed: port is already allocated' ]] || return 1
  ! is_published "${BASH_REMATCH[1]}" && restart_docker "${BASH_REMATCH[1]}" && quietly start "$1"
}

is_published() { [[ -n $(docker ps --quiet --filter "publish=$1") ]]; }

restart_docker() { # PORT
  local reason="docker holds port $1 for a container that is gone, until it is restarted"
  if [[ $(docker info --format '{{.LiveRestoreEnabled}}') != true ]]; then
    complain "$reason, and without live-restore all containers of this machine stop with it: \`service docker restart\` when they may, then run me again"
    return 1
  fi
  say "$reason: restarting docker; what runs here runs on"
  # Without the lock: where no systemd is, the new dockerd would inherit it, and have it for as long as it runs.
  (exec {lock}>&- && service docker restart >/dev/null </dev/null) || return 1
  docker_answers
}

docker_answers() {
  local tries
  for tries in {1..60}; do
    ! ask_docker >/dev/null || return 0
    sleep 1
  done
  complain "docker does not answer, after $tries tries"
  return 1
}

# --- one member after the other ------------------------------------------------------------------------------
#
# Before a container that runs is stopped, the program `gate` says whether this host may go: the others all work, and
# none of them is being replaced. It keeps a lock that outlives this script. What does not run is started unasked.

gate_image='' # what the program runs in
gate_id='' gate_digest='' # what was built of it; may be empty
gate=()       # the program and its first arguments; empty: nobody is asked
ungated=''    # --ungated: go without asking
roll_digest=''

# What this host has to tell the others: `waits` from before the lock is taken, then the definition that it runs. It
# tells a later run whether there is something to give back, without asking anybody. A host without never ran the service.
readonly rolls=/var/lib/herd/roll

note_roll() {
  mkdir -p -- "$rolls" &&
    printf '%s\n' "$1" >"$rolls/.$service.herd-new" &&
    mv -T -- "$rolls/.$service.herd-new" "$rolls/$service"
}

noted_roll() { cat -- "$rolls/$service" 2>/dev/null || true; }

# The definition as all hosts know it: the leader goes last, when the others run the same. By image name, since an
# image that was built on each host has an id of its own there. Another number in `herd-roll-2` makes each host tell the
# others anew what it runs: gates of before left out the quorum.
find_roll_digest() {
  ((${#gate[@]} > 0)) || return 0
  roll_digest=$(
    for name in "${hosts[@]}"; do
      at_host "$name"
      definition
      printf '%s\0' herd-roll-2 "$name" "$image" "${flags[@]}" -- "${args[@]}"
    done | sha256sum
  )
  roll_digest=${roll_digest%% *}
}

# HOST@ADDRESS:PORT of each member, separated by commas.
members() (
  list=''
  for name in "${hosts[@]}"; do
    at_host "$name"
    list+=,$name@$address:$ready_port
  done
  [[ -z $ready_port ]] || printf '%s' "${list#,}"
)

# Docker gives a container its names when it makes it. One that has to stay, such as while a member is gone for good,
# learns here where the members are; otherwise nobody could take that member's place. Lost when it starts again.
learn_members() {
  local name before after
  before=$(docker exec "$service" cat /etc/hosts 2>/dev/null </dev/null) || return 0
  after=$before
  for name in "${hosts[@]}"; do
    after=$(
      at_host "$name"
      ending="[[:space:]]${name//./\\.}\$"
      if grep -qE "^${address//./\\.}([[:space:]].*)?$ending" <<<"$after"; then
        printf '%s\n' "$after" # with `network = "host"` it has the lines of this machine, which may have more names
      else
        grep -v "$ending" <<<"$after"
        printf '%s\t%s\n' "$address" "$name"
      fi
    )
  done
  [[ $after == "$before" ]] || docker exec --interactive --user=0 "$service" /bin/sh -c 'cat >/etc/hosts' <<<"$after" >/dev/null 2>&1 ||
    complain "the container $service cannot be told where new members are: its /etc/hosts is read-only"
}

# ask_gate QUESTION [WORD...]: in a container of its own, on the service's network and with the names it knows, so that
# it also works where the service's own container does not, or is older than the program.
ask_gate() {
  local flag
  local -a words=(run --rm --pull=never --memory=64m --pids-limit=64 --security-opt=no-new-privileges --log-driver=none)
  for flag in "${flags[@]}"; do
    case $1:$flag in
      *:--network=* | *:--add-host=* | data:--env=* | data:--user=*) words+=("$flag") ;;
      data:--mount=*"source=$kept/"*) ;; # configuration and secrets are no data, and may not be there yet
      data:--mount=*) words+=("$flag,readonly") ;;
    esac
  done
  get_image "$gate_image" "$gate_id" "$gate_digest" >/dev/null || return # it may be another service's, which does not run here
  docker "${words[@]}" --entrypoint="${gate[0]}" "$found_id" "${gate[@]:1}" "$@" "$(members)" 2>&1 </dev/null | cat -v
}

# Before anything is stopped or started: the data on this host may be another member's. Only a clear no counts.
require_own_member() {
  local reason code=0
  ((${#gate[@]} > 0)) || return 0
  reason=$(ask_gate data "$service" "$host" "$roll_digest" 0) || code=$?
  ((code != waiting)) || stop_with "$could_not_run" "nothing was changed: $reason"
}

is_gated() { ((${#gate[@]} > 0)) && [[ $live_state == running ]]; }

# Before a running container is stopped. Returns 3 when it has to stay.
take_turn() {
  local reason code=0
  is_gated || return 0
  if [[ -n $ungated ]]; then
    say "goes without asking, as --ungated says"
    return 0
  fi
  if ! note_roll waits; then
    complain "not replaced now: cannot write to $rolls"
    return "$waiting"
  fi
  reason=$(ask_gate take "$service" "$host" "$roll_digest" "$wait_seconds") || code=$?
  ((code != 0)) || return 0
  complain "not replaced now: ${reason:-the program ${gate[0]} failed with exit code $code}"
  complain "the container that runs was not touched: run me again later, or with --ungated if nobody is left to wait for"
  learn_members
  return "$waiting"
}

# Before the service runs here for the first time. Where there is no ensemble yet, the program says yes; when it cannot
# be asked, nobody knows, and a member too many may be a second majority.
may_join() {
  local reason code=0
  ((${#gate[@]} > 0)) && [[ -z $ungated && -z $(noted_roll) ]] || return 0
  reason=$(ask_gate join "$service" "$host" "$roll_digest" 0) || code=$?
  ((code != 0)) || return 0
  complain "not started: ${reason:-nobody could be asked (exit code $code)}; --ungated starts it all the same"
  return "$waiting"
}

# may_leave CONTAINER SERVICE: whether the others go on without this host.
may_leave() {
  local reason code=0
  if [[ $live_state == paused ]]; then
    complain "container $1 is paused: \`docker unpause $1\` first, if nobody needs it so"
    return "$could_not_run"
  fi
  ((${#gate[@]} > 0)) || return 0
  reason=$(ask_gate leave "$2" "$host" - 0) || code=$? # also where a no does not count: the others forget this host
  ((code != 0)) && [[ -z $ungated ]] || return 0
  complain "$1 stays: ${reason:-nobody could be asked (exit code $code)}; --ungated removes it all the same"
  return "$waiting"
}

# pass_turn HOW: the new container works (works), or the earlier one again (failed, or back when nobody tried the new
# one). Returns 3 when the lock stays here, because the others would still miss somebody.
pass_turn() {
  local reason noted code=0 seconds=0
  ((${#gate[@]} > 0)) || return 0
  noted=$(noted_roll)
  [[ $noted != "$roll_digest" ]] || return 0
  [[ $noted != waits ]] || seconds=$wait_seconds
  reason=$(ask_gate "$1" "$service" "$host" "$roll_digest" "$seconds") || code=$?
  if ((code == 0)); then
    if [[ $1 == works ]]; then noted=$roll_digest; elif [[ -n $noted ]]; then noted=$1; fi
    [[ -z $noted ]] || note_roll "$noted" || complain "cannot write to $rolls: the next run says again how this one ended"
  elif [[ $noted == waits ]]; then
    complain "keeps the roll lock: ${reason:-the program ${gate[0]} failed with exit code $code}; run me again"
    return "$waiting"
  fi
}

break_lock() {
  local reason
  if ((${#gate[@]} == 0)); then
    say "is replaced without asking the others: there is no lock"
    return 0
  fi
  reason=$(ask_gate break "$service" "$host" - 0) || stop_with "$failed" "the roll lock is as it was: $reason"
  say "the roll lock is free${reason:+; $reason}"
}

# --- containers of others, and hosts that left ---------------------------------------------------------------

adopting=''  # --adopt: a container of our name that somebody else made steps aside
adopted=''   # set while it does, to its restart policy; also in a file, which outlives a run that is killed
left=()      # hosts that the service ran on earlier

is_ours() { [[ $live_cluster == "$cluster" && $live_service == "$service" ]]; }

# Before anything else: theirs may keep its data elsewhere than ours would look for it, or not outlive a stop.
require_same_places() {
  local source target flag ours
  [[ -n $adopting ]] && exists "$service" || return 0
  inspect "$service"
  ! is_ours || return 0
  [[ $(docker container inspect --format '{{.HostConfig.AutoRemove}}' "${id_of[$service]}") != true ]] ||
    stop_with "$could_not_run" "container $service was started with --rm: once stopped it would be gone, and could not come back; nothing was changed: start it again without --rm, or stop it yourself"
  while IFS=$'\t' read -r source target; do
    for flag in "${flags[@]//\"/}"; do
      [[ $flag, == --mount=*",target=$target,"* ]] || continue
      ours=${flag#*,source=} ours=${ours%%,target=*}
      [[ $source -ef $ours ]] || stop_with "$could_not_run" "container $service has its $target in $source, and here that is $ours; nothing was changed: write that path into the source, or move the data"
    done
  done < <(docker container inspect --format '{{range .Mounts}}{{.Source}}{{"\t"}}{{println .Destination}}{{end}}' "${id_of[$service]}")
}

# It keeps its data and its name with .pre-herd, and is back at once when ours does not work.
adopt() {
  ! exists "$service.pre-herd" || stop_with "$could_not_run" "there is a container $service.pre-herd already: rename or remove it first"
  create "$service.next" --restart=no || stop_with "$failed" "docker did not create the new container; the other one was not touched"
  take_turn || step_back
  note_adoption
  quietly update --restart=no "$service" || give_up "docker did not update $service"
  quietly stop "$service" || give_up "docker did not stop $service"
  quietly rename "$service" "$service.pre-herd" || give_up "docker did not rename $service"
  put_inputs
  start_next
  say "the earlier container is kept as $service.pre-herd"
}

adoption_file() { printf '%s' "$kept/state/$service.adoption"; }

was_adopting() { [[ -r $(adoption_file) ]]; }

note_adoption() {
  install -d -m 0700 -- "$kept/state"
  printf '%s\n' "${live_restart:-no}" >"$(adoption_file).herd-new" # one that was made without a word about it may have none
  mv -T -- "$(adoption_file).herd-new" "$(adoption_file)"
  adopted=${live_restart:-no}
}

# They work: the container of before stays as it is.
end_adoption() {
  adopted=''
  rm -f -- "$(adoption_file)"
}

# Part of giving up.
unadopt() { # REASON
  [[ -n $adopted ]] || return 0
  complain "bringing the container of before herdc back"
  if exists "$service.pre-herd"; then
    if exists "$service"; then
      quietly stop "$service" || true
      quietly rm --force "$service"
    fi
    quietly rename "$service.pre-herd" "$service"
  fi
  quietly update --restart="$adopted" "$service"
  start_again "$1" || complain "it did not start (docker's reason is above): $service DOES NOT RUN on $host"
  end_adoption
}

# After a run that was killed: ours goes on if it runs, otherwise the container of before takes its place again.
repair_adoption() {
  was_adopting || return 0
  adopted=$(<"$(adoption_file)")
  adopted=${adopted:-always} # a power cut may have left the file empty
  if exists "$service"; then
    inspect "$service"
    ! is_ours || [[ $live_state != running || $live_digest != "$wanted_digest" ]] || return 0
    ! is_ours || take_turn || exit "$waiting" # the others may need it
  fi
  say "a run was cut off while it took over from somebody else's container"
  unadopt "cut off"
}

# --- a host that the service does not run on any more ---

this_host_left() {
  host=${HERD_HOST:-$(hostname -s)}
  host=${host,,}
  [[ " ${left[*]} " == *" $host "* ]]
}

# What service_main is on such a host.
left_main() {
  require_docker
  look
  if ! exists "$service"; then
    [[ $mode != leave ]] || rm -f -- "$rolls/$service" # somebody removed it by hand; should it come back, it asks first
    say "left the service; no container of it is here"
    return 0
  fi
  require_ours "$service"
  case $mode in
    leave) leave ;;
    plan) say "remove: $host left $service; a run with --leave does it, data stays" ;;
    *) say "left the service, and its container is still here: run core/$service.sh --leave" && return "$waiting" ;;
  esac
}

leave() {
  this_host_left || stop_with "$could_not_run" "$host still belongs to $service: take it out of the source first"
  take_lock "$cluster-$service"
  at_host "${hosts[0]}" # for the names of the others; this host has no row any more
  definition
  may_leave "$service" "$service" || return
  remove_for_good "$service" "$service"
}

# The container goes, its data stays, and is named.
remove_for_good() { # CONTAINER SERVICE
  local places
  rm -f -- "$rolls/$2" # the others have forgotten this host
  places=$(docker container inspect --format '{{range .Mounts}}{{println .Source}}{{end}}' "$1" | grep . | LC_ALL=C sort | tr '\n' ' ') || true
  quietly update --restart=no "$1" || stop_with "$failed" "docker did not update $1"
  quietly stop "$1" || stop_with "$failed" "docker did not stop $1"
  quietly rm "$1" || stop_with "$failed" "docker did not remove $1"
  line "$host $1: removed; its data stays${places:+ in ${places% }}"
}

# --- files that a container reads from this host ------------------------------------------------------------
#
# Configuration from the tree and secrets of this host are copied to where the container reads them: the tree is
# exchanged as a whole, and a file that is mounted by itself stays the old one after a rename. Copies change together
# with the process that reads them; the earlier ones are kept until it works with the new.

readonly tree=${BASH_SOURCE[0]%/*}/..
readonly kept=/var/lib/herd
wanted_inputs='' # a line for each file: what it is, its name, its digest
inputs_put=''    # set while copies are new and nobody has seen the process work with them
signalled=''     # set when the process was told to read them

has_inputs() { ((${#config_files[@]} + ${#secret_names[@]} > 0)); }

# What this service has; a proxy without secrets has a place for them, so that the first one is a reload, too.
kinds() {
  ((${#config_files[@]} == 0)) || echo config
  ! has_inputs || echo secrets
}

# Where the copies of KIND are: config or secrets.
place_of() { printf '%s/%s/%s' "$kept" "$1" "$service"; }

# Prints KIND, NAME and SOURCE of each file, separated by NUL.
each_input() {
  local file i
  for file in "${config_files[@]}"; do
    printf '%s\0' config "${file##*/}" "$tree/$file"
  done
  for i in "${!secret_names[@]}"; do
    printf '%s\0' secrets "${secret_names[i]}" "${secret_files[i]}"
  done
}

# Before anything is stopped: every file is there. Sets `wanted_inputs`.
find_inputs() {
  local kind name source salt
  has_inputs || return 0
  while IFS= read -r -d '' kind && IFS= read -r -d '' name && IFS= read -r -d '' source; do
    if [[ ! -f $source || ! -r $source ]]; then
      [[ $mode != status ]] || return 0
      stop_with "$could_not_run" "the file $source of ${kind/%s/} $name is missing, or cannot be read"
    fi
  done < <(each_input)
  salt=$(state_salt)
  wanted_inputs=$(describe_inputs "$salt")
}

# Digests have a salt of this host, so that nobody finds a short secret by trying.
state_salt() {
  local word salt=''
  if [[ -r $kept/state/$service ]]; then read -r word salt <"$kept/state/$service"; fi
  [[ ${word-} == salt && $salt =~ ^[0-9a-f]{32}$ ]] || salt=$(od -An -N16 -tx1 /dev/urandom | tr -d ' \n')
  printf '%s' "$salt"
}

describe_inputs() { # SALT
  local kind name source
  printf 'salt %s\n' "$1"
  while IFS= read -r -d '' kind && IFS= read -r -d '' name && IFS= read -r -d '' source; do
    printf '%s %s %s\n' "$kind" "$name" "$({ printf '%s' "$1" && cat -- "$source"; } | sha256sum | cut -d ' ' -f 1)"
  done < <(each_input)
}

# Whether the process works with other files than those that are wanted; adds to `changes` which.
inputs_changed() {
  local -A before=()
  local kind name digest unchanged=1
  [[ -n $wanted_inputs ]] || return 1
  if [[ -r $kept/state/$service ]]; then
    while read -r kind name digest; do
      before["$kind $name"]=$digest
    done <"$kept/state/$service"
  fi
  while read -r kind name digest; do
    [[ $kind == salt || ${before["$kind $name"]-} == "$digest" ]] || note_input "$kind" "$name" "${before["$kind $name"]+changed}"
    unset "before[$kind $name]"
  done <<<"$wanted_inputs"
  for name in "${!before[@]}"; do
    [[ $name == 'salt '* ]] || note_input "${name% *}" "${name#* }" gone
  done
  if [[ $unchanged == 1 ]] && { copies_differ || copies_unproven; }; then
    changes+=("an earlier run was cut off, or somebody changed the copies in $kept")
    unchanged=0
  fi
  return "$unchanged"
}

note_input() { # KIND NAME HOW
  unchanged=0
  changes+=("${1/%s/} $2: ${3:-new}")
}

# Where the earlier container stands aside as well, a run goes on with both as they are.
copies_unproven() { ! exists "$service.prev" && has_earlier_copies; }

has_earlier_copies() { [[ -d $(place_of config).prev || -d $(place_of secrets).prev ]]; }

copies_differ() {
  local kind name source
  while IFS= read -r -d '' kind && IFS= read -r -d '' name && IFS= read -r -d '' source; do
    cmp --silent -- "$source" "$(place_of "$kind")/$name" || return 0
  done < <(each_input)
  return 1
}

# --- new copies, checked before anything is touched ----------------------------------------------------------

# A directory of secrets is closed to everybody on this host, and open to the users inside the container.
make_places() { # KIND
  local mode=0755
  [[ $1 == config ]] || mode=0700
  install -d -m 0755 -- "$kept"
  install -d -m "$mode" -- "$kept/$1"
  install -d -m 0755 -- "$(place_of "$1")" "$(place_of "$1").next"
}

stage_inputs() {
  local kind name source
  for kind in $(kinds); do
    rm -rf -- "$(place_of "$kind").next"
    make_places "$kind"
  done
  while IFS= read -r -d '' kind && IFS= read -r -d '' name && IFS= read -r -d '' source; do
    install -m 0444 -- "$source" "$(place_of "$kind").next/$name"
  done < <(each_input)
  validate_inputs
}

# In a container of the image that is going to read them.
validate_inputs() {
  local output kind target user
  local -a words=(run --rm --pull=never --network=none --security-opt=no-new-privileges)
  ((${#config_validate[@]} > 0)) || return 0
  user=$(flag_value user)
  [[ -z $user ]] || words+=("--user=$user")
  for kind in $(kinds); do
    target=/run/secrets
    [[ $kind == secrets ]] || target=$config_directory
    words+=("--mount=type=bind,source=$(place_of "$kind").next,target=$target,readonly")
  done
  words+=("--entrypoint=${config_validate[0]}" "$image" "${config_validate[@]:1}")
  if ! output=$(docker "${words[@]}" 2>&1 </dev/null); then
    complain "the new files are not valid:"
    cat -v <<<"$output" | tail -n 30 | sed 's/^/  | /' >&2
    rm -rf -- "$(place_of config).next" "$(place_of secrets).next"
    stop_with "$failed" "nothing was touched"
  fi
}

# --- moving them in, and out again ----------------------------------------------------------------------------

# What an earlier run that was cut off had set aside is what worked last, so it stays.
put_inputs() {
  local kind place
  has_inputs || return 0
  inputs_put=yes
  for kind in $(kinds); do
    place=$(place_of "$kind")
    if [[ ! -d $place.prev ]]; then
      rm -rf -- "$place.aside"
      cp -a -- "$place" "$place.aside"
      mv -T -- "$place.aside" "$place.prev"
    fi
    same_files "$place.next" "$place"
    rm -rf -- "$place.next"
  done
}

# same_files FROM TO: TO gets the files of FROM, each by a rename, and loses all others.
same_files() (
  shopt -s dotglob # also .web.conf, and what a copy that was cut off left
  for file in "$1"/*; do
    [[ -e $file ]] || continue
    cp -a -- "$file" "$2/.${file##*/}.herd-new" || return 1
    mv -T -- "$2/.${file##*/}.herd-new" "$2/${file##*/}" || return 1
  done
  for file in "$2"/*; do
    [[ -e $1/${file##*/} ]] || rm -f -- "$file"
  done
)

# They work: there is no way back from here.
keep_inputs() {
  note_inputs || complain "cannot write to $kept/state: the next run takes these files for new ones"
  rm -rf -- "$(place_of config).prev" "$(place_of secrets).prev"
  inputs_put=''
}

# What the process works with, for the next run.
note_inputs() {
  has_inputs || return 0
  install -d -m 0700 -- "$kept/state" &&
    (umask 077 && printf '%s\n' "$wanted_inputs" >"$kept/state/.$service.herd-new") &&
    mv -T -- "$kept/state/.$service.herd-new" "$kept/state/$service"
}

# Part of giving up: the earlier files are back, and the process knows.
take_inputs_back() {
  local kind place
  [[ -n $inputs_put ]] || return 0
  inputs_put=''
  complain "putting the earlier files back"
  for kind in config secrets; do
    place=$(place_of "$kind")
    rm -rf -- "$place.next"
    if [[ -d $place.prev ]]; then
      same_files "$place.prev" "$place" && rm -rf -- "$place.prev"
    fi
  done
  [[ -n $signalled ]] || return 0
  if signal_process && process_took_them; then
    say "runs with the earlier files"
  else
    complain "the process does not say that it runs with the earlier files"
  fi
}

# Not `docker kill`, which would also take the container's restart policy away until its next start.
# Its own user may always signal a process; root may not where capabilities were dropped.
signal_process() {
  # shellcheck disable=SC2016 # the shell in the container expands it
  local -a words=("$service" /bin/sh -c 'kill -s "$1" 1' sh "${config_reload#SIG}")
  signalled=yes
  docker exec "${words[@]}" >/dev/null 2>&1 </dev/null || quietly exec --user=0 "${words[@]}"
}

# Without a program that could say so, a process that lives on has taken them.
process_took_them() {
  local output
  if ((${#config_verify[@]} == 0)); then
    lives_on
  elif ! output=$(docker exec "$service" "${config_verify[@]}" 2>&1 </dev/null); then
    cat -v <<<"$output" | tail -n 10 | sed 's/^/  | /' >&2
    return 1
  fi
}

lives_on() {
  local before after format='{{.State.StartedAt}} {{.State.Running}}'
  before=$(docker container inspect --format "$format" "$service")
  sleep "$settle_seconds"
  after=$(docker container inspect --format "$format" "$service")
  [[ $after == "$before" && $after == *true ]]
}

reload() {
  update_in_place
  put_inputs
  signal_process || give_up "cannot signal the process of $service"
  process_took_them || give_up "the process of $service did not take the new files"
}

# --- the commands ----------------------------------------------------------------------------------------

plan() {
  look
  require_same_places
  directories
  if exists "$service.next" || exists "$service.prev" || was_adopting; then
    say "an earlier run was cut off here, or waits for other hosts; a run without --plan goes on with that first"
  fi
  if exists "$service.prev" && ! exists "$service"; then
    id_of[$service]=${id_of[$service.prev]}
  elif was_adopting && ! exists "$service"; then
    id_of[$service]=${id_of[$service.pre-herd]-}
  fi
  decide
  report
}

status() {
  look
  if ! exists "$service"; then
    say "absent"
    return "$failed"
  fi
  decide
  local definition='as written'
  [[ $action == keep || $action == restart ]] || definition="differs from what is written ($action)"
  say "$(live_state_words), started $live_started, definition $definition"
  if [[ $action != keep || $live_state != running ]]; then
    return "$failed"
  elif [[ $live_health != healthy && $live_health != none ]]; then
    return "$waiting"
  fi
}

up() {
  take_lock "$cluster-$service"
  find_inputs # again: a run that had the lock may have changed what is there
  look
  require_same_places
  directories
  trap '' PIPE # at Ctrl-C or a lost connection, what reads our words ends first
  trap 'give_up interrupted' INT TERM HUP
  repair
  decide
  report
  case $action in
    add | adopt | restart | replace)
      require_own_member
      stage_inputs
      ;;
    reload) stage_inputs ;;
  esac
  trap 'ended "$?"' EXIT
  take_name_back
  case $action in
    add) add ;;
    adopt) adopt ;;
    reload) reload ;;
    'update in place') update_in_place ;;
    restart) restart ;;
    replace) replace ;;
  esac
  finish
}

finish() {
  local result=0
  await || result=$?
  case $result in
    "$failed") give_up "container $service does not work (it is $(live_state_words))" ;;
    "$waiting") say "$answering of ${#hosts[@]} hosts answer on port $ready_port; run me on ${missing[*]}" ;;
    *) say "works" ;;
  esac
  trap - EXIT
  if [[ $result == "$waiting" && -n $stopped_old$adopted ]]; then
    note_inputs # the next run goes on, and can still go back
    return "$result"
  fi
  [[ -z $stopped_old$adopted$inputs_put ]] || trap '' INT TERM HUP # there is no way back from here
  [[ -z $inputs_put ]] || keep_inputs
  [[ -z $adopted ]] || end_adoption
  ((result == converged)) || return "$result"
  remember_image || complain "cannot write to $kept/state: images/gc.sh may remove the image of before"
  [[ -z $stopped_old ]] || remove_earlier
  pass_turn works || return "$?"
}

remove_earlier() {
  quietly rm "$service.prev" || stop_with "$failed" "cannot remove $service.prev"
  if exists "$service.failed"; then quietly rm "$service.failed" || true; fi
}

usage() {
  cat <<END
Usage: ${0##*/} [--plan | --status | --leave | --break-lock] [OPTION...]

Brings service $service on this host to what this script says; a second run changes nothing.
Runs on: ${hosts[*]}

  --plan          only say what would be done
  --status        one line about the container
  --wait SECONDS  how long to wait until it works (60), and for its turn where one goes after the other
  --adopt         a container of this name that somebody else made is stopped and kept as $service.pre-herd
  --leave         on a host that the service left: remove its container; data stays
  --ungated       start or replace it without asking the others, such as when they are gone for good
  --break-lock    only take the roll lock from a host that will not give it back, and forget hosts that left for good
  --init-volume   the data of this service is gone from this host: begin with empty directories
  --help          this text

HERD_HOST=NAME takes NAME for the name of this host.
Exit codes: 0 done, 1 failed (of a replaced service the earlier container is back), 2 could not run, 3 runs and waits
for other hosts, or for its turn to be replaced.
END
}

take_seconds() {
  if [[ ! $1 =~ ^[0-9]{1,5}$ ]]; then
    stop_with "$could_not_run" "--wait takes a number of seconds, not $1"
  fi
  wait_seconds=$((10#$1))
}

parse_options() {
  while (($# > 0)); do
    case $1 in
      --plan | --status) mode=${1#--} ;;
      --break-lock) mode=break_lock ;;
      --leave) mode=leave ;;
      --adopt) adopting=yes ;;
      --ungated) ungated=yes ;;
      --init-volume) init_volume=yes ;;
      --wait) take_seconds "${2-}" && shift ;;
      --wait=*) take_seconds "${1#*=}" ;;
      --help | -h) usage && exit 0 ;;
      *) stop_with "$could_not_run" "there is no option $1; see --help" ;;
    esac
    shift
  done
}

service_main() {
  parse_options "$@"
  if this_host_left; then
    left_main
    return
  fi
  find_host
  require_docker
  find_roll_digest # before find_wanted, which may have to call the image by its id on this host
  find_wanted
  find_inputs
  "$mode"
}

# --- who belongs to an ensemble ------------------------------------------------------------------------------

members=() # the program that knows, in the service's container, and its first arguments

members_usage() {
  cat <<END
Usage: ${0##*/} [--plan]

Brings the members of the ensemble $service to what the source says: ${hosts[*]}.
One change after the other, each only while every member that stays serves. Run it on one host that is a member already.
A new host first needs the container: core/$service.sh there. One that leaves is removed here first, and then stops its
container: core/$service.sh --leave there, unless that host is gone for good.

  --plan   only say what would be done
  --help   this text

HERD_HOST=NAME takes NAME for the name of this host.
Exit codes: 0 done, 1 failed, 2 could not run, 3 something has to happen first.
END
}

members_main() {
  local question=apply code=0
  case ${1-} in
    '') ;;
    --plan) question=plan ;;
    --help | -h) members_usage && return ;;
    *) stop_with "$could_not_run" "there is no option $1; see --help" ;;
  esac
  find_host
  require_docker
  look
  exists "$service" || stop_with "$could_not_run" "$service has no container on $host: run me on a host that is a member"
  require_ours "$service"
  [[ $live_state == running ]] || stop_with "$could_not_run" "$service is $(live_state_words) here: run me on a host where it works"
  [[ $question == plan ]] || learn_members
  docker exec "$service" "${members[@]}" "$question" 2>&1 </dev/null | print_members || code=$?
  ((code != 0)) || say "$([[ $question == plan ]] && echo 'nothing else differs' || echo 'the members are as written')"
  return "$code"
}

print_members() {
  local text
  while IFS= read -r text; do say "$text"; done
}

# --- all services of a machine group -------------------------------------------------------------------------

group=''    # name of the machines
pruning=''  # --prune
directory='' # where the scripts of the services are
services=() # "service host host ...", in the order in which they start

# What is said on the command line goes on to each service's script.
group_usage() {
  cat <<END
Usage: ${0##*/} [--plan | --status] [OPTION...]

Runs the script of every service that $group runs on this host, in the order in which they start, with the same
options.

  --plan          only say what would be done
  --status        one line about each container
  --wait SECONDS  how long each service may take until it works (60)
  --prune         remove containers of this cluster that nothing here declares any more; their data stays
  --ungated       start, replace and remove without asking the others, such as when they are gone for good
  --help          this text

The exit code is the worst of theirs: 0 done, 3 runs and waits for other hosts, 2 could not run, 1 failed.
HERD_HOST=NAME takes NAME for the name of this host.
END
}

# Sets `here`, the services of this host.
here=()
find_services() {
  local row
  here=()
  for row in "${services[@]}"; do
    case " ${row#* } " in
      *" $host "*) here+=("${row%% *}") ;;
    esac
  done
}

# worse_of A B: failed is worse than could not run, that is worse than waiting. Any other code, such as that of a script
# that was killed, is a failure.
worse_of() {
  case $1,$2 in
    0,0) echo "$converged" ;;
    [03],[03]) echo "$waiting" ;;
    [023],[023]) echo "$could_not_run" ;;
    *) echo "$failed" ;;
  esac
}

# Containers of this cluster that no service of this host is behind any more are named, and removed with --prune.
find_leftovers() {
  local name names owner listed code worst=0
  listed=$(docker ps --all --filter "label=org.herdc.cluster=$cluster" \
    --format '{{.Names}} {{.Label "org.herdc.service"}}') || return 0
  while read -r names owner; do
    take_own_name "$names"
    [[ -n $names && " ${here[*]} " != *" $owner "* ]] || continue
    code=0
    leftover "$name" "$owner" </dev/null || code=$?
    worst=$(worse_of "$worst" "$code")
  done <<<"$listed"
  return "$worst"
}

leftover() { # CONTAINER SERVICE
  if [[ $1 == "$2" ]] && runs_elsewhere "$2"; then
    leave_service "$2"
  elif [[ -z $pruning || $mode != up ]]; then
    line "$host $2: remove: nothing here declares container $1 any more; --prune removes it, its data stays"
  else
    prune "$@"
  fi
}

# The script of a service that goes on elsewhere has something to plan here only when this host left it.
runs_elsewhere() { [[ -e $directory/$1.sh ]] && HERD_HOST=$host "$directory/$1.sh" --plan >/dev/null 2>&1; }

leave_service() { # SERVICE
  local -a how=()
  case $mode in
    plan | status) how=("--$mode") ;;
    up) [[ -z $pruning ]] || how=(--leave ${ungated:+--ungated}) ;;
  esac
  HERD_HOST=$host "$directory/$1.sh" "${how[@]}"
}

prune() { # CONTAINER SERVICE
  id_of[$1]=$1
  inspect "$1"
  # Its script is gone, so the container itself says whom to ask, and by which names.
  mapfile -t gate < <(docker container inspect --format '{{index .Config.Labels "org.herdc.gate"}}' "$1" | grep .)
  read -r gate_image gate_id gate_digest <<<"${gate[0]-}" || true
  gate=("${gate[@]:1}")
  mapfile -t flags < <(grep -E '^--(add-host|network)=' <<<"$live_description")
  may_leave "$1" "$2" || return
  remove_for_good "$1" "$2"
}

group_main() {
  local name code worst=0
  local -a passed=()
  for name in "$@"; do
    case $name in
      --help | -h) group_usage && return ;;
      --prune) pruning=yes ;;
      --init-volume) stop_with "$could_not_run" "--init-volume is about the data of one service: say it to that service's script" ;;
      *) passed+=("$name") ;;
    esac
  done
  set -- "${passed[@]}"
  parse_options "$@" # a wrong one is known before anything runs
  find_host
  require_docker
  find_services
  directory=$(dirname -- "$0")
  [[ ${#here[@]} -gt 0 ]] || line "$host: no service runs here"
  trap 'stop_with "$failed" "interrupted: no other service is looked at"' INT # once the script that runs has put things right
  for name in "${here[@]}"; do
    code=0
    HERD_HOST=$host "$directory/$name.sh" "$@" || code=$?
    worst=$(worse_of "$worst" "$code")
  done
  code=0
  find_leftovers || code=$?
  return "$(worse_of "$worst" "$code")"
}
