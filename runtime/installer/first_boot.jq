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

# Merges the files into one object. The resources of a service receive the other members of its file, such as `after`.
def merged:
  first(.[] | select(.name) | {name, identity})
  + {resources: map((if .name then {} else del(.resources) end) + .resources[])};

# --- On the result of `merged` ---

# Outputs the resources of a host.
def resources_of($host; $group): .resources[] | select(.group == $group or any(.hosts[]; . == $host));

# Outputs "NAME AFTER..." for each service of the cluster.
def dependencies: .resources[] | select(.kind == "service") | [.name] + .after | join(" ");

# Outputs the reason why a service or an agent pool is left to a deployment, if the generated files show one.
def blocker($resource):
  [.resources[].before[]?] as $after_job
  | $resource
  | if .unpinned then "herd.lock does not pin \(.unpinned)"
    elif .secrets != [] then "it needs a secret"
    elif .awaits_data then "its data may need to be moved or restored first"
    elif .job == "once" then "only a deployment runs this job"
    elif IN(.name; $after_job[]) then "it waits for a job"
    else empty end;
