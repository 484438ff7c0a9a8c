# shellcheck shell=bash
# The values that provision.sh sets for a Mesos agent, in addition to those of agent/values.sh. Its comments describe
# them.

master_endpoints=()
flags=()
draining=()
deployed_attribute='' apps_require_attribute=''
password_secret='' api_login_secret=''
package_release='' package_source='' package_key=''
host_count=0 host_index=0 host_flags=()
