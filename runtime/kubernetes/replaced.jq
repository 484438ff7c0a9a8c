# Prints those of the cluster's objects that must be gone before the StatefulSet of the app $name is applied: a
# Deployment, whose pods would run beside its own, and a StatefulSet that gains its first claim or loses its last one,
# which the API cannot change.
def has_claims: workload.spec.volumeClaimTemplates | length > 0;

select($desired[0] | workload.kind == "StatefulSet")
| .[] | select(declared_name == $name)
| select(.kind == "Deployment" or .kind == "StatefulSet" and ($live[0] | has_claims) != ($desired[0] | has_claims))
| reference
