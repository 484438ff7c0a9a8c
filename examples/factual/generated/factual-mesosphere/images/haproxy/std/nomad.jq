# Lists the tasks of the apps in $table that belong to the Nomad service $nomad, in the format of tasks.jq. The input is
# the $count responses to /v1/service/NAME. Nomad lists a task whatever its health, so each one is `unchecked`.
#
# Fails if the responses do not have Nomad's format. Source: Nomad 1.11, `structs.ServiceRegistration`.

def is_valid:
  type == "object" and (.ServiceName | type) == "string"
  and (.Address | type == "string" and test("\\A[0-9.]{7,15}\\z"))
  and (.Port | type == "number" and . == floor and . >= 1 and . <= 65535);

[inputs]
| if length == $count and all(.[]; type == "array") then [.[][] | select(is_valid)]
  else error("no list of services") end
| (group_by(.ServiceName) | map({key: .[0].ServiceName, value: .}) | from_entries) as $registrations
| $table | split("\n")[] | select(startswith("app ")) | split(" ") | select(.[2] == $nomad)
| . as [$_, $group, $_, $service, $_, $_, $check_service]
| "\($group) is",
  ($registrations[$service][]? as $task
   # A version without the check port is checked on the port that serves the requests.
   | (if $check_service == null then ""
      else " \(first($registrations[$check_service][]? | select(.AllocID == $task.AllocID)).Port // $task.Port)" end)
        as $check_port
   | "\($group) task \($task.Address) \($task.Port) unchecked\($check_port)")
