#!/usr/bin/env bash
# Made by herdc: an edit here stops the next build. Change the source instead.
#
# Makes each of the machines cattle a Mesos agent of cluster edge-test. See --help.
# shellcheck disable=SC2034 # set here, read by what is the same in every script
# shellcheck disable=SC2016 # a `$` in quoted text is meant as it stands
set -euo pipefail

cluster=edge-test
pool=cattle
program=mesos-slave # the service, and its directory in /etc

# Machines of the masters. The way to them says which address of this machine is the agent's.
masters=(
  127.0.1.1
  127.0.1.2
  127.0.1.3
)

# Files beside this script that are flags of all agents here.
flags=(
  work_dir
  containerizers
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
places=4
at_host() {
  case $1 in
    cow1) place=0 address=127.0.3.1 own=() ;;
    cow2) place=1 address=127.0.3.2 own=() ;;
    cow3) place=2 address=127.0.3.3 own=() ;;
    cow4) place=3 address=127.0.3.4 own=() ;;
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
