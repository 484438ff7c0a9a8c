# shellcheck shell=bash
# shellcheck disable=SC2016 # snippets are expanded by the Bash under test
# The helpers of the runtime's unit tests. README.md describes them.

repository=${BATS_TEST_DIRNAME%/tests/runtime}

# The paths are the same for all tests of a file, so that they can share a saved host.
world=$BATS_FILE_TMPDIR/world
export HERD_ROOT=$world/root GENERATED=$world/generated FAKE=$world/fake
export REAL_PATH=${REAL_PATH:-$PATH}
stub_programs=$BATS_RUN_TMPDIR/bin
linked_runtime=$BATS_RUN_TMPDIR/runtime
layout_pattern=$BATS_RUN_TMPDIR/layout.pattern

setup() { new_host; }

# --- The host ---

# Replaces the host, the generated directory and the state of the fakes with new ones.
new_host() {
  unset HERD_HOST HERD_SECRETS HERD_OWNERS SCRIPT_PID
  if [[ ! -d $stub_programs ]]; then
    create_stub_programs
    link_runtime
    "$repository/tests/lint/host_files.py" --pattern >"$layout_pattern"
  fi
  rm -rf "$world"
  mkdir -p "$HERD_ROOT"/{etc,proc} "$GENERATED/core" "$FAKE/bin"
  ln -s "$linked_runtime" "$GENERATED/runtime"

  echo 'set_project shop shop::ID' >"$GENERATED/project.conf"
  echo 'hosts_of ops ops1 ops2 ops3 at 10.0.0.1 10.0.0.2 10.0.0.3' >"$GENERATED/hosts.conf"
  echo '127.0.0.1 localhost' >"$HERD_ROOT/etc/hosts"
  echo '1000.00 0.00' >"$HERD_ROOT/proc/uptime"
  : >"$FAKE/stubs"
  : >"$FAKE/calls"
  : >"$FAKE/docker.state"
}

# Writes a file for each folder, as herdc does. These files read the sources instead of containing them, so an error
# names a line in this repository.
link_runtime() {
  local directory
  mkdir -p "$linked_runtime"
  cp "$repository/runtime/import.sh" "$linked_runtime/"
  for directory in "$repository"/runtime/*/; do
    [[ $directory != */playbook/ && $directory != */installer/ ]] || continue
    link_folder "${directory%/}"
  done
}

# link_folder DIRECTORY
link_folder() (
  trap - DEBUG # that of bats is slow
  local folder=${1##*/} path
  cd "$1" || exit
  exec >"$linked_runtime/$folder.sh"
  grep -rLx '# shellcheck shell=bash' -- * | while read -r path; do
    echo "add_runtime_file $folder/$path <${1@Q}/$path"
  done

  # Each module follows those of its folder that it imports. Its own `import` lines load the other folders.
  grep -rE '^(import |# shellcheck shell=bash$)' -- * | awk -F '[: ]' -v prefix="$folder/" '{
    print $1, $1
    for (i = 3; i <= NF; ++i) if (index($i, prefix) == 1) print substr($i, length(prefix) + 1) ".sh", $1
  }' | tsort | while read -r path; do
    echo "source ${1@Q}/$path"
  done
)

