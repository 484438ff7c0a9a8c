# shellcheck shell=bash
# The values that ENGINE/launch.sh sets. Its comments describe the columns of the tables.

own_marker=''      # the name by which the generated definitions refer to their cluster
deployment_name='' # the name of the generated directory
own_identity=''    # CLUSTER/ENVIRONMENT/PROJECT_ID

schedulers=() # "NAME WORD..."
workloads=()  # "NAME SCHEDULER app|job WORD...", in launch order

declare -gA dependencies=()     # the names that each app or job depends on
declare -gA default_waits=()    # the default of --wait, for the apps that need longer to start
declare -gA missing_digests=()  # the image of each app or job whose definition lacks the digest of its build
declare -gA secret_files=()     # the paths of the secrets that are not read from HERD_SECRETS
declare -gA secret_templates=() # the strings that contain secrets

declare -gA data_mounts=()     # "VOLUME local|transient|- SOURCE" for each writable mount of an app, by APP:PATH
declare -gA agent_addresses=() # ADDRESS:PORT by host name, for an engine that asks its agents directly
left_locations=()              # SCHEDULER:STORAGE for the data that a `previous` block leaves behind
