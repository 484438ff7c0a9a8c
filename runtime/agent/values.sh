# shellcheck shell=bash
# The values that every slaves/POOL/provision.sh sets. Its comments describe them.

pool=''
program='' # the name of the agent's service
masters=()
private_entries=()
app_files=()
package_name='' package_version='' package_url='' package_sha256=''

tree='' # slaves/POOL in the generated directory

locate_pool() { tree=$generated_directory/slaves/$pool; }

# set_program NAME: for an engine whose service always has the same name.
set_program() { program=$1; }
