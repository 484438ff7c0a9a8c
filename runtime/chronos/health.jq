# Derives the health variables of launcher/state.sh from the live job.
{
  last_run: ([.lastSuccess, .lastError] | max),
  next_run: (if .schedule and (is_manual | not) then "\(.schedule | split("/")[1][:19]) \(.scheduleTimeZone)"
    else "" end),
  health: (if .errorsSinceLastSuccess > 0 then "failed"
    elif .lastSuccess != "" then "succeeded"
    elif is_manual then "manual"
    else "scheduled" end)
}
