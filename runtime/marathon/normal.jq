# Marathon returns more than it received: defaults, assigned ports, counters and legacy fields. These functions
# normalize both sides, to describe a change and to examine an app that was edited or has no record.

def is_empty: . == null or . == [] or . == {};

# With `walk` and `with_entries`, this would take more than twice as long.
def without_empty:
  if type == "object" then
    [keys_unsorted[] as $key | {($key): (.[$key] | without_empty | select(is_empty | not))}] | add // {}
  elif type == "array" then map(without_empty)
  else . end;

# Converts legacy fields to networks and portMappings (Marathon 1.5), portDefinitions (1.1) and fetch (0.15).
def current_fields:
  (if .container.docker.network? then
     .networks = [{mode: ({HOST: "host", BRIDGE: "container/bridge"}[.container.docker.network] // "container")}]
     | del(.container.docker.network)
   else . end)
  | (if .container.docker.portMappings? then
       .container.portMappings = .container.docker.portMappings | del(.container.docker.portMappings)
     else . end)
  | (if .ipAddress then .networks = [.ipAddress | {name: .networkName, labels}] else . end)
  | .networks = (.networks // [{mode: "host"}] | map({mode: "container"} + .))
  | (if .networks[0].mode == "host" then .portDefinitions = (.portDefinitions // [.ports[]? | {port: .}])
     else del(.portDefinitions, .requirePorts) end)
  | (if .uris? then .fetch = (.fetch // [.uris[] | {uri: ., extract: test("[.](t[gx]z|tbz2|tar[.](gz|bz2|xz)|zip)$")}])
     else . end)
  | (if .constraints? then .constraints |= (map(if .[-1] == "" then .[:-1] else . end) | sort) else . end)
  | del(.ports, .uris, .ipAddress);

def is_marathon_check: .protocol // "HTTP" | IN("HTTP", "HTTPS", "TCP");

# Marathon reorders sets, and discards some fields.
def as_stored:
  ((.dependencies, .acceptedResourceRoles, (.readinessChecks | arrays)[].httpStatusCodesForReady) | arrays) |= sort
  | (.healthChecks | arrays)[] |= (if is_marathon_check then del(.delaySeconds) else del(.ignoreHttp1xx) end)
  | del(.executorResources);

def normal:
  del(.version, .versionInfo, .tasks, .tasksStaged, .tasksRunning, .tasksHealthy, .tasksUnhealthy, .deployments,
      .lastTaskFailure, .readinessCheckResults, .taskStats, .residency)
  | without_empty | current_fields | as_stored | without_empty;

# Matches the paths whose value Marathon assigns if it is absent or 0.
def assigned: . == ".portDefinitions[].port" or . == ".container.portMappings[].servicePort";

# Default values by path. A path has several if they differ between Marathon versions. `herdc plan` also reads this
# table.
def defaults: {
  ".instances": [1], ".cpus": [1], ".mem": [128], ".disk": [0], ".gpus": [0], ".executor": [""], ".tty": [false],
  ".backoffFactor": [1.15], ".backoffSeconds": [1], ".maxLaunchDelaySeconds": [300, 3600], ".requirePorts": [false],
  ".killSelection": ["YOUNGEST_FIRST"], ".acceptedResourceRoles": [["*"]],
  ".upgradeStrategy": [{minimumHealthCapacity: 1, maximumOverCapacity: 1}, {minimumHealthCapacity: 1}],
  ".unreachableStrategy": [{inactiveAfterSeconds: 0, expungeAfterSeconds: 0},
    {inactiveAfterSeconds: 300, expungeAfterSeconds: 600}, {inactiveAfterSeconds: 900, expungeAfterSeconds: 604800}],
  ".unreachableStrategy.inactiveAfterSeconds": [0, 300, 900],
  ".unreachableStrategy.expungeAfterSeconds": [0, 600, 604800],
  ".container.type": ["DOCKER"], ".container.linuxInfo.seccomp.unconfined": [false],
  ".container.docker.forcePullImage": [false], ".container.docker.privileged": [false],
  ".container.portMappings[].containerPort": [0], ".container.portMappings[].hostPort": [0],
  ".container.portMappings[].protocol": ["tcp"], ".portDefinitions[].protocol": ["tcp"],
  ".container.volumes[].persistent.type": ["root"], ".container.volumes[].external.shared": [false],
  ".healthChecks[].gracePeriodSeconds": [300], ".healthChecks[].intervalSeconds": [60],
  ".healthChecks[].timeoutSeconds": [20], ".healthChecks[].maxConsecutiveFailures": [3],
  ".healthChecks[].protocol": ["HTTP"], ".healthChecks[].path": ["/"], ".healthChecks[].portIndex": [0],
  ".healthChecks[].delaySeconds": [15, 2], ".healthChecks[].ipProtocol": ["IPv4"],
  ".healthChecks[].ignoreHttp1xx": [false],
  ".check.intervalSeconds": [60], ".check.timeoutSeconds": [20], ".check.delaySeconds": [15],
  ".check.http.scheme": ["HTTP"],
  ".fetch[].extract": [true], ".fetch[].executable": [false], ".fetch[].cache": [false],
  ".readinessChecks[].name": ["readinessCheck"], ".readinessChecks[].protocol": ["HTTP"],
  ".readinessChecks[].path": ["/"], ".readinessChecks[].portName": ["http-api"],
  ".readinessChecks[].intervalSeconds": [30], ".readinessChecks[].timeoutSeconds": [10],
  ".readinessChecks[].httpStatusCodesForReady": [[200]], ".readinessChecks[].preserveLastResponse": [false]
};
def default_at($path):
  . as $value | $path == ".role" or ($path | assigned)
  or any(defaults[$path][]?; . == $value);

# Removes from a live definition the defaults and assigned values that the desired definition does not specify.
def without_defaults($desired; $path):
  if type == "object" and ($desired | type) == "object" then
    . as $live
    | reduce keys[] as $key ({};
        ($path + "." + $key) as $inner
        | if $desired | has($key) then .[$key] = ($live[$key] | without_defaults($desired[$key]; $inner))
          elif $live[$key] | default_at($inner) then .
          else .[$key] = $live[$key] end)
  elif type == "array" and ($desired | type) == "array" and length == ($desired | length) then
    . as $live | [range(length) as $i | $live[$i] | without_defaults($desired[$i]; $path + "[]")]
  elif $desired == 0 and ($path | assigned) then 0
  else . end;

# Marathon has other defaults for an app with a persistent or external volume (AppConversion.scala).
def without_resident_defaults($desired):
  def without($key; $default): if .[$key] == $default and ($desired | has($key) | not) then del(.[$key]) else . end;
  (if any(.container.volumes[]?; has("persistent")) then without("unreachableStrategy"; "disabled") else . end)
  | if any(.container.volumes[]?; has("persistent") or has("external"))
    then without("upgradeStrategy"; {minimumHealthCapacity: 0.5, maximumOverCapacity: 0}) else . end;

def compared($desired): normal | without_resident_defaults($desired) | without_defaults($desired; "");

def leaves($path):
  if type == "object" and length > 0 then to_entries[] | .key as $key | .value | leaves($path + [$key])
  else {key: ($path | join(".")), value: .} end;
def abbreviated: tojson | if length > 70 then .[:70] + "..." else . end;

# Outputs one line per changed field. Values of environment variables are omitted, because they may contain secrets.
def differences($desired):
  ([leaves([])] | from_entries) as $old | ([$desired | leaves([])] | from_entries) as $new
  | ([$old, $new] | add | keys[]) as $key
  | select($old[$key] != $new[$key] or ($old | has($key)) != ($new | has($key)))
  | def shown: if has($key) then .[$key] | abbreviated else "none" end;
    if $key | startswith("env.") then $key + " changed"
    else "\($key): \($old | shown) -> \($new | shown)" | field_change($key; $old[$key]; $new[$key]) end;
