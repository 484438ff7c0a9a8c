# shellcheck shell=bash
# The cluster's hosts in /etc/hosts. They are in a block between "# herd begin DEPLOYMENT" and "# herd end DEPLOYMENT".
# Every probe runs this code, for up to 10,000 hosts, so it starts no process unless the file has to change.
import common/cluster_hosts common/files common/messages common/paths common/project common/this_host
import host/firewall host/names prepare/steps

desired_block=()   # the lines of the block, with its markers
desired_names=''   # the names in the block, in lowercase, with a space on both sides of each
present_block=()   # the lines of the block that is in the file
new_hosts_lines=() # the file as it should be

has_loopback_names='' # `yes` if a loopback entry of the file has the name of a host of the cluster

prepare_hosts_file() {
  local must_write='' message
  find_desired_block
  read_hosts_file

  if ! is_block_current && begin_change "update in place: the hosts of $deployment in /etc/hosts"; then
    must_write=yes
  fi
  message='update in place: remove the names of hosts from the loopback entries of /etc/hosts;'
  message+=' the original lines are kept as comments'
  if [[ -n $has_loopback_names ]] && begin_change "$message"; then
    must_write=yes
  fi

  if [[ -n $must_write ]]; then
    write_hosts_file
  fi
}

# Sets `desired_block` and `desired_names` from the hosts that have an address. The compiler's `hosts_entries` derives
# the same lines for `herdc plan`.
find_desired_block() {
  local name label IFS=' '
  local -a entries=()
  local -A label_uses=() # how many qualified names start with each label
  for name in "${qualified_hosts[@]}"; do
    [[ -n ${host_address[$name]} ]] || continue
    label=${name%%.*}
    label_uses[$label]=$((${label_uses[$label]-0} + 1))
  done

  # The fully qualified name comes first, so that `hostname -f` finds it.
  for name in "${cluster_hosts[@]}"; do
    if [[ -z ${host_address[$name]} ]]; then
      continue
    elif [[ $name != *.* ]]; then
      entries+=("${host_address[$name]} ${cluster_domain:+$name.$cluster_domain }$name")
      continue
    fi

    label=${name%%.*}
    if [[ ${label_uses[$label]} == 1 && -z ${host_address[$label]-} ]]; then
      entries+=("${host_address[$name]} $name $label")
    else
      entries+=("${host_address[$name]} $name") # the short name would be ambiguous
    fi
  done

  desired_block=("# herd begin $deployment" "${entries[@]}")
  desired_block+=("${retired_addresses[@]/#/# retired }" "# herd end $deployment") # see host/load_firewall.sh
  desired_names=" ${entries[*]#* } "
  desired_names=${desired_names,,}
}

# Sets `present_block`, `new_hosts_lines` and `has_loopback_names`. The block stays in place, or is added at the top.
read_hosts_file() {
  local begin="# herd begin $deployment" end="# herd end $deployment" line is_in_block=''
  local -a lines=()
  if [[ -e $system_hosts_file ]]; then
    mapfile -t lines <"$system_hosts_file" || die "$could_not_run" "cannot read /etc/hosts"
  fi

  present_block=() new_hosts_lines=() has_loopback_names=''
  for line in "${lines[@]}"; do
    if [[ -n $is_in_block ]]; then
      present_block+=("$line")
      if [[ $line == "$end" ]]; then
        is_in_block=''
      fi
    elif [[ $line == "$begin" ]]; then
      if ((${#present_block[@]} == 0)); then # a second block is dropped
        new_hosts_lines+=("${desired_block[@]}")
      fi
      present_block+=("$line")
      is_in_block=yes
    elif [[ $line =~ ^[[:blank:]]*(127\.|::1[[:blank:]]) ]]; then
      add_loopback_entry "$line"
    elif [[ $line != "$end" ]]; then
      new_hosts_lines+=("$line")
    fi
  done

  if [[ -n $is_in_block ]]; then # the rest of the file would be lost
    die "$could_not_run" "/etc/hosts has the line '$begin' but no end marker; fix the file manually"
  elif ((${#present_block[@]} == 0)); then
    new_hosts_lines=("${desired_block[@]}" "${new_hosts_lines[@]}")
  fi
}

# add_loopback_entry LINE: adds a line to `new_hosts_lines` without the names of the cluster's hosts, and keeps the
# original in a comment. Debian's installer writes `127.0.1.1 NAME`, and resolvers return loopback addresses first,
# whatever the order of the lines.
add_loopback_entry() {
  local line=$1 name
  local -a words kept=()
  read -r -a words <<<"${line%%#*}"
  for name in "${words[@]:1}"; do
    # `localhost` stays even if a host has that name.
    if [[ ${name,,} == localhost || $desired_names != *" ${name,,} "* ]]; then
      kept+=("$name")
    fi
  done

  if ((${#kept[@]} == ${#words[@]} - 1)); then
    new_hosts_lines+=("$line")
    return 0
  elif ((${#kept[@]} > 0)); then
    new_hosts_lines+=("${words[0]} ${kept[*]} # herd: was $line")
  else
    new_hosts_lines+=("# herd: was $line")
  fi
  has_loopback_names=yes
}

is_block_current() {
  local IFS=$'\n'
  [[ ${present_block[*]} == "${desired_block[*]}" ]]
}

# Prints the addresses that prepare_hosts_file has removed from the block.
print_evicted_addresses() {
  printf '%s\n' "${desired_block[@]}" previous "${present_block[@]}" | awk '
    $0 == "previous" { is_previous = 1 }
    { sub(/^# retired /, "") }
    $1 ~ /^[0-9.]+$/ && !seen[$1]++ && is_previous { print $1 }'
}

write_hosts_file() {
  local text
  text=$(printf '%s\n' "${new_hosts_lines[@]}")
  if uses_cluster_clients; then
    rm -f -- "$firewall_state" # so that prepare_firewall loads the new addresses
  fi
  write_durably "$system_hosts_file" 0644 "$text"
  refresh_host_names
}

# Tests whether a firewall rule admits the hosts of the block, for `allow_from = "cluster"`.
uses_cluster_clients() {
  local -a files=("$firewall_directory"/*.rules)
  [[ -e ${files[0]} ]] && grep -qsF -- "@$deployment " "${files[@]}"
}
