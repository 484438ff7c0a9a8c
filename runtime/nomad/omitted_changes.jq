# Prints the differences between $live and the desired job in the fields that Nomad's plan omits.
# Source: Nomad 1.11, nomad/structs/diff.go.
def omitted: {
  Spreads: [.Spreads[]?, .TaskGroups[].Spreads[]? | {Attribute, Weight: (.Weight // 50), SpreadTarget}],
  Lifecycle: [.TaskGroups[].Tasks[].Lifecycle // empty | {Hook, Sidecar: (.Sidecar // false)}]
};

($live[0] | omitted) as $old
| .Job | omitted | to_entries[] | select(.value != $old[.key])
| . as {$key, $value}
| "\($key): \($old[$key] | tojson) -> \($value | tojson)" | field_change($key; $old[$key]; $value)
