# shellcheck shell=bash
# Keeping the configuration files and secrets of a run unchanged while a deployment updates its job.
import common/flush common/messages common/paths service/container/settings

# Leaves the installed copies to the running container, and puts duplicates in their place. A mount follows its source
# when that is renamed.
detach_run_inputs() {
  local kind copies detached
  for kind in config secrets; do
    copies=${path_of[$kind]/<service>/$service}
    detached=${path_of[run_$kind]/<service>/$service}
    [[ -d $copies && ! -e $detached ]] || continue # an earlier deployment may have overtaken the same run
    { rm -rf -- "$copies.aside" && cp -a -- "$copies" "$copies.aside"; } || die "$failed" "cannot copy $copies"
    flush_trees "$copies.aside"
    { mv -T -- "$copies" "$detached" && mv -T -- "$copies.aside" "$copies"; } || die "$failed" "cannot replace $copies"
  done
}

# Deletes the copies that detach_run_inputs has left to a run, which must have ended.
remove_run_inputs() {
  rm -rf -- "${path_of[run_config]/<service>/${service:?}}" "${path_of[run_secrets]/<service>/$service}"
}
