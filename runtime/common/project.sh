# shellcheck shell=bash
# The name and the identity of the deployment.
import common/messages common/paths

cluster=''    # the name of the cluster
deployment='' # the name of the generated directory: CLUSTER or CLUSTER-ENVIRONMENT
identity=''   # CLUSTER:ENVIRONMENT:PROJECT_ID

# source_generated PATH: sources a file of the generated directory.
source_generated() {
  local file=$generated_directory/$1
  [[ -r $file ]] || die "$could_not_run" "cannot read $file; copy the whole generated directory"
  # shellcheck source=/dev/null # generated for each project
  source "$file"
}

# Sets the variables above and the logins from project.conf.
load_project() { source_generated project.conf; }

# set_project DEPLOYMENT IDENTITY: also selects its files, and exits if the host has a newer layout.
set_project() {
  require_known_layout
  use_deployment "$1"
  deployment=$1
  identity=$2
  cluster=${identity%%:*}
}

# describe_identity IDENTITY: prints an identity for a message.
describe_identity() {
  local name environment project_id
  IFS=: read -r name environment project_id <<<"$1"
  printf 'cluster %s (%sproject ID %s)' "$name" "${environment:+environment $environment, }" "${project_id:-none}"
}
