# Prints PROXY/BACKEND/NAME for each server in the configuration of `proxy` that the draining of its host affects. No
# other host could take the requests for a leader, or for a private port, whose server is called `local`.

/^[a-z]/ {
  backend = $2
  has_leader = 0
}

# Only the leading Mesos master passes this check.
$1 == "http-check" && $NF == "elected_time" { has_leader = 1 }

$1 == "server" && !has_leader && $2 !~ /(^|:)local$/ { print proxy "/" backend "/" $2 }
