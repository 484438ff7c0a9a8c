# shellcheck shell=bash
# The table of Docker volumes.
import docker/client

# The facts about each volume that has been found, as ${docker_volume[NAME.FIELD]}. The fields are `driver`,
# `mountpoint`, `device` (the option of that name) and `options`, such as "--opt=o=bind --opt=type=none".
declare -gA docker_volume=()

# is_anonymous NAME: tests whether Docker has chosen the name of a volume.
is_anonymous() { [[ $1 =~ ^[0-9a-f]{64}$ ]]; }

forget_volumes() { docker_volume=(); }

# inspect_volumes NAME...: adds the volumes that are not in the table yet. Fails if one does not exist.
inspect_volumes() {
  # shellcheck disable=SC2016 # these are variables of the template
  local options='{{range $key, $value := .Options}}+--opt={{urlquery $key}}={{urlquery $value}}{{end}}'
  local device='{{with .Options}}{{urlquery (index . "device")}}{{end}}'
  local name driver mountpoint details status=0
  local -a missing=()
  for name in "$@"; do
    if [[ -z ${docker_volume[$name.driver]-} ]]; then
      missing+=("$name")
    fi
  done
  ((${#missing[@]} > 0)) || return 0

  details=$(exec docker volume inspect --format "{{.Name}},{{.Driver}},{{urlquery .Mountpoint}},$device,$options" \
    "${missing[@]}" 2>/dev/null) || status=$?
  while IFS=, read -r name driver mountpoint device options; do
    [[ -n $name ]] || continue
    docker_volume[$name.driver]=$driver
    url_decode "$mountpoint" && docker_volume[$name.mountpoint]=$REPLY
    url_decode "$device" && docker_volume[$name.device]=$REPLY
    url_decode "$options" && docker_volume[$name.options]=${REPLY# }
  done <<<"$details"
  return "$status"
}
