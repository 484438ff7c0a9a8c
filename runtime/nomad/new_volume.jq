# Constructs the request that creates the volume $source of the desired job on the client $node.
.Job
| .Meta["org.herdc.owner." + ($source | sub("^[^.]*\\."; ""))] as $owner
| {Volume: {
    Name: $source,
    PluginID: "mkdir",
    NodeID: $node,
    NodePool: (.NodePool // "default"),
    Constraints: [.Constraints[]?, .TaskGroups[0].Constraints[]? | select(.Operand | startswith("distinct_") | not)],
    RequestedCapabilities: [{AccessMode: "single-node-single-writer", AttachmentMode: "file-system"}],
    Parameters: (if $owner then $owner | split(":") | {uid: .[0], gid: .[-1], mode: "0755"} else {mode: "0777"} end)
  }}
