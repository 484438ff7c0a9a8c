# shellcheck shell=bash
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
