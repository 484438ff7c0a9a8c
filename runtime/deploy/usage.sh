# shellcheck shell=bash
# The operation `measure`: the CPU, memory and disk use of this deployment's running containers, with their limits.
import common/report docker/containers docker/statistics host/inventory host/space

report_usage() {
  local id name millicpus bytes number
  read_inventory || return 0
  for_each_docker_directory report_disk_usage ''
  ((${#service_of[@]} > 0)) || return 0
  inspect_containers "${!service_of[@]}" 2>/dev/null || true # a job may have replaced its container in the meantime

  while read -r name millicpus bytes; do
    id=${container_named[$name]-}
    [[ -n ${container[$id.is_inspected]-} && ${container[$id.state]} == running ]] || continue
    report_measurement "$name" cpu '' "$millicpus" "$((${container[$id.cpus]} / 1000000))"
    report_measurement "$name" memory '' "$bytes" "${container[$id.memory]}"
    for number in ${container[$id.mounts]}; do
      report_disk_usage "$name" "${container[$id.mount.$number.source]}" "${container[$id.mount.$number.target]}"
    done
  done < <(print_statistics "${!service_of[@]}")
}

# report_disk_usage SERVICE PATH [SUBJECT]: reports the whole file system of a path, because that is its limit.
report_disk_usage() {
  local resource=$1 path=$2 subject=${3:-$2}
  if measure_space "$path" && [[ ${space[max_bytes]} != 0 ]]; then
    report_measurement "$resource" disk "$subject" "${space[bytes]}" "${space[max_bytes]}"
  fi
}

# report_measurement SERVICE NAME SUBJECT USED LIMIT
report_measurement() {
  local resource=$1 name=$2 subject=$3 used=$4 limit=$5
  report_string name "$name"
  report_string subject "$subject"
  report_string used "$used"
  report_string limit "${limit#0}"
  print_report usage "$resource"
}
