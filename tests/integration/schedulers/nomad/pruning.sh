# shellcheck shell=bash disable=SC2154 # a part of ../nomad_launch.sh

# store VERSION: declares an app that appends VERSION to a file on its volume, and an app without an image.
store() {
  declare_only <<END
volume data { size = 1GiB }
volume journal { size = 1GiB }
app store from quick { cmd = "echo $1 >>/data/file && exec sleep 86400", user = "1000:1000", \
  mounts { "/data" = data, "/journal" = journal } }
app plain { cmd = "echo \${UNSET:-on} \$HOST; exec sleep 86400", cpus = 0.1, memory = 32MiB }
END
}
all_jobs() { api /v1/jobs 'map(.ID) | sort | join(" ")'; }

log "a job of somebody else is not overwritten"
store v1
jq '.Job.Meta = {}' generated/demo/nomad/plain.json | nomad job run -json -detach - >/dev/null
launch 2 plain
assert_output 'use --adopt'
launch 0 --adopt=plain --force=plain plain
launch 0 --logs plain
assert_output 'on 10.82.0.5'
for owner in '' other; do
  jq --arg owner "$owner" \
    '.Job |= (.ID = "foreign" + $owner | .Meta["org.herdc.cluster"] = $owner | .TaskGroups[0].Count = 0)' \
    generated/demo/nomad/plain.json | nomad job run -json -detach - >/dev/null
done

log "--prune removes the undeclared jobs of this cluster with their runs and secrets"
launch 0 --prune
assert_equal "the jobs" 'foreign foreignother plain store' "$(all_jobs)"
assert_equal "the number of variables" 0 "$(api /v1/vars length)"

log "a persistent volume survives an update, and only --destroy deletes it"
store v2
launch 0 store
assert_equal "the data" v1,v2 "$(inside store cat /data/file | paste -sd ,)"
declare_only </dev/null
launch 0 --prune
assert_output 'nomad/store: keep: no longer declared, but has persistent volumes'
launch 0 --prune --destroy=store
assert_equal "the jobs" 'foreign foreignother' "$(all_jobs)"
assert_equal "the number of volumes" 0 "$(api '/v1/volumes?type=host' length)"
assert_equal "the containers" '' "$(docker ps -q)"
