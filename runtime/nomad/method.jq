# Derives `method` from Nomad's plan of a job. $live holds the live job.
def replaces_tasks: any(.Annotations.DesiredTGUpdates[]?; .DestructiveUpdate + .Canary > 0);

{method: (
  if .Diff.Type == "None" then "keep"
  elif $live[0].Stop or ($live[0].Type == "service" and replaces_tasks) then "replace"
  else "update in place" end)}
