# Prints the findings of a survey. The input is an array of {name, desired, app, record}, and $digests has two lines for
# each: the digest of the definition and the fingerprint of the app.

# A launch notes each healthy version in the record, including one that only scales the app.
def is_record_complete($fingerprint):
  .app.version as $version | .record == (.record | with_healthy($fingerprint; $version));

($digests | split("\n")) as $lines
| range(length) as $i | .[$i]
| $lines[2 * $i:2 * $i + 2] as [$digest, $fingerprint]
| select(.record | .digest == $digest and .fingerprint == $fingerprint)
| select($mode == "status" or $dry_run != "" or is_record_complete($fingerprint))
| health as $health
| select($health | .health == "healthy" and .crashes == "" and (.keeps_crashing | not))
| select(all(instances; split(" ")[2] == "used"))
| finding(
    (.app | live_variables($cluster)) + (.record | record_variables)
      + {$digest, declared_count: (.desired.instances | tostring)};
    $health;
    [mounts(.name)])
