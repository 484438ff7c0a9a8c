# Adds the launch $record, the $count of instances and the $revision of the secrets to the declared objects.
map(if has_pods then .metadata.annotations["herdc/record"] = $record else . end
  | if is_app then .spec.replicas = ($count | tonumber) else . end
  | if is_app and $revision != "" then .spec.template.metadata.annotations["herdc/secrets"] = $revision else . end)
