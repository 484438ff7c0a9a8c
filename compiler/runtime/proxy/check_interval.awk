# Prints a whole number of seconds that exceeds every interval between two health checks in a proxy's configuration.
# Source of the units: HAProxy's configuration manual, section 2.5.

BEGIN {
  longest = 2 # HAProxy's default
  seconds_in[""] = seconds_in["ms"] = 0.001
  seconds_in["s"] = 1
  seconds_in["m"] = 60
  seconds_in["h"] = 3600
}

{
  for (i = 1; i < NF; ++i) {
    if ($i != "inter") continue
    unit = $(i + 1)
    sub(/^[0-9]+/, "", unit)
    interval = $(i + 1) * seconds_in[unit]
    if (interval > longest) longest = interval
  }
}

END { print int(longest) + 1 }
