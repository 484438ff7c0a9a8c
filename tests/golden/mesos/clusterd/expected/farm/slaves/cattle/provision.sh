#!/usr/bin/env bash
# Made by herdc: an edit here stops the next build. Change the source instead.
#
# Makes each of the machines cattle a Mesos agent of cluster farm. See --help.
# shellcheck disable=SC2034 # set here, read by what is the same in every script
# shellcheck disable=SC2016 # a `$` in quoted text is meant as it stands
set -euo pipefail

cluster=farm
pool=cattle
program=mesos-agent # the service, and its directory in /etc

# Machines of the masters. The way to them says which address of this machine is the agent's.
masters=(
  10.0.0.1
)

# Files beside this script that are flags of all agents here.
flags=(
  cleanup_log_files
  resources
  work_dir
  xfs_quota_headroom
)

# Flags that a running agent does not take over: its tasks have to be gone.
draining=(
  advertise_ip
  advertise_port
  attributes
  cgroups_hierarchy
  cgroups_root
  containerizers
  default_role
  domain
  hostname
  hostname_lookup
  isolation
  launcher
  port
  recover
  resources
  runtime_dir
  work_dir
)

# The package of Mesos; without a name, it has to be installed already.
package_name=''
package_version=''
package_source=''
package_key=''

# Place in the pool, address if one was given, and this host's own flags: name, text, name, text…
places=2
at_host() {
  case $1 in
    cow1) place=0 address=10.0.1.1 own=() ;;
    cow2) place=1 address=10.0.1.2 own=() ;;
    *) return 1 ;;
  esac
}

<<< embedded: compiler/backend/mesos/scripts/talk.sh >>>

<<< embedded: compiler/backend/mesos/scripts/host.sh >>>

<<< embedded: compiler/backend/mesos/scripts/differences.sh >>>

<<< embedded: compiler/backend/mesos/scripts/init.sh >>>

<<< embedded: compiler/backend/mesos/scripts/package.sh >>>

<<< embedded: compiler/backend/mesos/scripts/defaults.sh >>>

<<< embedded: compiler/backend/mesos/scripts/versions.sh >>>

<<< embedded: compiler/backend/mesos/scripts/provision.sh >>>

provision_main "$@"
