# Prints a report line for a person. $mode, $prune and $dry_run are the variables of options.sh, and $destroy is
# the option that deletes the data.
def status:
  if .health == "absent" then .health
  else "\(.summary // .health), \(if .action == "keep" then "up to date" else "out of date" end)"
    + (if .health == "starting" then ", deployment in progress" else "" end)
    + ("; last run \(.last_run | values)" // "")
    + ("; next run \(.next_run | values)" // "")
  end;

def removal:
  if .has_data then
    "keep: no longer declared, but has persistent volumes (--prune \($destroy) deletes it and its data)"
  elif $prune == "" then "remove: no longer declared (--prune removes it)"
  elif $dry_run != "" then "remove: no longer declared"
  else "remove" end;

def headline: if $mode == "status" then status elif .action == "remove" then removal else .method // .action end;

"\(.id): \(.error // headline)",
"    \(.changes[]?, .drift[]?, .notes[]?)"
