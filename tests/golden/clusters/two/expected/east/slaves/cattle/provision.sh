#!/usr/bin/env bash
# Made by herdc: an edit here stops the next build. Change the source instead.
#
# Makes each of the machines cattle a Mesos agent of cluster east. See --help.
# shellcheck disable=SC2034 # set here, read by what is the same in every script
# shellcheck disable=SC2016 # a `$` in quoted text is meant as it stands
set -euo pipefail

cluster=east
pool=cattle
program=mesos-slave # the service, and its directory in /etc

# Machines of the masters. The way to them says which address of this machine is the agent's.
masters=(
  10.1.0.1
  10.1.0.2
  10.1.0.3
)

# Files beside this script that are flags of all agents here.
flags=(
  attributes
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
places=20
at_host() {
  case $1 in
    east-cow001) place=0 address='' own=() ;;
    east-cow002) place=1 address='' own=() ;;
    east-cow003) place=2 address='' own=() ;;
    east-cow004) place=3 address='' own=() ;;
    east-cow005) place=4 address='' own=() ;;
    east-cow006) place=5 address='' own=() ;;
    east-cow007) place=6 address='' own=() ;;
    east-cow008) place=7 address='' own=() ;;
    east-cow009) place=8 address='' own=() ;;
    east-cow010) place=9 address='' own=() ;;
    east-cow011) place=10 address='' own=() ;;
    east-cow012) place=11 address='' own=() ;;
    east-cow013) place=12 address='' own=() ;;
    east-cow014) place=13 address='' own=() ;;
    east-cow015) place=14 address='' own=() ;;
    east-cow016) place=15 address='' own=() ;;
    east-cow017) place=16 address='' own=() ;;
    east-cow018) place=17 address='' own=() ;;
    east-cow019) place=18 address='' own=() ;;
    east-cow020) place=19 address='' own=() ;;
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
