# shellcheck shell=bash
# The check `memory`: whether the kernel has recently killed a process of a container for lack of memory.
#
# Only the kernel's log has all of these kills. Docker forgets one when it restarts the container, and so does the
# cgroup. Source: dump_oom_victim in Linux's mm/oom_kill.c, and mem_cgroup_print_oom_meminfo in mm/memcontrol.c.
import common/lists common/outcomes common/paths docker/containers host/inventory

readonly max_kills=200
readonly max_page_kib=64 # the kernel rounds a limit down to whole pages

# check_memory SERVICE...: reports those of the services and jobs whose container has lost a process in the last hour.
check_memory() {
  local kills id name
  kills=$(print_kernel_log 2>/dev/null | print_kills | tail -n "$max_kills") || true
  [[ -n $kills ]] || return 0
  for id in "${container_ids[@]}"; do
    name=${service_of[$id]-}
    [[ $kills == *"$id"* && ${container[$id.name]} == "$name" ]] || continue
    if is_listed "$name" "$@" && inspect_containers "$id" 2>/dev/null; then
      report_kills "$name" "$id" "$kills"
    fi
  done
}

# Prints the last hour. The times of the journal are exact, and those of dmesg drift.
print_kernel_log() {
  if [[ -d $system_root/run/systemd/journal ]]; then
    timeout 30 journalctl --dmesg --since=-1h --output=cat --quiet
  else
    dmesg --since '1 hour ago' | sed 's/^\[[^]]*\] //' # with --notime, --since would select nothing
  fi
}

# Converts the kernel's log to a line "LIMIT_IN_KIB CGROUP" for each kill. The limit is 0 unless it is that of CGROUP.
print_kills() {
  awk '
    /^memory: usage [0-9]+kB, limit [0-9]+kB/ { limit = $5 + 0 }
    /^oom-kill:/ && match($0, /,task_memcg=[^,]*/) {
      cgroup = substr($0, RSTART + 12, RLENGTH - 12)
      printf "%.0f %s\n", index($0, ",oom_memcg=" cgroup ",") ? limit : 0, cgroup
    }'
}

# report_kills SERVICE ID KILLS: leaves out the kills at a limit that has been raised since.
report_kills() {
  local name=$1 id=$2 kills=$3 limit cgroup count=0 reason
  local present_limit=$((${container[$id.memory]} / 1024))
  while read -r limit cgroup; do
    [[ $cgroup == *"$id"* ]] || continue
    if ((limit == 0)); then
      reason='because the host ran out of memory'
    elif ((present_limit > 0 && present_limit < limit + max_page_kib)); then
      reason="at its memory limit of $(((limit + 512) / 1024))MiB; raise \`memory\`"
    else
      continue
    fi
    count=$((count + 1))
  done <<<"$kills"
  if ((count > 0)); then
    report_forecast "$name" memory '' "the kernel has killed $count of its processes in the last hour, $reason"
  fi
}
