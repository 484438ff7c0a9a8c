# The functions for engine_survey; see survey.sh.

# Works like INDEX, which takes quadratic time in jq 1.6.
def indexed(key): map({(key): .}) | add // {};

# Joins the assignments of an object into one line. A newline can only occur within single quotes.
def assignment_line: [assignments] | join(" ") | split("\n") | join("'$'\\n''");

# Outputs the line for an object of $work/declared. $state has the variables that engine_fetch and engine_read would
# set, $health those of engine_health, and $mounts the lines of `engine_mounts live`.
def finding($state; $health; $mounts):
  .name + " "
  + ($state + {surveyed_health: ($health | assignment_line), surveyed_mounts: ($mounts | join("\n"))}
    | assignment_line);
