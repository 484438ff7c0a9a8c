# Prints the instances of the live app, as launcher/data.sh describes. The stopped instances of an app with a
# persistent volume remain as tasks. Those that exceed its count are unused.
def use:
  if is_lost then "lost"
  elif is_alive then "used"
  else "unused" end;

.app | .instances as $count | select(is_bound)
| [.tasks[]? | .use = use]
| (map(select(.use != "unused")) | length >= $count) as $is_complete
| .[] | select(.use == "lost" or volume_names != "")
| "\(.id | instance) \(.host) \(if .use == "unused" and ($is_complete | not) then "used" else .use end) \(volume_names)"
