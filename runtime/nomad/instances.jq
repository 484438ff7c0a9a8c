# Prints the instances of an app, as launcher/data.sh describes. The input is its allocations. $live holds the job,
# $volumes its volumes, whose names start with $prefix, and $nodes all clients.
#
# The ID of an instance is JOB@CLIENT, because a client runs at most one task with volumes.
$live[0].TaskGroups[0] as $group
| ($nodes[0] | INDEX(.ID)) as $clients
| [$group.Volumes[]?.Source | select(startswith($prefix))] as $sources
| ($sources | map(ltrimstr($prefix)) | join(",")) as $names

# These are the IDs of clients.
| [.[]? | select(.DesiredStatus == "run")] as $wanted
| ($volumes[0] | map(select(.Name | IN($sources[])).NodeID) | unique) as $with_data
| [$wanted[] | select(.ClientStatus | IN("pending", "running")).NodeID] as $busy
| [$wanted[] | select(.ClientStatus == "unknown").NodeID] as $unknown

| ($with_data + $unknown | unique[]
    | (if IN($unknown[]) then "lost"
       elif IN($busy[]) then "used"
       elif ($busy + $unknown | length) >= $group.Count then "unused"
       elif $clients[.].Status == "ready" then "used"
       else "lost" end) as $state
    | "\($prefix[:-1])@\(.[:8]) \($clients[.].Name // .[:8]) \($state) \($names)"),
  (select($names != "" and $with_data == [] and $group.Count > 0 and length > 0) | "- - missing \($names)")
