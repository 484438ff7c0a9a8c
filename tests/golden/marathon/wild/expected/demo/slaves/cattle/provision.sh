#!/usr/bin/env bash
# Made by herdc: an edit here stops the next build. Change the source instead.
#
# Makes each of the machines cattle a Mesos agent of cluster demo. See --help.
# shellcheck disable=SC2034 # set here, read by what is the same in every script
# shellcheck disable=SC2016 # a `$` in quoted text is meant as it stands
set -euo pipefail

cluster=demo
pool=cattle
program=mesos-slave # the service, and its directory in /etc

# Machines of the masters. The way to them says which address of this machine is the agent's.
masters=(
  10.0.0.1
  10.0.0.2
  10.0.0.3
)

# Files beside this script that are flags of all agents here.
flags=(
  resources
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
places=40
at_host() {
  case $1 in
    cow001) place=0 address='' own=(attributes 'disk:ssd;rack:r2') ;;
    cow002) place=1 address='' own=(attributes 'disk:ssd;rack:r3') ;;
    cow003) place=2 address='' own=(attributes 'disk:ssd;rack:r1') ;;
    cow004) place=3 address='' own=(attributes 'disk:ssd;rack:r2') ;;
    cow005) place=4 address='' own=(attributes 'disk:ssd;rack:r3') ;;
    cow006) place=5 address='' own=(attributes 'disk:ssd;rack:r1') ;;
    cow007) place=6 address='' own=(attributes 'disk:ssd;rack:r2') ;;
    cow008) place=7 address='' own=(attributes 'disk:ssd;rack:r3') ;;
    cow009) place=8 address='' own=(attributes 'disk:ssd;rack:r1') ;;
    cow010) place=9 address='' own=(attributes 'disk:ssd;rack:r2') ;;
    cow011) place=10 address='' own=(attributes 'disk:ssd;rack:r3') ;;
    cow012) place=11 address='' own=(attributes 'disk:ssd;rack:r1') ;;
    cow013) place=12 address='' own=(attributes 'disk:ssd;rack:r2') ;;
    cow014) place=13 address='' own=(attributes 'disk:ssd;rack:r3') ;;
    cow015) place=14 address='' own=(attributes 'disk:ssd;rack:r1') ;;
    cow016) place=15 address='' own=(attributes 'disk:ssd;rack:r2') ;;
    cow017) place=16 address='' own=(attributes 'disk:ssd;rack:r3') ;;
    cow018) place=17 address='' own=(attributes 'disk:ssd;rack:r1') ;;
    cow019) place=18 address='' own=(attributes 'disk:ssd;rack:r2') ;;
    cow020) place=19 address='' own=(attributes 'disk:ssd;rack:r3') ;;
    cow021) place=20 address='' own=(attributes 'disk:ssd;rack:r1') ;;
    cow022) place=21 address='' own=(attributes 'disk:ssd;rack:r2') ;;
    cow023) place=22 address='' own=(attributes 'disk:ssd;rack:r3') ;;
    cow024) place=23 address='' own=(attributes 'disk:ssd;rack:r1') ;;
    cow025) place=24 address='' own=(attributes 'disk:ssd;rack:r2') ;;
    cow026) place=25 address='' own=(attributes 'disk:ssd;rack:r3') ;;
    cow027) place=26 address='' own=(attributes 'disk:ssd;rack:r1') ;;
    cow028) place=27 address='' own=(attributes 'disk:ssd;rack:r2') ;;
    cow029) place=28 address='' own=(attributes 'disk:ssd;rack:r3') ;;
    cow030) place=29 address='' own=(attributes 'disk:ssd;rack:r1') ;;
    cow031) place=30 address='' own=(attributes 'disk:ssd;rack:r2') ;;
    cow032) place=31 address='' own=(attributes 'disk:ssd;rack:r3') ;;
    cow033) place=32 address='' own=(attributes 'disk:ssd;rack:r1') ;;
    cow034) place=33 address='' own=(attributes 'disk:ssd;rack:r2') ;;
    cow035) place=34 address='' own=(attributes 'disk:ssd;rack:r3') ;;
    cow036) place=35 address='' own=(attributes 'disk:ssd;rack:r1') ;;
    cow037) place=36 address='' own=(attributes 'disk:ssd;rack:r2') ;;
    cow038) place=37 address='' own=(attributes 'disk:ssd;rack:r3') ;;
    cow039) place=38 address='' own=(attributes 'disk:ssd;rack:r1') ;;
    cow040) place=39 address='' own=(attributes 'disk:ssd;rack:r2') ;;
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
