# Prints the findings of a survey. The input is an array of {name, desired, job}, and $digests has a line for each.
# $runs has the parts of the object {states, tasks, times}, unless the runs do not matter.

# Tests whether examine_run would neither wait nor find a failure.
def has_ordinary_runs($run):
  $run.times[.desired | zone] as $now
  | ($run.states[.name] // "idle") as $state
  | ($run.tasks[.name] | IN(null, "TASK_STAGING", "TASK_STARTING", "TASK_RUNNING", "TASK_FINISHED", "TASK_FAILED"))
    and $state != "queued" and ($state != "idle" or (.job | is_overdue($now) | not));

($digests | split("\n")) as $lines
| (reduce $runs[] as $part ({}; . * $part)) as $run
| range(length) as $i | .[$i]
| select(.desired as $desired | .job | isempty(differences($desired)))
| select($runs == [] or has_ordinary_runs($run))
| finding((.job | live_variables($cluster)) + {digest: $lines[$i]}; .job | health; [])
