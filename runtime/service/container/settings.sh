# shellcheck shell=bash
# The values and the functions that the script of a service or a job provides, with their defaults.

service=''        # the name of the service and of its container
job=''            # once, scheduled or manual; empty for a service
hosts=()          # the hosts that run it
former_hosts=()   # the hosts that were removed from it
ready_port=''     # the port that accepts connections once the service is up; may be empty
settle_seconds=3  # the uptime after which a container without a health check counts as healthy
shares_volumes='' # `yes` if its surge container may write to the same volumes
completes=''      # `yes` if it runs once, so that it may exit with status 0
networks=()       # `default` for the cluster's network, own:NAME, internal:NAME or external:NAME
init_env=()       # the variables that the image reads only when it initializes its data

guarded_volumes=() # the names of the volumes whose writers wait for this job; see job/guard.sh

# "VARIABLE LOCATION" for each such variable of data outside the volumes. The variable LOCATION locates that data.
external_init_env=()

# For the official image of a database; see compiler/model/database_facts.h in herdc's repository.
data_versions=()   # "VARIABLE PATTERN SUBJECT" for each variable that identifies the format or the place of its data
password_change='' # the command in the container that changes a password

# "CONTAINER SERVICE" for the unmanaged container that this service replaces, and then for the others of its Compose
# project. CONTAINER is a name or PROJECT/SERVICE.
adopts=()

# What herd.lock records about the image. Each may be empty.
recorded_id=''
recorded_digest=''
recorded_ids='' # the IDs for all architectures, if the hosts have several
# The names of the images, also that of the gate, that are built from the checkout and have no recorded build.
missing_builds=()

# The configuration files.
config_files=()     # files and directories/ below the generated directory; {host} stands for the host's name
config_directory='' # their directory in the container; empty for the root directory
config_mounts=('')  # the paths below config_directory that are mounted; by default the directory itself
config_validate=()  # the command that validates the files in a temporary container
config_verify=()    # the command that verifies a reload in the running container
config_reload=''    # the signal that reloads the files

# The secrets that are mounted as /run/secrets/NAME, and the source of each: a file on this host, or the empty string if
# a deployment delivers it.
secret_names=()
secret_files=()
startup_secrets=() # the names of those that `config_reload` does not reload

declare -gA secret_setting=() # ${secret_setting[NAME.FIELD]} for the fields `mount_as`, `owner` and `mode`

# secret_file NAME FIELD=VALUE...: sets those for a mounted secret.
secret_file() {
  local setting
  for setting in "${@:2}"; do
    secret_setting[$1.${setting%%=*}]=${setting#*=}
  done
}

# The strings that contain secrets; see common/templates.sh.
assembled_env=()   # names of variables
assembled_args=()  # indices of arguments
assembled_files=() # names of configuration files

# The rolling-update gate; see gate.sh.
gate=() # the command and its first arguments; empty if there is no gate
gate_image=''
gate_id=''
gate_digest=''
leader_check=() # the command that succeeds in the container of the leader; may be empty

# `definition` sets these for the host that `at_host` has selected.
run_command=()      # `docker run`, flags of the form --NAME=VALUE, the image, and its arguments
health_command=''   # a health check without a shell, as a JSON array; see docker/exec_check.sh
host_names=()       # NAME:ADDRESS for each entry of the container's /etc/hosts; see names.sh
linked_services=()  # the services whose names the container resolves, with or without such an entry
host_name_groups=() # the groups in hosts.conf whose hosts are added to those
secret_env=()       # VARIABLE=SECRET for each variable that holds a secret, and =SECRET for one in a template
secret_env_files=() # their sources, as in `secret_files`

host_network_ports=() # FIRST[-LAST]/PROTOCOL for each port that it opens directly on the host
definition() { :; }

# Calls `directory` or `named_volume` for each volume; see volumes.sh.
directories() { :; }

# A script that has ports with `allow_from` defines `restrictions`, which calls `restrict` for each; see network.sh.
has_restrictions() { declare -F restrictions >/dev/null; }

drift_check=() # its timeout in seconds, and then its command

# Calls `run_check` for each entry of `checks`; see outcomes.sh.
declared_checks() { :; }

has_gate() { ((${#gate[@]} > 0)); }

# set_gate IMAGE ID DIGEST [WORD...]: sets the gate of a service whose script no longer exists.
set_gate() {
  gate_image=$1
  gate_id=$2
  gate_digest=$3
  gate=("${@:4}")
}
