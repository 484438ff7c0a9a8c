# Constructs the report line of an app or a job; see docs/reference/host-reports.md. The input is $work/changes as a
# string, and the named arguments are the other members.
def lines: split("\n") - [""];

# Replaces the names of the labels and annotations in which herdc keeps its own records.
def without_internal_names:
  sub("^(labels\\.|Meta\\[)org\\.herdc\\.(?<name>[^]:]+)\\]?:"; "\(.name):")
  | sub(" [a-z.]+annotations\\.herdc/(?<name>[a-z]+):"; " \(.name):");

$ARGS.named + {
  changes: (lines | map(ltrimstr("\t") | without_internal_names)),
  keeps_images: (lines | length > 0 and all(startswith("\t"))),
  drift: ($drift | lines),
  notes: ($notes | lines)
}
| (.has_data, .claimable) |= (. != "")
| .needed_volumes |= (. // "" | lines)
| .hosts |= (. // "" | split(" "))
| .changed_secrets |= (split(" ") | unique)
| if $method | IN("", "keep", "add", "remove") then .action = $method | del(.method)
  else .action = if $health == "absent" then "add" else "update" end end
| with_entries(select(.value | IN("", [], false) | not))
