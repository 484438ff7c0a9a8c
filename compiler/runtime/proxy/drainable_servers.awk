# Prints PROXY/BACKEND/NAME for each server in the configuration of `proxy` that the draining of its host affects. No
# other host could take the requests for a private port, whose server is called `local`. In a route with `only`, any
# member may become the leader meanwhile, and one in the other role would never pass the check for its return.

/^[a-z]/ {
  backend = $2
  selects_role = 0
}

/ on-marked-down / || ($1 == "http-check" && $NF == "elected_time") { selects_role = 1 }

$1 == "server" && !selects_role && $2 !~ /(^|:)local$/ { print proxy "/" backend "/" $2 }
