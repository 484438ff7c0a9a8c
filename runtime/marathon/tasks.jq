# The tasks of an app, as /v2/apps/ID lists them.
#
# The counters of an app are not used. They include the health results of an instance's earlier tasks until Marathon
# next reconciles. Source: Marathon 1.11, MarathonHealthCheckManager.scala.

# --- On a task ---

def state: .state // "TASK_RUNNING";
def is_alive: state | IN("TASK_RUNNING", "TASK_STAGING", "TASK_STARTING");
def is_lost: state | IN("TASK_UNREACHABLE", "TASK_LOST", "TASK_UNKNOWN");
def may_be_running: is_alive or is_lost or state == "TASK_KILLING";
def results:
  .startedAt as $start
  | [.healthCheckResults[]? | objects | select(([.lastSuccess, .lastFailure] | max // $start) >= $start)];
def passes($app): results | length >= ($app.healthChecks | length) and all(.alive);
def is_current($app): .version >= ($app.versionInfo.lastConfigChangeAt // $app.version);
def volume_names: [.localVolumes[]?.containerPath] | join(",");

# Converts the ID of a task to that of its instance.
def instance: sub("[.](_app[.])?[0-9]+$"; "") | sub(".*[.](instance-|marathon-)?"; "");

# --- On an app ---

def running: [.tasks[]? | select(state == "TASK_RUNNING")];
def is_bound: .unreachableStrategy == "disabled" or any(.container.volumes[]?; .persistent);
def is_deploying: .deployments | length > 0;
def last_failure: . as $app | .lastTaskFailure | values | select(.version == null or is_current($app));
def failures: [
  (running[] | select(any(results[]; .alive == false)) | "task \(.id) on \(.host) is unhealthy: "
    + ([results[].lastFailureCause | values] | join(", "))),
  (last_failure | "last task failure, on \(.host), \(.timestamp): \(.state) \(.message)")];

# The ID of a task ends with the number of tasks that its instance has had. Only that shows an exit with status 0.
def crashes: . as $app | [running[] | select(is_current($app) and (.startedAt | is_recent))] as $young | [
  (last_failure | select(.state | IN("TASK_FAILED", "TASK_ERROR", "TASK_KILLED"))
    | select((.timestamp | is_recent) or (.taskId | instance | IN($young[].id | instance))).taskId),
  ($young[] | select(volume_names == "").id | capture("(?<prefix>.*_app[.])(?<n>[0-9]+)$")
    | select(.n != "1") | "\(.prefix)\(.n | tonumber - 1)")];

# Marathon forgets earlier tasks, so their lifetime is an average since the last change of the app. If that says
# nothing, three crashes count for five minutes, like those of a service. An instance with a volume also gets a new task
# with each change, so it must have had the last failure.
def keeps_crashing:
  . as $app
  | ($app.versionInfo.lastConfigChangeAt // $app.version | seconds) as $changed
  | [last_failure.taskId | strings | instance] as $failed
  | any(running[] | select(is_current($app) and (volume_names == "" or (.id | instance | IN($failed[]))));
      (.id | capture("_app[.](?<n>[0-9]+)$").n | tonumber - 1 | select(. >= 2)) as $exits
      | (((.startedAt | seconds) - $changed) / $exits) as $average
      | if volume_names == "" and $average < 1800 then .startedAt | may_crash_again($exits; $average)
        else $exits >= 3 and (.startedAt | may_crash_again($exits; 150)) end);

# Tests whether a deployment has neither started a new task nor begun to stop an old one.
def is_stalled:
  . as $app
  | is_deploying
    and all(.tasks[]?; (is_current($app) and is_alive) or state == "TASK_KILLING" | not)
    and running != [];

# Tests whether an app has several instances that may move, and has healthy tasks only on the agent with this ID.
def is_confined_to($agent):
  . as $app
  | .instances > 1 and (is_bound | not) and ([running[] | select(passes($app)).slaveId] | unique) == [$agent];

# Outputs the task that such an app misses least, unless one is missing or already on another agent.
def first_task_to_move:
  . as $app
  | select((running | length) >= .instances and (running | unique_by(.slaveId) | length) == 1 and (is_deploying | not))
  | running | min_by(passes($app));

# Outputs the IDs of the new tasks that are not healthy, provided that an old one is, and that they may move.
def failed_tasks:
  . as $app
  | select((is_bound | not) and any(running[]; passes($app) and (is_current($app) | not)))
  | [(.tasks[] | select(is_current($app) and (state != "TASK_RUNNING" or (passes($app) | not))).id),
     last_failure.taskId]
  | unique_by(instance)[];
