# Prints one line for each of the messages of Alertmanager's webhook in the array that is the input.
#
# If one Prometheus sees a recovery an interval later than the other, a failure can be reported and resolved once more
# after its resolution. docs/reference/alerts.md lists that limitation, so those repeats are left out.
foreach .[] as $message ({ resolved_at: {} };
  .is_repeat = ($message.alerts[0].startsAt < .resolved_at[$message.groupKey])
  | if $message.status == "resolved" then .resolved_at[$message.groupKey] = $message.alerts[0].endsAt else . end;
  select(.is_repeat | not) | $message
)
| "\(.status) \(.alerts[0].annotations | [.summary, .source, .next] | join(" | "))"
