# After each step of a move under load, herdc is killed, or one of the hosts loses its power. The same command then ends
# with exactly one copy that a service can use, which has every acknowledged write. Arguments select among the faults.
# shellcheck source=tests/light/writes/load.sh
source "$light/writes/load.sh"
start_light_hosts ops100 ops110
accept_writes
declare_in_project <<'END'
volume rows { host_path = "/srv/rows0" }

service web from small {
  on = "ops100"
  env { VERSION = "v1" }
  ports { http = { listen = 8080, allow_from = ["cluster", "10.77.0.1/32"] } }
  mounts { "/rows" = rows }
  health { path = "/", start_period = 1s, interval = 500ms }
}
END
deploy
start_writes

steps=('--receive=' 'receive_volume first' freeze_volumes 'receive_volume last' 'receive_volume verify' seal_volumes
  leave_volumes ' --test' ' --end-surge' open_volumes ' update [0-9a-f]+ web')
old=ops110 new=ops100 round=0

# Declares the service on the other host. The path changes too, so that no old copy is in the way.
declare_next_place() {
  read -r old new <<<"$new $old"
  old_script=$(on "$old" readlink -e /var/lib/herd/releases/e2e/services/web)
  on "$old" sh -c "rm -rf /root/old-checkout && cp -a $old_script /root/old-checkout"
  change cluster.herd "on = \"$old\"" "on = \"$new\""
  change cluster.herd "/srv/rows$round" "/srv/rows$((++round))"
}

# Only herdc is killed, so the commands that it has started live on.
kill_deployment() {
  kill -KILL "$(<"$home/group")"
  resume
  finish_deployment 137
}

lose_power() { # HOST
  power_off "$1"
  resume
  finish_deployment "0 1"
  power_on "$1"
}

faults=("${selected_sections[@]}")
if ((${#faults[@]} == 0)); then
  faults=(kill old-host new-host)
fi
for fault in "${faults[@]}"; do
  for step in "${steps[@]}"; do
    log "$fault, after ${step# }"
    declare_next_place
    deploy_until "$step" --move rows
    case $fault in
      kill) kill_deployment ;;
      old-host) lose_power "$old" ;;
      new-host) lose_power "$new" ;;
    esac
    deploy --move rows
    refused --status 2 --on "$old" "is an old copy" /root/old-checkout/core/web.sh
    assert_writes_on "$new"
  done
done

log "after Ctrl-C, the service continues on its old host"
declare_next_place
for step in freeze_volumes ' --test'; do
  deploy_until "$step" --move rows
  send INT
  resume
  finish_deployment 130
  assert_writes_on "$old"
done

log "the previous source undoes a move that was killed before its commit, but not after it"
deploy_until seal_volumes --move rows
kill_deployment
cp "$source/cluster.herd" "$WORK/moved.herd"
change cluster.herd "on = \"$new\"" "on = \"$old\""
change cluster.herd "/srv/rows$round" "/srv/rows$((round - 1))"
cp "$source/cluster.herd" "$WORK/previous.herd"
deploy
assert_writes_on "$old"

cp "$WORK/moved.herd" "$source/cluster.herd"
deploy_until leave_volumes --move rows
kill_deployment
cp "$WORK/previous.herd" "$source/cluster.herd"
refused "is unfinished" herdc deploy --yes --delete-old-copy rows
cp "$WORK/moved.herd" "$source/cluster.herd"
refused "is unfinished" herdc deploy --yes --allow-data-change rows
deploy --move rows
assert_writes_on "$new"
