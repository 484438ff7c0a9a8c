# Prints the mounts of the app $name, as launcher/mounts.sh describes. A persistent volume is created in the sandbox,
# and a second entry with that relative `hostPath` mounts it.
.app // .
| [.constraints[]? | select(.[0] | IN("hostname", "@hostname"))
    | select(.[1] | ascii_upcase | IN("CLUSTER", "IS", "LIKE"))[2] | select(length > 0)][0] as $pin
| [.container.volumes[]? | select(.persistent).containerPath] as $persistent
| .container.volumes[]?
| (if .external then "\(.external.options["dvdi/driver"])/\(.external.name)"
   elif .hostPath | IN($persistent[]) then "\($name)/\(.hostPath)"
   else .hostPath | strings | select(startswith("/")) end) as $storage
| [$storage, .containerPath, (.mode | ascii_downcase), $pin] | join("\t")
