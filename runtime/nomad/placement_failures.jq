# Prints why Nomad cannot place the tasks of a job. The input is the list of its evaluations.
select(any(.[]?; .Status == "blocked"))
| map(select(.FailedTGAllocs | length > 0)) | max_by(.ModifyIndex)
| .FailedTGAllocs[]?
| "cannot be placed on any of \(.NodesEvaluated) clients"
  + ([(.ConstraintFiltered // {} | to_entries[] | "; \(.value) excluded by \(.key)"),
      (.DimensionExhausted // {} | to_entries[] | "; \(.value) out of \(.key)")] | add // "")
