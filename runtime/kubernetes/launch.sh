# shellcheck shell=bash
# The engine of kubernetes/launch.sh.
import kubernetes/commands kubernetes/health kubernetes/kubectl kubernetes/namespaces kubernetes/objects launcher/engine
import launcher/json launcher/main launcher/options

launch_main() {
  describe_engine kubernetes Kubernetes kubectl
  add_definitions kubernetes/objects.jq

  remove_options force drain undrain
  set_environment_help '
Environment:
  KUBECONFIG    Configuration of kubectl, which must have the declared contexts
  HERD_SECRETS  Directory with one file for each secret
'

  provide_hooks engine_prepare engine_connect engine_ping engine_select engine_fetch engine_read engine_compare \
    engine_health engine_instances engine_destroy engine_apply engine_wait engine_explain engine_abandon \
    engine_was_healthy engine_list engine_has_data engine_remove engine_previous engine_restore engine_run engine_logs \
    engine_exec engine_mounts engine_data_in_other_namespaces
  run_launcher "$@"
}

engine_prepare() { :; }
