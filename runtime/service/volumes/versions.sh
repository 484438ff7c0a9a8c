# shellcheck shell=bash
# Refusing to start a database on data that another version of it has written, or beside that data.
import common/lists common/messages common/paths docker/containers docker/images docker/volumes host/data host/storage
import host/volume_states host/volume_uses service/container/containers service/container/definition
import service/container/image service/container/options service/container/settings service/volumes/anonymous_volumes
import service/volumes/volumes

# No variable of an image names its release of Alpine, which has its own rules for sorting.
readonly alpine_file=/etc/alpine-release
readonly alpine_release='[0-9]+\.[0-9]+'

# Returns in REPLY the ID of the present container, which is then inspected. Fails if there is none, if the new one
# would initialize its data anyway, or if the user has allowed a change.
find_initialized_container() {
  local id number
  [[ -z ${options[allow_init_change]} ]] && exists "$service" || return 1
  inspect_role "$service"
  id=$REPLY
  for number in ${container[$id.mounts]}; do
    mounted_storage "$id" "$number"
    if has_files "$REPLY"; then
      REPLY=$id
      return 0
    fi
  done
  return 1
}

name_init_option() {
  printf %s "\`herdc deploy --skip-check $(quoted "$service=HERD7053")\`"
  advice ' (--allow-init-change for this script)' ''
}

# --- The version of the data ---

# read_container_versions ID ARRAY_NAME: fills an associative array with the `data_versions` of an inspected container,
# and with its release of Alpine if they name no base system.
read_container_versions() {
  local id=$1 entry name pattern subject value
  local -n version_in=$2
  version_in=()
  for entry in "${data_versions[@]}"; do
    read -r name pattern subject <<<"$entry"
    value=${container[$id.env.$name]-}
    version_in["$name"]=${value%%$'\n'*}
    if [[ $subject == 'base system' && ! $value =~ $pattern ]]; then
      value=$(print_container_file "$id" "$alpine_file" "${alpine_release}[[:graph:]]*") || value=''
      version_in["$alpine_file"]=${value%%$'\n'*}
    fi
  done
}

# read_recorded_versions STORAGE ARRAY_NAME: does the same for the last container that has written to a volume. Fails if
# nothing is known.
read_recorded_versions() {
  local storage=$1 line name value
  local -n recorded_version=$2
  local -a lines=()
  recorded_version=()
  locate_uses "$storage"
  if [[ -d $REPLY ]]; then
    writers_of "$storage"
    read_use "$storage" "$service" "$REPLY" lines || return 1
  elif find_service_record "$storage"; then
    mapfile -t lines <"$REPLY"
    lines=("${lines[@]/#/version }")
  fi
  for line in "${lines[@]}"; do
    [[ $line == 'version '?* ]] || continue
    read -r _ name value <<<"$line"
    recorded_version["$name"]=$value
  done
  ((${#recorded_version[@]} > 0))
}

# find_service_record STORAGE: returns in REPLY the record `data_versions` that describes a volume. Earlier releases
# wrote one for each service, which does not tell its present volumes from its former ones.
find_service_record() {
  local storage=$1 file writer writers id
  local -a volumes
  writers_of "$storage"
  writers=$REPLY
  for file in "${path_of[data_versions]/<service>/$service}" "${path_of[data_versions]%/*}"/*; do
    writer=${file##*/} id=${container_named[${file##*/}]-}
    [[ -f $file && ($writer == "$service" || ,$writers, != *",$writer,"*) ]] || continue
    if [[ -n $id ]]; then
      { inspect_containers "$id" && mounts_any "$id" "$storage"; } || continue
    elif is_anonymous "$storage"; then
      [[ $writer == "$service" ]] || continue
    else
      recorded_volume_name "$writer" "$storage" || continue
      mapfile -t volumes <"${path_of[volumes]/<service>/$writer}"
      [[ $writer == "$service" || ${#volumes[@]} == 1 ]] || continue
    fi
    REPLY=$file
    return 0
  done
  return 1
}

# keeps_its_files STORAGE: tests whether a volume has files, which no move or restore is about to replace.
keeps_its_files() {
  local storage=$1
  [[ -z ${options[moving]} ]] && ! is_listed "$storage" "${restored_storage[@]}" || return 1
  ! has_state "$storage" old && { [[ $storage == /* ]] || inspect_volumes "$storage"; } && has_files "$storage"
}

# --- The guard ---

# Exits if the new image differs in one of `data_versions` from the one that has written the data. Does nothing while
# the image is not on this host.
require_same_data_version() {
  local id='' storage
  local -A written
  [[ ${#data_versions[@]} != 0 && -n ${image_details[$image_id.size]+set} ]] || return 0
  [[ -z ${options[allow_init_change]} ]] || return 0
  if find_initialized_container; then
    id=$REPLY
    read_container_versions "$id" written
    if [[ ${container[$id.image]} == "$image_id" ]]; then
      written[$alpine_file]='' # this saves a container
    fi
    require_versions written
  fi
  for storage in "${!writable_volumes[@]}" "${anonymous_volumes[@]}"; do
    if ! mounts_any "$id" "$storage" && keeps_its_files "$storage" && read_recorded_versions "$storage" written; then
      require_versions written
    fi
  done
}

# require_versions ARRAY_NAME: exits unless the new image matches the result of read_container_versions.
require_versions() {
  local -n present_version=$1
  local entry name pattern subject wanted flag
  for entry in "${data_versions[@]}"; do
    read -r name pattern subject <<<"$entry"
    wanted=${image_details[$image_id.env.$name]-}
    for flag in "${flags[@]}"; do
      if [[ $flag == "--env=$name="* ]]; then
        wanted=${flag#*=*=}
      fi
    done
    if [[ $subject != 'data directory' || -n ${present_version[$name]-} ]]; then # earlier records lack it
      require_same_match "$name" "$pattern" "$subject" "${present_version[$name]-}" "$wanted"
    fi
  done
  [[ -n ${present_version[$alpine_file]-} ]] || return 0
  wanted=$(print_image_file "$alpine_file" "${alpine_release}[[:graph:]]*") ||
    die "$could_not_run" "cannot read $alpine_file in image $image_id; nothing was changed"
  require_same_match "$alpine_file" "$alpine_release" 'base system' "${present_version[$alpine_file]}" \
    "${wanted%%$'\n'*}"
}

# require_same_match NAME PATTERN SUBJECT PRESENT WANTED: exits unless the first match is the same in both values, or
# neither has one.
require_same_match() {
  local name=$1 pattern=$2 subject=$3 present=$4 wanted=$5 first='' second=''
  if [[ $present =~ $pattern ]]; then
    first=${BASH_REMATCH[0]}
  fi
  if [[ $wanted =~ $pattern ]]; then
    second=${BASH_REMATCH[0]}
  fi
  [[ $first != "$second" ]] || return 0
  if [[ $subject == 'data directory' ]]; then
    die "$could_not_run" "$service would not find its data in another directory ($name: ${present@Q} -> ${wanted@Q});" \
      "nothing was changed. Undo the change, or stop $service, move the files, and use $(name_init_option)"
  fi
  die "$could_not_run" "the new image of $service has another $subject than the one that wrote its data" \
    "($name: ${present@Q} -> ${wanted@Q}); nothing was changed. Select the previous $subject with the tag, or" \
    "make a backup and upgrade the data as \`herdc explain HERD7053\` describes. Then use $(name_init_option)"
}
