# Prints why tasks are pending. The input is the app's entries in the launch queue, and $live holds the live app.
def starting_tasks: $live[0].app | . as $app | .tasks[]? | select(is_current($app))
  | (select(state | IN("TASK_STAGING", "TASK_STARTING")) | "task \(.id) is being pulled or started on \(.host)"),
    (select(state == "TASK_RUNNING" and (passes($app) | not) and all(results[]; .alive))
      | "task \(.id) on \(.host) has not passed its health check yet");

# Each entry counts the offers that the earlier ones have left. Some are declined even if another one fits.
def declined_offers: .[].processedOffersSummary.rejectSummaryLastOffers | arrays
  | select(length > 0 and (map(.declined) | add) >= .[0].processed)
  | map(select(.declined > 0) | "\(.reason) (\(.declined) of \(.processed))")
  | select(length > 0) | "Marathon declines the offers of the agents: " + join(", ");

starting_tasks // declined_offers
