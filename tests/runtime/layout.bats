#!/usr/bin/env bats
# shellcheck disable=SC2016,SC2154
# The table of the files on a host: its lookups, its version, and the operations that its lifetimes drive.
load harness

state=$HERD_ROOT/var/lib/herd

# The files of the deployment D and its service S, relative to /var/lib/herd, by how long they must last.
service_files=(
  owners/D/{services,kept-stopped}/S releases/D/{services/,former/,unverified-}S
  {config,secrets,env-secrets}/S{,.next,.prev,.aside,.surge}/file
  state/S{,.staged,.images,.updated,.moved,.adoption} {hosts,mounted-hosts,roll}/S
  jobs/S/{definition,last,last-success,interrupted} data/S/{drained,held}
)
deployment_files=(
  owners/D/{replaced,stopped,former-images,record,revision,builds,commands/log} logs/D/S/1-id
  tree/D releases/D/{0123/file,previous,launched-nomad} ../../../run/herd/D.drained{,.watched,.surge,.next/lb}
)
data_files=(
  owners/D/{history,volumes/S,anonymous/S,contents/key,states,drained} jobs/S/succeeded data/S/file volumes/S
)

# print_paths DEPLOYMENT SERVICE FILE...
print_paths() {
  local -a files=("${@:3}")
  files=("${files[@]//D/$1}")
  printf '%s\n' "${files[@]//S/$2}"
}

# print_all DEPLOYMENT SERVICE
print_all() { print_paths "$@" "${service_files[@]}" "${deployment_files[@]}" "${data_files[@]}"; }

# populate DEPLOYMENT SERVICE
populate() {
  print_all "$@" | xargs dirname | xargs mkdir -p
  print_all "$@" | xargs touch
  echo "$1 ops1 $1::ID" >"owners/$1/history"
}

# assert_files PATHS: these are all files of herdc on the host, apart from the locks and the version.
assert_files() {
  diff <(sort <<<"$1") <(find . ../../../run ! -type d ! -name '*.lock' ! -name layout | sed 's|^\./||' | sort)
}

# The neighbor's names start with those of `shop` and `web`.
setup_file() {
  new_host
  mkdir -p "$state"
  cd "$state" || return
  populate shop web
  populate shop-qa web-qa
  cd /
  write_file "$GENERATED/core/retire.sh" 'set -euo pipefail' 'source "$GENERATED/runtime/import.sh"' \
    'import group/retire' 'at_host() { :; }' 'retire_main "$@"'
  save_host populated
}

setup() {
  restore_host populated
  cd "$state" || return
}

@test "a removal deletes exactly the files of the service" {
  run_script core/retire.sh --remove web
  assert_status 0
  assert_files "$(print_all shop-qa web-qa && print_paths shop web "${deployment_files[@]}" "${data_files[@]}")"
}

@test "a removal also drops the timer and the rules of a service whose container is already gone" {
  write_file "$HERD_ROOT/etc/systemd/system/herd-shop-job-web.timer"
  write_file "$HERD_ROOT/etc/herd/firewall/shop.web.rules"
  run_script core/retire.sh --remove web
  assert_called 'systemctl disable --quiet --now herd-shop-job-web.timer'
  refute_file "$HERD_ROOT/etc/herd/firewall/shop.web.rules"
}

@test "a removal that cannot delete a file fails, and keeps the claim for the next attempt" {
  stub rm '[[ $* != *secrets/web* ]] && real rm "$@"'
  run_script core/retire.sh --remove web
  assert_output 'cannot delete the files of web'
  assert_status 1
  [[ -e owners/shop/services/web ]]
}

@test "the images of a removed service are collected, also on a shared host" {
  local tag=0123456789abcdef0123456789abcdef
  on_docker 'image ls *' "echo web $tag '<none>' sha256:1; exit"
  echo sha256:1 >state/web.images
  write_file "$GENERATED/images/gc.sh" 'set -euo pipefail' 'source "$GENERATED/runtime/import.sh"' 'import images/gc' \
    'read_images() { :; }' 'gc_main "$@"'
  run_script_as 0 images/gc.sh --dry-run
  assert_output "web:$tag: keep (needed for a rollback)"
  run_script core/retire.sh --remove web
  run_script_as 0 images/gc.sh --dry-run
  assert_output "web:$tag: remove"
}

@test "a retirement leaves exactly the data" {
  write_file agent/secrets/token
  write_file owners/shop/services/agent:
  run_script core/retire.sh
  assert_status 0
  assert_files "$(print_all shop-qa web-qa && print_paths shop web "${data_files[@]}")"
}

@test "a take-over renames each file of the deployment" {
  echo 'set_project store store::ID' >"$GENERATED/project.conf"
  ln -sf "$state/releases/shop/0123" releases/shop/former/web
  run_bash host/takeover 'load_project; set_host ops1; take_over_host web'
  assert_status 0
  assert_files "$(print_all shop-qa web-qa && print_all store web)"
  assert_equal "$state/releases/store/0123" "$(readlink releases/store/former/web)"
  assert_file layout 1
}

check_version() { # CONTENT STATUS
  echo "$1" >layout
  run_script core/retire.sh --dry-run
  assert_status "$2"
}

@test "a host with a later layout is refused" {
  each_row check_version <<'END'
       | 0
    1  | 0
    2  | 2
    1x | 2
END
  echo 2 >layout
  run_bash deploy/main 'deploy_main shop shop::ID ops1 token identify'
  assert_status 2
  assert_output "the files on this host have the layout '2'" 'nothing was changed. Upgrade herdc'
}

@test "the first claim records the version" {
  cd / && new_host
  run_bash host/ownership 'load_project; set_host ops1; claim web'
  assert_file "$state/layout" 1
}

@test "a copy of the records replaces only their paths" {
  HERD_OWNERS=/copy run_bash common/project 'load_project; echo "${path_of[record]}" "${path_of[tree]}"'
  assert_equal "/copy/shop/record $state/tree/shop" "$output"
}
