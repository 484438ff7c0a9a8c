# shellcheck shell=bash
# The operations that tell the caller which host this is, and the deployment record that herdc keeps here.
import common/files common/messages common/paths common/report common/this_host
import deploy/revision deploy/session host/conflicts host/data host/firewall host/ownership host/takeover
import host/volume_states

# identify SERVICE...: prints the report `host`, or exits if this deployment may not run the services here.
identify() {
  local digest=''
  admit "$@"
  if [[ -n $conflict ]]; then
    report_string action 'take over'
    report_list changes "$conflict"
  else
    report_string action keep
  fi
  # The caller reads only one of several equal records, so a damaged one must not look like the others.
  if [[ -s ${layout[record]/<deployment>/$present_name} ]]; then
    digest=$(exec sha256sum <"${layout[record]/<deployment>/$present_name}") ||
      die "$failed" "cannot read the deployment record"
  fi
  report_string record "${digest%% *}"
  revision_id
  report_string revision "$REPLY"

  report_string architecture "$architecture"
  report_string machine "$(</proc/sys/kernel/random/boot_id) $HOSTNAME"
  report_global_addresses
  if [[ -e $drained_marker ]]; then
    report_flag is_drained
  fi
  if ! grep -qsxF -- "# herd begin $present_name" "$system_hosts_file"; then
    report_flag is_new
  fi
  report_admitted_hosts
  print_report host "$host"
}

# Omits the bridges of Docker, whose addresses each host has for itself, and the IPv6 addresses that change daily.
report_global_addresses() {
  local table interface cidr details
  local -a addresses=()
  table=$(exec ip -o address show scope global 2>/dev/null) || true
  while read -r _ interface _ cidr details; do
    [[ $interface =~ ^(docker0|docker_gwbridge|br-herd-.*|br-[0-9a-f]{12})$ ]] && continue
    [[ $details == *' temporary'* ]] && continue
    addresses+=(${cidr:+"${cidr%/*}"})
  done <<<"$table"
  report_list addresses "${addresses[@]}"
}

# Adds the hosts that the firewall admits as `cluster`, if it has such a rule.
report_admitted_hosts() {
  local block="/^# herd begin $present_name\$/,/^# herd end /"
  local -a admitted
  grep -qsF -- "@$present_name " "$firewall_directory"/*.rules || return 0
  mapfile -t admitted < <(sed -n "${block}s/^[0-9.]* //p" "$system_hosts_file" | tr ' ' '\n')
  report_list admits "${admitted[@]}"
}

# take_over SERVICE...
take_over() {
  allow_take_over
  admit "$@"
  take_over_host "$@"
}

# print_record SERVICE...: prints the deployment record, which may be that of the conflicting owner.
print_record() {
  admit_to_read "$@"
  if [[ -f ${layout[record]/<deployment>/$present_name} ]]; then
    cat -- "${layout[record]/<deployment>/$present_name}" >&"$report_fd"
  fi
}

# Installs the caller's file `record`.
store_record() {
  local file=${path_of[record]}
  if ! owns; then
    find_conflict
    [[ -z $conflict ]] || return 0 # the run has ended before its take-over
  fi
  claim && replace_file "$file" 0600 cat -- "$work/record"
}

# print_unstarted SERVICE:STORAGE...: prints the arguments whose service has never served from that storage here. Its
# script records the volumes before it creates a container, and nothing deletes those records. The copy of a move that
# has not been opened has only been tested, where no client could reach it.
print_unstarted() {
  local mount service storage
  owns || return 0
  read_volume_states
  for mount in "$@"; do
    service=${mount%%:*} storage=${mount#*:}
    if has_state "$storage" incoming complete || ! recorded_volume_name "$service" "$storage"; then
      printf '%s\n' "$mount" >&"$report_fd"
    fi
  done
}

# print_recorded_volumes: prints "SERVICE VOLUME STORAGE" for all that the services have written to here.
print_recorded_volumes() {
  local file line
  owns || return 0
  for file in "${path_of[volumes]%/*}"/*; do
    [[ -f $file ]] || continue
    while IFS= read -r line; do
      printf '%s %s\n' "${file##*/}" "$line" >&"$report_fd"
    done <"$file"
  done
}

# digest_secrets SALT KIND:USER:SECRET...: prints each argument with the SHA-256 digest of SALT and that user's copy of
# the secret, if it has one. KIND is `service`, `agent` or `app`.
digest_secrets() {
  local salt=$1 entry kind user name copy digest
  local -a copies
  for entry in "${@:2}"; do
    IFS=: read -r kind user name <<<"$entry"
    case $kind in # `env-secrets` comes first, because a `mount_as` may have the same name
      service) copies=("${path_of['env-secrets']/<service>/$user}/$name" "${path_of[secrets]/<service>/$user}/$name") ;;
      agent) copies=("${path_of[agent]}"/{env-secrets,secrets}/"$name") ;;
      app) copies=("${path_of[agent]}/apps/$user"/{env-secrets,secrets}/"$name") ;;
      *) die "$could_not_run" "invalid user of a secret: $entry" ;;
    esac
    for copy in "${copies[@]}"; do
      [[ -f $copy ]] || continue
      digest=$({ printf %s "$salt" && cat -- "$copy"; } | sha256sum) || die "$failed" "cannot read $copy"
      echo "$entry ${digest%% *}" >&"$report_fd"
      break
    done
  done
}

# find_secrets NAMES SERVICE...: prints those of the comma-separated secrets of which this host has a copy: for one of
# the services, for any other that this deployment runs here, or for its agent and the apps on that.
find_secrets() {
  local name service copy
  local -a names
  IFS=, read -r -a names <<<"$1"
  for name in "${names[@]}"; do
    for service in "${@:2}" "${path_of[claim]%/*}"/*; do
      service=${service##*/}
      if [[ -e ${path_of[secrets]/<service>/$service}/$name ||
        -e ${path_of['env-secrets']/<service>/$service}/$name ]]; then
        echo "$name" >&"$report_fd"
      fi
    done
    for copy in "${path_of[agent]}"{,/apps/*}/{env-secrets,secrets}/"$name"; do
      if [[ -e $copy ]]; then
        echo "$name" >&"$report_fd"
      fi
    done
  done
}
