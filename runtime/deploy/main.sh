# shellcheck shell=bash
# The command line of machines/deploy.sh. docs/reference/host-reports.md describes the operations.
import common/flush common/messages host/adoptions
import deploy/alerts deploy/builds deploy/encryption deploy/forks deploy/history deploy/identify deploy/lock
import deploy/migrations deploy/moves deploy/probe deploy/reboot deploy/reinstall deploy/releases deploy/requests
import deploy/revision deploy/scripts deploy/session deploy/traffic deploy/transfer deploy/usage deploy/verification
import host/connections proxy/drain proxy/drain_files proxy/health proxy/maintenance proxy/moving_routes proxy/outcomes

# "PRECONDITION FUNCTION" for each operation. The preconditions are:
#
#   none        The function checks its own.
#   claiming    The same, and the first argument may be --take-over.
#   admitted    The host does not belong to another deployment.
#   locked      The caller holds the lock. The function checks that it is admitted.
#   exclusive   Both `locked` and `admitted`. The host's files are flushed afterwards.
#   shared      Both, but several such operations may run at once.
#   release     Both too, and the first argument is the ID of a release. The function receives its directory.
#   concurrent  The same, but several such operations may run at once.
declare -gA operations=(
  ['identify']='claiming identify'
  ['record']='claiming print_record'
  ['revision']='claiming read_revision'
  ['probe']='claiming probe'
  ['lock']='claiming take_lock'
  ['renew_lock']='none renew_lock'
  ['unlock']='none unlock'
  ['take_over']='locked take_over'
  ['deliver']='locked deliver'
  ['store_revision']='locked store_revision'
  ['store_record']='locked store_record'

  ['builds']='none print_signed_builds'
  ['find_images']='none find_images'
  ['save_image']='none save_image'
  ['begin_build']='none begin_build'
  ['end_build']='none end_build'
  ['find_filled']='none print_filled_storage'
  ['find_unstarted']='none print_unstarted'
  ['volumes']='none print_recorded_volumes'
  ['find_secrets']='none find_secrets'
  ['digest_secrets']='none digest_secrets'
  ['order']='none print_start_order'

  ['run']='release run_script'
  ['run_deployed']='release run_deployed'
  ['update']='concurrent update_service'
  ['revert']='release revert_service'
  ['stop']='release stop_service'
  ['withdraw']='exclusive withdraw_service'
  ['remove']='release remove_service'
  ['pull']='release pull_for_services'
  ['load']='release load_sent_image'
  ['collect_images']='release collect_images'
  ['launch']='release launch'
  ['end_adoptions']='exclusive end_adoptions'
  ['prune_adopted']='exclusive prune_adopted'
  ['run_job']='admitted run_deployed_job'
  ['run_script']='admitted run_sent_script'
  ['member']='admitted report_member'
  ['measure']='admitted report_usage'
  ['connect']='admitted report_connections'
  ['count_layers']='admitted count_layers'

  ['tunnel']='admitted report_tunnel'
  ['set_peers']='exclusive set_peers'
  ['await_handshakes']='admitted await_handshakes'
  ['route_peers']='exclusive route_peers'
  ['drop_cleartext']='exclusive drop_cleartext'
  ['accept_cleartext']='exclusive accept_cleartext'
  ['unroute_peers']='exclusive unroute_peers'
  ['delete_tunnel']='exclusive delete_tunnel'

  ['routes']='admitted report_routes'
  ['certificates']='admitted check_certificates'
  ['hand_over']='admitted hand_over'
  ['drain']='admitted drain_for_caller'
  ['resume']='admitted end_draining'
  ['give_login']='admitted give_login'
  ['restore_routes']='admitted restore_routes'

  ['note_failures']='admitted note_failures'
  ['verify_services']='admitted verify_services'
  ['verify_routes']='admitted verify_routes'

  ['hold']='exclusive hold_routes'
  ['end_holds']='exclusive end_holds'
  ['await_reload']='admitted await_reload'

  ['offer_volume']='exclusive offer_volume'
  ['expect_volume']='exclusive expect_volume'
  ['send_volume']='shared send_volume'
  ['receive_volume']='shared receive_volume'
  ['freeze_volumes']='exclusive freeze_volumes'
  ['set_aside']='exclusive set_aside'
  ['require_restored']='exclusive require_restored'
  ['seal_volumes']='exclusive seal_volumes'
  ['leave_volumes']='exclusive leave_volumes'
  ['thaw_volumes']='exclusive thaw_volumes'
  ['open_volumes']='exclusive open_volumes'
  ['follow_move']='exclusive follow_move'
  ['forget_lost_host']='exclusive forget_lost_host'
  ['delete_copy']='exclusive delete_copy'
  ['forget_runs']='exclusive forget_runs'

  ['mark']='exclusive mark_host'
  ['exclude']='exclusive exclude_hosts'
  ['reboot']='exclusive reboot_host'
  ['rebooted']='admitted confirm_reboot'
  ['check_reinstall']='admitted check_reinstall'
  ['read_os']='admitted read_os'
  ['fetch_os']='exclusive fetch_os'
  ['reinstall']='exclusive reinstall_host'

  ['notify']='admitted run_notifier'
  ['test_alerts']='admitted test_alerts'

  ['log_command']='admitted log_command'
  ['read_log']='admitted read_log'
)

deploy_usage() {
  cat <<END
Usage: bash DIRECTORY/tree/machines/$script_name DEPLOYMENT IDENTITY HOST TOKEN OPERATION [ARG...]
       bash DIRECTORY/tree/machines/$script_name --serve

Run one step of a deployment on this host, and report the result as JSON lines. \`herdc deploy\` and the playbook copy
this script and the runtime to a private directory and run it as root. See "Host reports" in herdc's reference.
With --serve, run each step that a session of herdc requests, and load the runtime only once.

Exit status: that of the script that ran, 4 another deployment holds the lock, 5 the host belongs to another deployment.
END
}

deploy_main() {
  case ${1-} in
    --help | -h) deploy_usage ;;
    --serve) serve_requests run_step ;;
    *) run_step "$@" ;;
  esac
}

# run_step DEPLOYMENT IDENTITY HOST TOKEN OPERATION [ARG...]
run_step() {
  [[ -n ${5-} && $1 =~ ^[^./][^/]*$ && $2 == *:*:* && -n $4 ]] ||
    die "$could_not_run" "expected a deployment, its identity, a host, a token and an operation; see --help"
  [[ -n ${operations[$5]-} ]] || die "$could_not_run" "unknown operation $5"

  begin_session "$1" "$2" "$3" "$4"
  locate_releases
  locate_drain_files
  run_operation "${operations[$5]% *}" "${operations[$5]#* }" "${@:6}"
}

# run_operation PRECONDITION FUNCTION [ARG...]
run_operation() {
  local precondition=$1 handler=$2
  shift 2
  case $precondition in
    locked | exclusive | release) require_lock ;;&
    shared | concurrent) require_lock --shared ;;&
    admitted | exclusive | shared | release | concurrent) admit ;;&
    release | concurrent)
      set_own_release "$releases/$1"
      set -- "$releases/$1" "${@:2}"
      ;;
    claiming)
      if [[ ${1-} == --take-over ]]; then
        allow_take_over
        shift
      fi
      ;;
  esac
  "$handler" "$@"
  if [[ $precondition == exclusive ]]; then
    flush_host_files
  fi
}
