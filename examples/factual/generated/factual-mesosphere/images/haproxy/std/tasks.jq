# Selects the tasks that may receive requests. The inputs are Marathon's responses to /v2/apps ($apps) and /v2/tasks
# ($tasks), and the apps in $table that belong to $marathon. GROUP is the second column of a row. Output lines:
#
#   GROUP keep REASON              The data is unreliable, so the servers are left unchanged
#   GROUP is                       The following task list is complete
#   GROUP task HOST PORT ready     The task is healthy; its check port follows if the row names one
#   GROUP task HOST PORT unknown   No health result yet, such as after a Marathon failover: keep, but do not add
#   GROUP lacks VERSION PORT       A task of this version has no reachable port of that name
#   @version APP-ID VERSION        A task needs this definition, which the caller should supply in $versions
#
# A task lists port numbers without names, so the name is looked up in the definition of the task's own version.
#
# Fails if the responses do not have Marathon's format.

def one($list; $name):
  if ($list | length) == 1 and ($list[0] | type) == "object" and ($list[0][$name] | type) == "array"
  then $list[0][$name] else error("no list of " + $name) end;

def index_by(key): group_by(key) | map({key: (.[0] | key), value: .}) | from_entries;

def is_host: type == "string" and length <= 253 and test("\\A[A-Za-z0-9][A-Za-z0-9.-]*\\z");
def is_version: type == "string" and test("\\A[A-Za-z0-9][A-Za-z0-9:.+-]{0,63}\\z");
def is_port: type == "number" and . == floor and . >= 1 and . <= 65535;

# Returns the health of a task. A running task of an app without health checks is ready. For up to ten minutes, Marathon
# also lists the results of the instance's earlier tasks. Source: Marathon 1.11, MarathonHealthCheckManager.scala.
def health($checks):
  .startedAt as $start
  | [.healthCheckResults[]? | objects | select(([.lastSuccess, .lastFailure] | max // $start) >= $start)] as $results
  | if $checks == 0 then "ready"
    elif any($results[]; .alive == false) then "bad"
    elif ($results | length) < $checks then "unknown"
    else "ready" end;

def is_running:
  type == "object" and (.appId | type) == "string" and (.state == null or .state == "TASK_RUNNING")
  and (.host | is_host) and (.ports // [] | type) == "array";

# Tests whether a task runs the configuration of $app. Scaling creates a version without changing the configuration.
def is_current($app):
  $app != null
  and (.version == $app.version
       or (($app.versionInfo.lastConfigChangeAt // $app.version) <= .version and .version <= $app.version));

# Marathon runs readiness checks only during a deployment, and lists a task only after its first check.
def awaits_readiness($app):
  .id as $id | is_current($app) and ($app.readinessChecks | length > 0) and ($app.deployments | length > 0)
  and all($app.readinessCheckResults[]?; .taskId == $id and .ready | not);

# Lists the ports of an app definition. In a container network, a mapping without `hostPort` has no port on the agent.
# Marathon before 1.5 has the mappings under `docker`, and before 1.1 it has only unnamed `ports`.
def declared_ports:
  (.container.portMappings // .container.docker.portMappings // []) as $mappings
  | if ($mappings | length) > 0 then $mappings | map({name, on_host: (.hostPort != null), number: .containerPort})
    elif (.ipAddress.discovery.ports | length) > 0 then .ipAddress.discovery.ports | map({name, number})
    else .portDefinitions // (.ports // [] | map({})) | map({name, on_host: true}) end;

# Returns "HOST PORT" for the port of a task that $selector (a name, or @INDEX) denotes, or null if there is none.
# `ports` of a task has one entry for each declared port that has a host port. Any other port is reached at the task's
# own address. Source: Marathon 1.11, NetworkInfo.computePortAssignments.
def endpoint($definition; $selector):
  ($definition | declared_ports) as $declared
  | (if $selector | startswith("@") then $selector[1:] | tonumber
     else $declared | map(.name) | index($selector) end) as $at
  | if $at == null or $at >= ($declared | length) or (.ports | length) != ($declared | map(select(.on_host)) | length)
    then []
    elif $declared[$at].on_host then [.host, .ports[$declared[:$at] | map(select(.on_host)) | length]]
    else [first(.ipAddresses[]?.ipAddress? | select(is_host)) // null, $declared[$at].number] end
  | if .[0] != null and (.[1] | is_port) then "\(.[0]) \(.[1])" else null end;

def task_lines($group; $app; $app_version; $selector; $check_selector):
  . as $task
  | (.version | if . == $app_version or is_version then . else null end) as $version
  | (if is_current($app) then $app
     else first($versions[] | select(.id == $task.appId and .version == $version)) // null end) as $definition
  | (select($version != null and (is_current($app) | not)) | "@version \(.appId) \($version)"),
    ((health(($definition // $app).healthChecks // [] | length)
      | if . == "ready" and ($task | awaits_readiness($app)) then "unknown" else . end) as $health
     | if $health == "bad" then empty
       # Without the definition, the port that is already in use stays in use and no other one is guessed.
       elif $definition == null then .ports[]? | select(is_port) | "\($group) task \($task.host) \(.) unknown"
       else endpoint($definition; $selector) as $endpoint
         # A version without the check port is checked on the port that serves the requests.
         | (if $check_selector == null or $endpoint == null then ""
            else " " + (endpoint($definition; $check_selector) // $endpoint | split(" ")[1]) end) as $check_port
         | if $endpoint == null then "\($group) lacks \($version) \($selector)"
           else "\($group) task \($endpoint) \($health)\($check_port)" end
       end);

def lines($row; $all_apps; $apps_by_id; $tasks_by_id):
  ($row[1]) as $group | ($row[3]) as $id
  | $apps_by_id[$id][0] as $app
  | ($app.version | if is_version then . else null end) as $app_version # validated once, because jq compiles each test
  | ($tasks_by_id[$id] // []) as $tasks
  | if ($all_apps | length) == 0 then "\($group) keep Marathon lists no apps"
    elif $app != null and ($app.tasksRunning // 0 | type == "number" and . > 0) and ($tasks | length) == 0
    then "\($group) keep Marathon reports running tasks but lists none"
    else "\($group) is", ($tasks[] | task_lines($group; $app; $app_version; $row[4]; $row[6])) end;

one($apps; "apps") as $all_apps
| ($all_apps | map(select(type == "object" and (.id | type) == "string")) | index_by(.id)) as $apps_by_id
| (one($tasks; "tasks") | map(select(is_running)) | index_by(.appId)) as $tasks_by_id
| $table | split("\n")[] | select(startswith("app ")) | split(" ") | select(.[2] == $marathon)
| lines(.; $all_apps; $apps_by_id; $tasks_by_id)
