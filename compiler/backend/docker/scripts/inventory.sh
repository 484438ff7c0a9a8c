# shellcheck shell=bash
# --- Listing and inspecting containers ---

container_rows=()        # "ID NAME STATE IMAGE" of every container on this host
declare -A service_of=() # the service of each container that this deployment owns, by ID
declare -A owner_of=()   # the deployment of each container that has an owner, by ID

# Sets the variables above. Fails if Docker does not respond.
read_containers() {
  local -A recorded=()
  local file entry id names name state reference label
  # A label can contain line breaks, so it is quoted.
  cached containers timeout 60 docker ps --all --no-trunc \
    --format '{{.ID}} {{.Names}} {{.State}} {{.Image}} {{json (.Label "org.herdc.service")}}' || return
  for file in "$owners"/*/services/*; do
    [[ -f ${file%/services/*}/history && -f $file ]] || continue
    while read -r entry; do [[ -z $entry ]] || recorded[$entry]=${file#"$owners"/}; done <"$file"
  done
  container_rows=() service_of=() owner_of=()
  while read -r id names state reference label; do
    [[ -n $id ]] || continue
    # A linked container also has its aliases in the list: `other/alias,web`.
    for name in ${names//,/ }; do [[ $name == */* ]] || break; done
    container_rows+=("$id $name $state $reference")
    # A container is owned if its ID is recorded, or else if its name is and its label names that service.
    entry=${recorded[$name]-}
    [[ $label == "\"${entry##*/}\"" ]] || entry=''
    entry=${recorded[$id]-$entry}
    [[ -z $entry ]] || owner_of[$id]=${entry%%/*}
    [[ $entry != "$deployment"/* ]] || service_of[$id]=${entry##*/}
  done <<<"$answer"
}

# own_label CONTAINER NAME: prints the label org.herdc.NAME. Fails if it is missing or inherited from the image.
own_label() {
  local text inherited format="{{with .Config.Labels}}{{index . \"org.herdc.$2\"}}{{end}}"
  text=$(docker container inspect --format "{{.Image}} $format" "$1") || return
  [[ -n ${text#* } ]] || return 1
  inherited=$(docker image inspect --format "$format" "${text%% *}" 2>/dev/null) || true # some engines omit empty labels
  [[ ${text#* } != "$inherited" ]] && printf '%s\n' "${text#* }"
}

# shellcheck disable=SC2016 # these are variables of the template
readonly inspect_format='{{.State.Status}}
{{if .State.Health}}{{.State.Health.Status}}{{else if index .Config.Labels "org.herdc.check"}}unchecked{{else}}none{{end}}
{{.RestartCount}}
{{.HostConfig.Memory}} {{.HostConfig.MemorySwap}}
{{.HostConfig.NanoCPUs}}
{{.HostConfig.RestartPolicy.Name}}:{{.HostConfig.RestartPolicy.MaximumRetryCount}}
{{.State.StartedAt}}
{{if .State.OOMKilled}}out of memory{{else}}exit code {{.State.ExitCode}}{{end}}
{{.Image}}
{{range $name, $network := .NetworkSettings.Networks}} {{$name}}={{$network.NetworkID}} {{end}}
{{range .Mounts}}{{if and .RW (or (eq .Type "bind") (eq .Type "volume"))}}{{or .Name .Source}}{{"\x1f"}}{{.Destination}}{{"\x1f"}}{{end}}{{end}}
{{index .Config.Labels "org.herdc.digest"}}
{{index .Config.Labels "org.herdc.definition"}}'

live_id='' live_state='' live_health='' live_restarts='' live_digest='' live_image='' live_networks=''
live_memory='' live_swap='' live_cpus='' live_restart='' live_description='' live_started='' live_exit_reason=''
live_mounts=() # the source (a path or the name of a Docker volume) and the target of each writable mount

# inspect_id ID: sets the live_* variables.
inspect_id() {
  local -a found
  local IFS=$'\n'
  cached "container $1" docker container inspect --format "$inspect_format" "$1" || return
  mapfile -t found <<<"$answer"
  live_id=$1 live_state=${found[0]} live_health=${found[1]} live_restarts=${found[2]}
  live_memory=${found[3]% *} live_swap=${found[3]#* } live_cpus=${found[4]} live_restart=${found[5]%:0}
  live_started=${found[6]%.*} live_exit_reason=${found[7]} live_image=${found[8]} live_networks=${found[9]-}
  live_digest=${found[11]-} live_description="${found[*]:12}"
  IFS=$'\x1f' read -r -a live_mounts <<<"${found[10]-}"
}

declare -A volume_names=() # by source; `-` if the name is unknown or the volume holds no data

read_volume_names() { # SERVICE
  local name path file=$owners/$deployment/volumes/$1
  volume_names=()
  [[ ! -f $file ]] || while read -r name path; do [[ -z $path ]] || volume_names[$path]=$name; done <"$file"
}

is_anonymous() { [[ $1 =~ ^[0-9a-f]{64}$ ]]; } # NAME

# find_data SOURCE [NAME]: tests whether a mount holds data, and sets `volume` to its recorded name, or else to NAME or
# SOURCE. The directories that herdc chooses for its components can be regenerated.
find_data() {
  local entry path=$1
  ! is_anonymous "$1" || return 1 # see data.sh
  volume=${volume_names[$1]:--}
  [[ $volume != - ]] || volume=${2:--}
  if [[ $volume == - ]]; then
    [[ $1 != "$state_root"/data/* ]] || return 1
    volume=$1
  fi
  if [[ $path != /* ]]; then
    path=$(docker volume inspect --format '{{if and (eq .Driver "local") (not .Options)}}{{.Mountpoint}}{{end}}' "$1") || true
    [[ -n $path ]] || return 0 # only a container sees the contents
  fi
  [[ ! -f $path ]] || return 0
  for entry in "$path"/{*,.*}; do
    case ${entry##*/} in
      . | .. | .herd-volume | lost+found) ;;
      *) [[ ! -e $entry && ! -L $entry ]] || return 0 ;;
    esac
  done
  return 1
}
