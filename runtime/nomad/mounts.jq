# Prints the mounts of the app $name, as launcher/mounts.sh describes. The input is its job.
def unescaped: gsub("[$][$][{]"; "${") | gsub("%%[{]"; "%{");

(.Job // .).TaskGroups[0]
| .Volumes as $volumes
| [.Constraints[]? | select(.LTarget == "${node.unique.name}" and (.Operand | IN("=", "regexp")))
    | .RTarget | ltrimstr("^(?:") | rtrimstr(")$")][0] as $pin
| .Tasks[0]
| (.VolumeMounts[]? | ["\($name)/\($volumes[.Volume].Source | sub("^[^.]*[.]"; ""))", .Destination, .ReadOnly]),
  (.Config.mount[]? | objects
    | (if .type == "volume" then "\([.volume_options | .. | objects | .name | strings][0])/\(.source)"
       else .source | strings | select(startswith("/")) end) as $storage
    | [($storage, .target | unescaped), .readonly])
| [.[0], .[1], (if .[2] then "ro" else "rw" end), $pin] | join("\t")
