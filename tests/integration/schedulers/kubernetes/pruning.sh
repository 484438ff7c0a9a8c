# shellcheck shell=bash disable=SC2154 # a part of ../kubernetes_launch.sh
log "objects that herdc did not create are changed only with --adopt"
kube create service clusterip db --tcp 5432 >/dev/null
kube create configmap other >/dev/null
mkdir -m 0777 "$WORK/disk"
kube create --filename - >/dev/null <<END
{"apiVersion": "v1", "kind": "PersistentVolume", "metadata": {"name": "disk"}, "spec": {"storageClassName": "manual",
 "capacity": {"storage": "1Gi"}, "accessModes": ["ReadWriteOnce"], "hostPath": {"path": "$WORK/disk"}}}
END
declare_only <<'END'
volume data { size = 1GiB }
app db from small {
  cmd = "echo one >>/data/starts; exec httpd -f -p 5432"
  ports { "5432" = 5432 }
  mounts { "/data" = data }
}
END
launch 2
assert_output 'service/db is not managed by this script'

log "a persistent volume survives an update and a rollback"
launch 0 --adopt=db
edit 'echo one' 'echo two'
launch 0
launch 0 --rollback db
assert_equal "the data" $'one\ntwo\none' "$(<"$WORK/disk/starts")"

log "the app is not taken away from its volume"
cp cluster.herd "$WORK/with-data.herd"
for change in 'app db from/app store from' '  mounts { "/data" = data }/'; do
  edit "${change%/*}" "${change##*/}"
  launch 1
  assert_output 'without its data in /data, which remains in db/data'
  cp "$WORK/with-data.herd" cluster.herd
done

log "pruning removes only this cluster's objects, and data only with --destroy"
declare_only </dev/null
remaining() {
  kube get deployments,statefulsets,cronjobs,jobs,pods,services,configmaps,secrets,persistentvolumeclaims --output name
}
launch 0 --dry-run --prune
launch 0 --remove k8s/web
assert_equal "the output" 'k8s/web: remove' "$output"
launch 0 --prune
assert_output 'k8s/lab_echo.v1: remove' 'k8s/tick: remove' \
  'k8s/db: keep: no longer declared, but has persistent volumes'
remaining | grep -x pod/db-0 >/dev/null || fail "the app with a volume was removed"
launch 0 --prune --destroy k8s/db
assert_equal "the remaining objects" $'configmap/kube-root-ca.crt\nconfigmap/other' "$(remaining)"

log "pruning keeps the objects that a renamed app has taken over"
declare_only <<<'app shop from small { group = "/retail", name = "web", cmd = "exec sleep 3600" }'
launch 0
edit 'group = "/retail", name = "web"' 'name = "retail-web"'
launch 0 --prune
kube get deployment retail-web >/dev/null || fail "the renamed app was removed"
declare_only </dev/null
launch 0 --prune
