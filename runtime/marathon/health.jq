# Derives the health variables of launcher/state.sh from the live app.
.app | . as $app
| running as $running
| ($running | map(select(passes($app)))) as $healthy
| {
    failures: (failures | join("\n")),
    crashes: (crashes | join(" ")),
    keeps_crashing: keeps_crashing,
    hosts: ($running | map(.host) | join(" ")),
    updated: ($healthy | map(select(is_current($app))) | length),
    health: (
      if (is_deploying | not) and ($healthy | length) >= ([.instances, ($running | length)] | max) then "healthy"
      elif is_deploying and failures == [] then "starting"
      else "unhealthy" end),
    summary: ("\($running | length) of \(.instances) running"
      + if .healthChecks | length > 0 then ", \($healthy | length) healthy" else "" end)
  }
