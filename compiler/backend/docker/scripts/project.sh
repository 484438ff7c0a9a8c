# shellcheck shell=bash
# The name and the identity of the deployment, and the logins.
# shellcheck source=/dev/null # generated for each project
. "$(dirname -- "${BASH_SOURCE[0]}")/project.conf"
