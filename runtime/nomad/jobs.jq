# The jobs of Nomad.

# The launch record is the last line of the job's description, because a change of its metadata would replace the tasks.
# Earlier launchers wrote only the count there.
def record_line:
  [.UI.Description // "" | split("\n")[-1] | values | select(test("^(herdc|Declared instances): "))][0] // "";
def record:
  record_line | capture("^Declared instances: (?<instances>[0-9]+)$") // (ltrimstr("herdc: ") | parse_record);
def with_record_line($line): record_line as $old | if $line == $old then . else
  .UI.Description |= ([(. // "" | rtrimstr($old) | rtrimstr("\n\n")), $line] - [""] | join("\n\n")) end;

# Selects the fields by which a rollback distinguishes versions.
def configuration: {Meta, TaskGroups, Constraints, Priority, Periodic, Datacenters, NodePool}
  | del(.Meta["org.herdc.restarted"], .TaskGroups[].Count, .TaskGroups[].Update.Canary);
