# shellcheck shell=bash
# The checks of outcomes for the playbook, which stops at the first failure that its own run has caused.
#
# A failure is a report of the kind `check`. The members before `failed` say which check it is. The new failures of a
# service stay in the file unverified-SERVICE among the releases, so that a repeated run does not excuse them.
import common/capture common/lists common/messages common/paths common/report common/waiting
import deploy/releases deploy/scripts deploy/session
import proxy/haproxy_api proxy/health proxy/outcomes proxy/route_table proxy/routes

new_failures='' # the result of has_no_new_failure

# note_failures SERVICE...: reports the checks of the deployed services and proxies that fail, and remembers them.
note_failures() {
  local name
  for name in "$@"; do
    [[ -e ${path_of[deployed]/<service>/$name} ]] || continue
    {
      print_failures check_deployed_service "$name" || true # the update may repair it
      if is_running_proxy "$name"; then
        print_failures check_routes "$name"
      fi
    } | tee -- "$work/failures.$name" >&"$report_fd"
  done
}

# verify_services SECONDS SERVICE...: exits unless their checks pass within SECONDS, or have failed before.
verify_services() {
  local seconds=$1 name
  for name in "${@:2}"; do
    if is_running_proxy "$name" && [[ -f $work/tree/haproxy/$name.settings ]]; then
      print_certificate_problems "$name" "$seconds" >/dev/null || true # waits for the first orders
    fi
    if ! wait_until "$seconds" has_no_new_failure "$name" check_deployed_service "$name"; then
      printf %s "$new_failures" >>"${path_of[unverified]/<service>/$name}"
      sync -- "${path_of[unverified]/<service>/$name}" "$releases"
      die_of_new_failures "$name"
    fi
    rm -f -- "${path_of[unverified]/<service>/$name}"
  done
}

# verify_routes SECONDS EXCUSED PROXY[/BACKEND]...: does the same for all routes of a proxy, or for one. EXCUSED is a
# comma-separated list of the hosts and the PROXY/BACKENDs that may be down.
verify_routes() {
  local seconds=$1 excused=$2 entry proxy only deadline
  local -a backends
  for entry in "${@:3}"; do
    IFS=/ read -r proxy only _ <<<"$entry"
    is_running_proxy "$proxy" || continue
    # A proxy that this run has started can be judged only once all of its servers have been deployed.
    [[ -z $only || -e $work/failures.$proxy ]] || continue
    mapfile -t backends < <(print_expected_backends "$proxy" "$only" "$excused")
    ((${#backends[@]} > 0)) || continue
    deadline=$((SECONDS + seconds))
    await_new_checks "$proxy" "$seconds" "${backends[@]}"
    # A server of a working route may be restarting, as Marathon's leader does after the masters.
    wait_until "$((deadline - SECONDS))" \
      has_no_new_failure "$proxy" check_backends "$proxy" "$excused" "${backends[@]}" || die_of_new_failures "$proxy"
  done
}

# --- Running the checks ---

# is_running_proxy SERVICE
is_running_proxy() { [[ -f $work/tree/haproxy/$1.routes ]] && is_proxy_up "$1"; }

# check_deployed_service SERVICE
check_deployed_service() {
  local name=$1
  run_deployed '' "$name" --status --checks || return
  if is_running_proxy "$name" && [[ -f $work/tree/haproxy/$name.settings ]]; then
    check_certificates "$name" 0
  fi
}

# print_expected_backends PROXY BACKEND EXCUSED: prints those that must work, among all if BACKEND is empty.
print_expected_backends() {
  local proxy=$1 only=$2 excused=$3 table backend
  local -a backends
  locate_present_table "$proxy"
  table=$REPLY
  list_rows "$table" route backends
  for backend in "${backends[@]}"; do
    find_field "$table" route "$backend" label
    has_field "$table" pattern "$REPLY" backend || continue # it comes from raw lines
    [[ ${only:-$backend} == "$backend" && ,$excused, != *",$proxy/$backend,"* ]] || continue
    if ! has_failed_before "$proxy" "\"name\":\"route\",\"subject\":\"$backend\""; then
      echo "$backend"
    fi
  done
}

# check_backends PROXY EXCUSED BACKEND...: works like check_routes for some backends, without the excused hosts.
check_backends() {
  local proxy=$1 excused=$2 line
  local subject='"subject":"([^"/]*)(/([^"]*:)?([^":]*))?"' # BACKEND, or BACKEND/[TARGET:]HOST
  while IFS= read -r line; do
    if [[ $line =~ $subject ]]; then
      local backend=${BASH_REMATCH[1]} server_host=${BASH_REMATCH[4]}
      is_listed "$backend" "${@:3}" || continue
      [[ -z $server_host || ,$excused, != *",$server_host,"* ]] || continue
    fi
    printf '%s\n' "$line" >&"$report_fd"
  done < <(print_failures check_routes "$proxy")
}

# --- Comparing the results ---

# print_failures COMMAND...: runs a function that reports checks, and prints the failed ones, except the forecasts.
# Returns its status.
print_failures() {
  (
    stop_reports
    start_reports
    "$@"
  ) | sed -n '/,"is_forecast":true,/d; /^{"kind":"check",.*,"failed":true/p'
}

# has_failed_before SERVICE MEMBERS: tests whether note_failures has seen a check with these members before `failed`.
has_failed_before() {
  local name=$1 check=$2,\"failed\":true
  grep -qsF -- "$check" "$work/failures.$name" && ! grep -qsF -- "$check" "${path_of[unverified]/<service>/$name}"
}

# has_no_new_failure SERVICE COMMAND...: sets `new_failures`, and tests whether that is empty and the checks could run.
has_no_new_failure() {
  local name=$1 failures line
  new_failures=''
  failures=$(print_failures "${@:2}") || return 1
  while IFS= read -r line; do
    if [[ -n $line ]] && ! has_failed_before "$name" "${line%%,\"failed\":true*}"; then
      new_failures+=$line$'\n'
    fi
  done <<<"$failures"
  [[ -z $new_failures ]]
}

# die_of_new_failures SERVICE
die_of_new_failures() {
  printf %s "$new_failures" >&"$report_fd"
  die "$failed" "$1 fails a check"
}
