# The functions that every query of a launcher can use.

# Decodes the launch record that the scheduler keeps for an app or a job. A missing or damaged one becomes {}.
def parse_record: [strings | fromjson? | objects][0] // {};

# Names the members of a record after the variables of state.sh.
def record_variables: {owner, recorded_digest: .digest, recorded_count: .instances, recorded_excuses: .excuses};

# Converts a time, in seconds or as a UTC date, to seconds.
def seconds: if type == "string" then .[:19] + "Z" | fromdate else . // 0 end;

# Tests whether a time is in the minute for which a crash counts against an app.
def is_recent: now - seconds | fabs < 60;

# Tests whether a task that has started at this time, after $exits crashes, is likely to crash again. $lifetime is the
# duration of its previous run in seconds, which it must outlast clearly.
def may_crash_again($exits; $lifetime):
  $exits >= 2 and $lifetime < (if $exits == 2 then 300 else 1800 end) and now - seconds < 2 * $lifetime;

# Turns the description of a changed field into a line of $work/changes; see state.sh. The field may select an image if
# its path or its values mention one, because a value can be a list of objects.
def field_change($path; $old; $new): if [$path, $old, $new] | tojson | contains("image") then . else "\t" + . end;

# Outputs a shell assignment for each member of an object. True becomes `yes`, and false and null the empty string.
def assignments: to_entries[] | "\(.key)=\(.value | if . == true then "yes" else . // "" | tostring end | @sh)";
