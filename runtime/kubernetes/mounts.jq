# Prints the mounts of an app, as launcher/mounts.sh describes. The input is its objects.
workload
| .metadata.name as $app
| [.spec.volumeClaimTemplates[]?.metadata.name] as $claims
| .spec.template.spec
| (.volumes // [] | INDEX(.name)) as $volumes
| [.affinity.nodeAffinity.requiredDuringSchedulingIgnoredDuringExecution.nodeSelectorTerms[0].matchExpressions[]?
    | select(.key == "kubernetes.io/hostname" and .operator == "In").values | join("|")][0] as $pin
| .containers[0].volumeMounts[]?
| (if .name | IN($claims[]) then "\($app)/\(.name)" else $volumes[.name].hostPath.path | values end) as $storage
| [$storage, .mountPath, (if .readOnly then "ro" else "rw" end), $pin] | join("\t")