# The stubs are functions, which `exec` and `xargs` cannot run. These programs keep those from finding the real ones.
create_stub_programs() {
  local name
  mkdir -p "$stub_programs"
  for name in chown df ip iptables{,-restore} ip6tables{,-restore} service systemctl; do
    write_stub_program "$stub_programs/$name"
  done
  chmod +x "$stub_programs"/*
  ln -s "$repository/tests/fakes/docker_client.sh" "$stub_programs/docker"
}

# write_stub_program PATH
write_stub_program() { printf '#!/bin/bash\ndeclare -F %s >/dev/null && %s "$@"\n' "${1##*/}" "${1##*/}" >"$1"; }

# save_host NAME: keeps a copy of everything that new_host creates, for the other rows and tests of this file.
save_host() { rm -rf "$world.$1" && cp -a "$world" "$world.$1"; }

# restore_host NAME
restore_host() { rm -rf "$world" && cp -a "$world.$1" "$world"; }

# write_file PATH [LINE...]: also creates the directory.
write_file() {
  if [[ ! -d ${1%/*} ]]; then
    mkdir -p "${1%/*}"
  fi
  if (($# > 1)); then
    printf '%s\n' "${@:2}"
  fi >"$1"
}

# write_service NAME WORDS [SETTINGS]: writes core/NAME.sh for the host ops1. WORDS is Bash text: the flags, the image
# and the arguments. SETTINGS is Bash code that may override everything; a function `more` extends `definition`.
write_service() {
  write_file "$GENERATED/core/$1.sh" '#!/bin/bash' 'set -euo pipefail' \
    "declare -F import >/dev/null || source \"\${BASH_SOURCE[0]%/*}/../runtime/import.sh\"" \
    'import service/main' \
    'more() { :; }' \
    "definition() { run_command=(docker run --detach --name=$1 --pull=never $2); more; }" \
    "service=$1 hosts=(ops1)" \
    "at_host() { [[ \$1 == ops[1-3] && \" \${hosts[*]} \" == *\" \$1 \"* ]] && address=10.0.0.\${1#ops}; }" \
    "${3-}" \
    'service_main "$@"'
}

# --- Fakes ---

# stub NAME [CODE]: replaces a program in the code under test. It logs the call, and runs CODE with the arguments.
stub() {
  printf '%s() {\nlog_call %s "$@"\n%s\n}\n' "$1" "$1" "${2-}" >>"$FAKE/stubs"
  write_stub_program "$FAKE/bin/$1"
  chmod +x "$FAKE/bin/$1"
}

# The fake, for the test itself. These calls are not logged, and no rule applies to them.
docker() { "$stub_programs/docker" "$@"; }

# on_docker [--nth=N] [--after] PATTERN CODE: runs CODE in the fake before each call whose arguments match the glob.
on_docker() {
  local nth='' moment=before
  while [[ $1 == --* ]]; do
    case $1 in
      --nth=*) nth=${1#*=} ;;
      --after) moment=after ;;
    esac
    shift
  done
  printf 'rule %q %q %q %q %q\n' "$SRANDOM" "$moment" "$nth" "$1" "$2" >>"$FAKE/docker.rules"
}

# fail_docker [--nth=N] [--after] PATTERN: makes the matching calls fail, with --after although they have taken effect.
fail_docker() { on_docker "$@" 'fail out of luck'; }

clear_docker_rules() { : >"$FAKE/docker.rules"; }

# --- Running ---

# run_script PATH [ARG...]: runs a script, by default below $GENERATED, in a new Bash. Sets `status`, `stdout`, `stderr`
# and `output`, which has both. Starts a new log of calls.
run_script() {
  local path=$1
  if [[ $path != /* ]]; then
    path=$GENERATED/$path
  fi
  last_run=$*
  status=0
  : >"$FAKE/calls"
  : >"$FAKE/started"
  {
    BASH_ENV=$repository/tests/runtime/stubs.bash PATH=$FAKE/bin:$stub_programs:$REAL_PATH \
      "$BASH" "$path" "${@:2}" >"$FAKE/stdout" 2>"$FAKE/stderr" 3>&- 4>&- || status=$?
  } 2>/dev/null # Bash would announce a killed script
  stdout=$(<"$FAKE/stdout") stderr=$(<"$FAKE/stderr")
  output=$stdout${stdout:+${stderr:+$'\n'}}$stderr
  [[ ! -e $FAKE/unsupported ]] || fail "$(<"$FAKE/unsupported")" || return
  assert_only_listed_files
}

# The last run has left no file that common/layout.txt lacks, in a system directory or with `herd` in its path. The fake
# Docker and the tests have their files elsewhere.
assert_only_listed_files() {
  local unlisted
  unlisted=$(cd "$HERD_ROOT" && LC_ALL=C find . -regextype posix-extended ! -type d -cnewer "$FAKE/started" \
    -regex '\./(etc|run|usr|var)/.*|.*herd.*' ! -path './var/lib/docker/*' ! -path ./run/docker.pid \
    ! -regex "\.$(<"$layout_pattern")" 2>/dev/null) || true # a background process may be deleting files
  [[ -z $unlisted ]] || fail "not in runtime/common/layout.txt:"$'\n'"$unlisted"
}

# run_script_as UID PATH [ARG...]: like run_script, for a script that checks EUID. Bash takes that from the environment.
run_script_as() {
  write_file "$FAKE/as_user.sh" 'exec env EUID="$1" "$BASH" "$GENERATED/$2" "${@:3}"'
  run_script "$FAKE/as_user.sh" "$@"
}

# run_bash MODULES CODE [ARG...]: like run_script, for code that uses the modules, with `set -euo pipefail`.
run_bash() {
  write_file "$GENERATED/snippet.sh" 'set -euo pipefail' "source \"\$GENERATED/runtime/import.sh\"" "import $1" "$2"
  run_script snippet.sh "${@:3}"
  last_run="$2 ${*:3}"
}

# each_row FUNCTION: calls the function in a subshell for each line of the standard input, whose cells are separated by
# ` | ` and become its arguments. Empty lines and comments are skipped. Names each row that fails.
each_row() {
  local row rows failures=0 count=0
  mapfile -t rows
  for row in "${rows[@]}"; do
    [[ ! $row =~ ^\ *(#|$) ]] || continue
    count=$((count + 1))
    set +e # `||` would turn off errexit in the row
    run_row "$1" "$row" </dev/null
    # shellcheck disable=SC2181
    if (($? != 0)); then
      echo "^^^ in the row: $row" >&2
      failures=$((failures + 1))
    fi
    set -e
  done
  ((count > 0 && failures == 0))
}

# run_row FUNCTION ROW
run_row() (
  trap - DEBUG # that of bats is slow
  trap 'echo "failed at ${BASH_SOURCE[0]##*/}:$LINENO: $BASH_COMMAND" >&2; exit 1' ERR
  set -eE
  local rest="$2 | " cell
  local -a cells=()
  while [[ $rest == *' | '* ]]; do
    read -r cell <<<"${rest%% | *}"
    cells+=("$cell")
    rest=" ${rest#* | }"
  done
  "$1" "${cells[@]}"
)

# --- Assertions ---

# shellcheck source=tests/harness/assertions.sh
source "$repository/tests/harness/assertions.sh"

# fail MESSAGE: also shows the last run.
fail() {
  printf '%s\n' "$*" "--- last run (status ${status-none}): ${last_run-}" "${output-}" >&2
  return 1
}

assert_status() { [[ $status == "$1" ]] || fail "expected status $1"; }

# assert_file PATH TEXT: ignores final newlines.
assert_file() {
  [[ -f $1 ]] || fail "missing file: $1" || return
  assert_equal "$2" "$(<"$1")"
}

# refute_file PATH
refute_file() { [[ ! -e $1 && ! -L $1 ]] || fail "unexpected file: $1"; }

# calls [PATTERN]: prints the calls of the last run that match a glob, such as 'docker stop *'.
calls() {
  local line
  while IFS= read -r line; do
    # shellcheck disable=SC2053 # it is a pattern
    if [[ $line == ${1:-*} ]]; then
      printf '%s\n' "$line"
    fi
  done <"$FAKE/calls"
}

# assert_called PATTERN
assert_called() { [[ -n $(calls "$1") ]] || fail "expected a call: $1"$'\n'"$(calls | cut -c -200)"; }

# refute_called PATTERN
refute_called() { [[ -z $(calls "$1") ]] || fail "unexpected call: $(calls "$1")"; }

# assert_containers [NAME:STATE:RESTART_POLICY:IMAGE...]: these are all containers, the oldest first.
assert_containers() { assert_equal "$*" "$(docker fake summary)"; }
