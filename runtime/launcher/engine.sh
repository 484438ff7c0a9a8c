# shellcheck shell=bash
# The interface between the launcher and an engine, such as Marathon.
#
# An engine's module ENGINE/launch calls describe_engine, and passes these functions to provide_hooks. They report their
# results through state.sh.
#
#   engine_prepare      Processes its options.
#   engine_connect ROW  Prepares the requests to a scheduler. ROW is its row in `schedulers` without the name.
#   engine_ping         Succeeds if the scheduler has a leader, and otherwise calls set_reason.
#   engine_select       Calls set_id.
#   engine_fetch        Reads the live state. Sets `exists`, `marker`, `live_count` and the `record_variables`.
#   engine_read         Reads the generated definition, and calls set_declared.
#   engine_compare      Prepares the definition with `count` instances. Sets `method`, and writes $work/changes.
#   engine_health       Sets `health`, and the other variables that state.sh lists with it.
#   engine_instances    Prints the instances that cannot move to another host, as data.sh describes.
#   engine_destroy ID   Deletes one of them with its volumes.
#   engine_mounts WHICH Prints the mounts of the `live` or the `desired` definition, as mounts.sh describes.
#   engine_silent_hosts Prints the hosts of those instances that do not answer now, whatever the scheduler reports.
#   engine_apply        Submits the definition and `record` as `method` requires.
#   engine_wait         Waits for the result, for an app with await_healthy.
#   engine_explain      Sets `causes` to the reasons why tasks are pending.
#   engine_abandon      Notes that the live version of an app has failed, so that the next one may override it.
#   engine_was_healthy  Succeeds if the live configuration has ever been healthy.
#   engine_list         Prints NAME KIND for each app and job whose marker is `own_marker`, in the order of removal.
#   engine_has_data     Succeeds if removal would delete persistent volumes.
#   engine_remove       Removes the app or job with its launch record, and waits.
#   engine_previous     Prepares the last other configuration that was healthy, or sets `blocker`.
#   engine_restore      Submits it, and waits.
#
# engine_run, engine_logs, engine_exec COMMAND..., engine_drain and engine_undrain implement the options of these names.
# engine_data_in_other_namespaces is for elsewhere.sh, if the engine has namespaces.
# engine_survey is for survey.sh, if the scheduler can list everything that decides whether an app or a job has changed.
# An engine leaves out the hooks that only its unsupported options or kinds need.
import common/messages

engine_name='' # such as `marathon`
directory=''   # the generated directory of that name, with the definitions
server=''      # the product that receives the requests, for messages
client=''      # the program that sends them

declare -gA hooks=() # the engine's functions, by their names without `engine_`
substitute=''        # a function that receives the calls of all hooks instead

# describe_engine NAME SERVER CLIENT
describe_engine() {
  engine_name=$1
  directory=$generated_directory/$1
  server=$2
  client=$3
}

# set_server NAME: for an engine that also sends requests to another product.
set_server() { server=$1; }

# launch_option OPTION: prints how the reader passes an option to this launcher.
launch_option() { advice "$(quoted "$1")" "$(quoted --launch-option "$engine_name=$1")"; }

# provide_hooks FUNCTION...
provide_hooks() {
  local hook
  for hook in "$@"; do
    hooks[${hook#engine_}]=$hook
  done
}

# use_substitute FUNCTION|''
use_substitute() { substitute=$1; }

has_hook() { [[ -n ${hooks[$1]-} ]]; }

# engine HOOK [ARG...]: calls the engine's function engine_HOOK.
engine() { "${substitute:-call_hook}" "$@"; }

call_hook() { "${hooks[$1]}" "${@:2}"; }
