# Converts the reports of a probe to Prometheus's text format. `status` is the exit status of the probe.
# docs/reference/alerts.md lists the metrics.

# Returns a string member of the line as the value of a label, which has only the escapes \\ and \".
function member(name,    start, text) {
  start = ",\"" name "\":\""
  if (!match($0, start "([^\"\\\\]|\\\\.)*")) return ""
  text = substr($0, RSTART + length(start), RLENGTH - length(start))
  gsub(/\\\\/, "\001", text)
  gsub(/\\u..../, "?", text)
  while (match(text, /\001/)) text = substr(text, 1, RSTART - 1) "\\\\" substr(text, RSTART + 1)
  return text
}

function has(name) { return index($0, ",\"" name "\":") > 0 }

function label(name, value) { return name "=\"" value "\"" }

# The exporter rejects a series that occurs twice.
function print_once(series, value) {
  if (!printed[series]++) print series, value
}

function print_check(name, subject, message,    labels) {
  labels = label("service", resource) "," label("check", name) "," label("subject", subject)
  if (resource != "" && name != "route") message = resource ": " message
  print_once("herd_check_failed{" labels "," label("message", message) "}", 1)
}

# Returns what is wrong with a service, a job or an agent, or "". The healthy states are those of `Report::is_healthy`.
function problem(health) {
  if (has("error")) return "cannot be examined: " member("error")
  # A failed run has its reason in parentheses. The next run repairs that only by succeeding.
  if (health != "overdue" && member("last_run") ~ /\(/) return "failed at " member("last_run")
  # Such a job never becomes overdue.
  if (/"the timer is stopped|"the timer's script/) return "is overdue, because its timer does not work"
  if (health ~ /^(healthy|running|completed|succeeded|scheduled|manual)$/) return ""
  if (health == "crash loop") return "is in a crash loop"
  if (health == "exited") return "has exited"
  return "is " health
}

{
  split($0, fields, "\"")
  kind = fields[4]
  resource = member("resource")
}

kind == "files" { print_once("herd_host_drained", has("is_drained") && !has("is_expected_back")) }

(kind == "container" || kind == "host") && has("error") { failure = member("error") }

kind == "service" && member("health") == "stopped" {
  print_once("herd_stopped{" label("service", resource) "}", 1)
  next
}

kind == "service" || kind == "agent" { problems[resource] = problem(member("health")) }

# The rules ignore the checks of a service that is not healthy, so its own message must have this cause.
kind == "check" && has("failed") && member("name") == "memory" { kills[resource] = "; " member("summary") }

kind == "check" && has("failed") { print_check(member("name"), member("subject"), member("summary")) }

kind == "os" && /the RAID array/ {
  resource = ""
  print_check("raid", "arrays", "a RAID array is degraded")
}

kind == "route_table" && has("held") {
  print_check("held", "", "some routes answer 503 until a deployment has moved them")
}

END {
  for (resource in problems) {
    text = problems[resource] == "" ? "" : resource " " problems[resource] kills[resource]
    print "herd_healthy{" label("service", resource) "," label("message", text) "}", text == ""
  }
  if (failure == "" && status != 0) failure = "the probe has exited with status " status
  if (failure != "") print "herd_report_failed{" label("message", "cannot be examined: " failure) "}", 1
}
