# Measures deployments to real hosts with herdc, with Docker Compose, and with Kamal if `kamal` and `kamal-proxy` are in
# PATH. Prints Markdown tables, and fails if a request fails while herdc deploys.
#
# The files in deploy-compose/ say how each tool is configured. A new image includes its build and its transfer. Only
# those jobs have a proxy and a client, and Kamal takes part in no others.

# define_job NAME SETTINGS LABEL
all_jobs=()
declare -A settings_of=() label_of=()
define_job() { all_jobs+=("$1") settings_of[$1]=$2 label_of[$1]=$3; }

# A job overrides some of these settings. `batch_size` counts the hosts that each tool updates at once.
default_settings='action=image service_count=1 host_count=1 batch_size=1 is_large= has_registry='
define_job unchanged-1 'action=unchanged' 'No change, 1 service'
define_job first-10 'action=first service_count=10' 'A first deployment of 10 services'
define_job unchanged-10 'action=unchanged service_count=10' 'No change, 10 services'
define_job status-10 'action=status service_count=10' 'The status of 10 services'
define_job variable-10 'action=variable service_count=10' 'A changed variable in 10 services'
define_job image-1 '' 'A new image of 2 MB'
define_job large-1 'is_large=yes' 'A new image with 300 MB unchanged'
define_job registry-1 'has_registry=yes' 'A new image of 2 MB, with a registry'
define_job large-registry-1 'is_large=yes has_registry=yes' 'A new image with 300 MB unchanged, with a registry'
define_job image-3 'host_count=3' 'A new image, 3 hosts in turn'
define_job batch-3 'host_count=3 batch_size=3' 'A new image, a batch of 3 hosts'

runs=${HERDC_BENCH_RUNS:-3}
read -r -a selected_jobs <<<"${HERDC_BENCH_JOBS:-${all_jobs[*]}}"
[[ $runs =~ ^[1-9][0-9]*$ ]] || fail "the number of runs must be positive"
for job in "${selected_jobs[@]}"; do
  [[ -v label_of[$job] ]] || fail "unknown job $job; the jobs are ${all_jobs[*]}"
done

for part in machines measure herdc compose kamal; do
  # shellcheck source=/dev/null
  source "${case_file%.sh}/$part.sh"
done

# --- The projects ---

version=0 setting=0

page_of() { echo "$1-$version"; } # TOOL

# write_context TOOL DIRECTORY: each tool has its own page, so that none finds its last layer built or sent already.
# The large layers come from the build cache, as the dependencies of an application do.
write_context() {
  mkdir -p "$2"
  cp --update /usr/bin/busybox "$2/"
  printf %s "$(page_of "$1")" >"$2/index.html"
  {
    printf '%s\n' 'FROM scratch' 'COPY busybox /'
    if [[ -n $is_large ]]; then
      printf 'RUN ["/busybox", "dd", "if=/dev/urandom", "of=/large-%s", "bs=1000000", "count=100"]\n' 1 2 3
    fi
    printf '%s\n' 'COPY index.html /' 'CMD ["/busybox", "httpd", "-f", "-p", "8080"]'
  } >"$2/Dockerfile"
}

write_projects() {
  local tool
  mapfile -t services < <(seq --format web%g "$service_count")
  for tool in "${tools[@]}"; do
    "write_${tool}_project"
  done
}

# --- The jobs ---

# Prints the settings that determine what runs on the hosts.
wanted_state() { echo "$service_count $host_count $is_large $has_registry $is_routed"; }

# Deploys the job's project, unless the hosts have it. That is not measured, so all tools work at once.
set_up_hosts() {
  [[ $(wanted_state) != "${present_state-}" ]] || return 0
  ((++version))
  write_projects
  keep_proxy_image
  for_each_at_once set_up_with "${tools[@]}"
  present_state=$(wanted_state)
}

set_up_with() { run_tool "$1" first; } # TOOL

# Makes the change that the tools then apply.
begin_run() {
  if [[ $action == first ]]; then
    if [[ -z ${present_state-} ]]; then
      service_count=1 set_up_hosts # so that herdc has installed Docker
    fi
    service_count=0 set_up_hosts
    present_state=$(wanted_state)
  else
    set_up_hosts
  fi
  case $action in
    first | image) ((++version)) ;;
    variable) ((++setting)) ;;
    *) return ;;
  esac
  write_projects
}

# run_job JOB: the tools take turns, because the speed of a machine varies.
run_job() {
  local job=$1 began=$SECONDS is_routed='' tools=(herdc compose) run tool
  # shellcheck disable=SC2086 # one argument for each setting
  local $default_settings ${settings_of[$job]}
  if [[ $action == image ]]; then
    is_routed=yes tools+=(${kamal:+kamal})
  fi

  for ((run = 0; run < runs; ++run)); do
    begin_run
    for tool in "${tools[@]}"; do
      measure "$job" "$tool"
    done
  done
  log "$job has taken $((SECONDS - began)) s"
}

start_benchmark_machines
prepare_compose
prepare_kamal
trap print_results EXIT # also after a failure, since the earlier jobs have taken minutes
for job in "${selected_jobs[@]}"; do
  run_job "$job"
done
[[ ! -s $failures_with_herdc ]] || fail "requests have failed while herdc deployed: $(head "$failures_with_herdc")"
