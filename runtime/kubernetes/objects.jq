# The objects of Kubernetes. Each file in $work holds an array of them.

def reference: "\(.kind | ascii_downcase)/\(.metadata.name)";
def has_pods: .kind | IN("Deployment", "StatefulSet", "Job", "CronJob");
def workload: first(.[] | select(has_pods)) // {};
def is_app: .kind | IN("Deployment", "StatefulSet");
def marker:
  (.metadata.labels | select(.["app.kubernetes.io/managed-by"] == "herdc") | .["app.kubernetes.io/part-of"]) // "";
def declared_name: .metadata.labels["app.kubernetes.io/name"];
def holds_app_files: .kind == "ConfigMap" and (.metadata.name | test("-config-[0-9a-f]{12}$"));
# Earlier launchers recorded only the count.
def record: .metadata.annotations | {instances: .["herdc/instances"]} + (.["herdc/record"] | parse_record);
def has_condition($type): any(.status.conditions[]?; .type == $type and .status == "True");
def job_state:
  if has_condition("Complete") then "succeeded" elif has_condition("Failed") then "failed" else "running" end;

# Flattens an object to its values by path, with the entries of a list under their names.
def leaves: del(.status, .metadata.generation, .metadata.resourceVersion)
  | .metadata.annotations += {"herdc/record": "", "herdc/instances": ""}
  | walk(if type == "array" and all(type == "object" and has("name")) and (map(.name) | unique | length) == length
    then INDEX(.name) | map_values(del(.name)) else . end)
  | [tostream | select(length == 2) | {key: (.[0] | map(tostring) | join(".")), value: (.[1] | tojson)}]
  | from_entries;
def shown: if . == null then "(none)" elif length > 100 then .[:97] + "..." else . end;

# $work/pods holds the pods of an app and its revisions, which are ReplicaSets or ControllerRevisions.
def pods: map(select(.kind == "Pod"));
def revisions($workload): map(select(.kind != "Pod" and .metadata.ownerReferences[0].uid == $workload.metadata.uid))
  | sort_by(.revision // (.metadata.annotations["deployment.kubernetes.io/revision"] | tonumber));
def is_of($revision):
  any(.metadata | .ownerReferences[0].name, .labels["controller-revision-hash"];
    . != null and . == $revision.metadata.name);
def was_healthy: .metadata.annotations["herdc/healthy"] != null;
