# `herdc deploy` changes a web service behind three proxies in many ways. The service `beacon` must not be affected.
require strace
start_machines
remove_ensemble
cat >>"$source/cluster.herd" <<'END'

service beacon { image = std.debian.base, on = ops, memory = 32MiB, cpus = 1, ready = 1s, init = true,
  args = ["sleep", "infinity"] }
END
deploy
commit v1

set_version() { sed -i "s/'v[0-9]*'/'$1'/" "$source/web/server.pl"; }

sections rollout secrets routes private
sections rename # changes the names of the units and directories
