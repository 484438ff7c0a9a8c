#!/usr/bin/env bash
# Made by herdc: an edit here stops the next build. Change the source instead.
#
# Makes each of the machines cattle a Mesos agent of cluster farm. See --help.
# shellcheck disable=SC2034 # set here, read by what is the same in every script
# shellcheck disable=SC2016 # a `$` in quoted text is meant as it stands
set -euo pipefail

cluster=farm
pool=cattle
program=mesos-slave # the service, and its directory in /etc

# Machines of the masters. The way to them says which address of this machine is the agent's.
masters=(
  10.66.0.1
  10.66.0.2
  10.66.0.3
)

# Files beside this script that are flags of all agents here.
flags=(
  '?cgroups_enable_cfs'
  containerizers
  credential
  default_container_shm_size
  docker_config
  docker_remove_delay
  docker_socket
  docker_stop_timeout
  executor_registration_timeout
  executor_shutdown_grace_period
  fetcher_cache_size
  gc_delay
  gc_disk_headroom
  host_path_volume_force_creation
  image_providers
  isolation
  '?no-logger'
  logging_level
  max_completed_executors_per_framework
  modules
  nvidia_gpu_devices
  port
  reconfiguration_policy
  recover
  resources
  '?no-switch_user'
  volume_gid_range
  work_dir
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
package_name=mesos
package_version=1.11.0-2.0.1
package_source='https://repos.example.com/debian bookworm main extra'
package_key=etc/apt/keyrings/herd-mesos-slave.asc

# Place in the pool, address if one was given, and this host's own flags: name, text, name, text…
places=3
at_host() {
  case $1 in
    cow1) place=0 address='' own=(advertise_ip 10.66.0.11 attributes 'half:0.5;level:10;rack:r1;span:[1-5,7-9];ssd:true;zone:eu-west:1a' domain '{"fault_domain":{"region":{"name":"eu"},"zone":{"name":"z1"}}}' executor_environment_variables '{"GREETING":"it'\''s \"so\" \\ é","HOST":"cow1","PATH":"/usr/bin:/bin"}' hostname cow1.example.com '?strict' '') ;;
    cow2) place=1 address='' own=(advertise_ip 10.66.0.12 attributes 'half:0.5;level:10;rack:r2;span:[1-5,7-9];ssd:true;zone:eu-west:1a' domain '{"fault_domain":{"region":{"name":"eu"},"zone":{"name":"z2"}}}' executor_environment_variables '{"GREETING":"it'\''s \"so\" \\ é","HOST":"cow2","PATH":"/usr/bin:/bin"}' hostname cow2.example.com '?no-strict' '') ;;
    cow3) place=2 address='' own=(advertise_ip 10.66.0.13 attributes 'half:0.5;level:10;rack:r3;span:[1-5,7-9];ssd:true;zone:eu-west:1a' domain '{"fault_domain":{"region":{"name":"eu"},"zone":{"name":"z3"}}}' executor_environment_variables '{"GREETING":"it'\''s \"so\" \\ é","HOST":"cow3","PATH":"/usr/bin:/bin"}' frameworks_home /opt/frameworks hostname cow3.example.com '?strict' '') ;;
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
