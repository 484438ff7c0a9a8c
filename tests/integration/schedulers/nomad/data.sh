# shellcheck shell=bash disable=SC2154 # a part of ../nomad_launch.sh

# keeper NAME VOLUME FIELDS: declares an app with one volume.
keeper() {
  declare_only <<END
volume data { $2 }
app $1 from quick { cmd = "exec sleep 86400", mounts { "/data" = data }, $3 }
END
}
node_of() { api "/v1/allocation/$(tasks "$1")" .NodeName; }

log "a second client joins"
cat >"$WORK/box2.hcl" <<'END'
name     = "box2"
data_dir = "/var/lib/nomad/box2"
ports { http = 5646 }
client {
  enabled = true
  servers = ["10.82.0.5:4647"]
}
plugin "docker" {
  config {
    gc { dangling_containers { enabled = false } } # both clients use one Docker
  }
}
END
sed -n '/^acl /,$p' "$WORK/server.hcl" >>"$WORK/box2.hcl"
sed '/^plugin/,$d' "$WORK/client.hcl" >>"$WORK/box2.hcl"
start box2 env -i PATH="$PATH" nomad agent -config "$WORK/box2.hcl" -bind 10.82.0.5
has_box2() { [[ $(api /v1/nodes 'map(select(.Status == "ready" and .Drivers.docker.Healthy)) | length') == 2 ]]; }
wait_for 120 "the second client" has_box2

log "an app is not taken away from its data, unless the source declares that"
keeper db 'host_path = "/srv/shared"' 'constraints = [["hostname", "CLUSTER", "box1"]]'
mkdir -p /srv/shared
launch 0
keeper db 'host_path = "/srv/shared"' 'constraints = [["hostname", "CLUSTER", "box2"]]'
launch 1
assert_output 'which remains in /srv/shared on box1'
keeper db 'size = 1GiB' 'instances = 2'
launch 1
assert_output 'previous { at = ["nomad:/srv/shared"], data = "leave" }'
keeper db 'size = 1GiB, previous { at = ["nomad:/srv/shared"], data = "leave" }' 'instances = 2'
launch 0
keeper renamed 'size = 1GiB' 'instances = 2'
launch 1
assert_output 'which remains in db/data'

log "an app with a volume is not updated while its client does not answer"
keeper db 'size = 1GiB' 'instances = 2, env { V = 2 }'
before=$(tasks db)
box2=$(pgrep --newest --full "^nomad agent -config $WORK/box2.hcl")
kill -STOP "$box2"
launch 1
kill -CONT "$box2"
assert_output 'the agent on box2 does not answer'
assert_equal "the submitted version" null "$(api /v1/job/db '.TaskGroups[0].Tasks[0].Env.V')"
has_same_tasks() { [[ $(tasks db) == "$before" ]]; }
wait_for 120 "the second client to return" has_same_tasks

log "a drain does not move a task to an unused volume"
keeper db 'size = 1GiB' 'instances = 1'
launch 0
node=$(node_of db) before=$(tasks db)
launch 1 --drain "$node"
assert_output 'could move to an outdated copy of the volume data'
assert_equal "the task" "$before" "$(tasks db)"
launch 0 "$(grep -o -- '--destroy=db@[0-9a-f]*' <<<"$output")"
launch 0 --drain "$node"
assert_equal "the task on the drained client" '' "$(tasks db)"
launch 0 --undrain "$node"
launch 0
assert_equal "the client of the task" "$node" "$(node_of db)"
