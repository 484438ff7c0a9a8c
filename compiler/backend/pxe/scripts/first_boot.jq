# The queries of first_boot.sh.

# --- On herd.manifest.json ---

# Outputs "DIGEST MODE URL_PATH PATH" for each file whose path satisfies a condition. A path needs escaping in a URL,
# because the file of a Boolean flag of a Mesos agent starts with `?`.
def files(condition):
  .files | add | to_entries | sort_by(.key)[]
  | select(.key | condition)
  | "\(.value.sha256) \(.value.mode) \(.key | split("/") | map(@uri) | join("/")) \(.key)";

# Tests whether a path is one of $paths, or is below one of them.
def is_below($paths): . + "/" | any(startswith($paths[] + "/"); .);

# --- On the array of ansible/cluster.json and the files in ansible/cluster.d/, one for each service ---

# Sorts services topologically by `after`, and then by name.
def ordered:
  map(.resources[0].name) as $waiting
  | map(select(.after - $waiting == .after)) as $ready
  | if $ready == [] then . else ($ready | sort_by(.resources[0].name)) + (. - $ready | ordered) end;

# Merges the files into one object, whose resources are in start order.
def merged:
  (map(select(.after)) | ordered) + map(select(.name))
  | {name: last.name, identity: last.identity, resources: map(.resources[])};

# --- On the result of `merged` ---

# Outputs the resources of a host.
def resources_of($host; $group): .resources[] | select(.group == $group or any(.hosts[]; . == $host));

# Outputs "KIND NAME IS_ENSEMBLE BLOCKER" for each service and agent pool among the resources `own`.
def steps(own):
  [.resources[].before[]?] as $after_job
  | [own | select(.kind == "secrets").secrets[]] as $agent_secrets
  | own | select(.claim)
  | "\(.kind) \(.name) \(.ensemble) " +
    if .unpinned then "herd.lock does not pin \(.unpinned)"
    elif .secrets != [] then "it needs a secret"
    elif .kind == "agent" and $agent_secrets != [] then "the agent or one of its apps needs a secret"
    elif .keeps_data then "its data may need to be restored first"
    elif .job == "once" then "only a deployment runs this job"
    elif IN(.name; $after_job[]) then "it waits for a job"
    else "" end;
