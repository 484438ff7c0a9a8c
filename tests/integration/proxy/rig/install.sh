#!/usr/bin/env bash
# Installs the scripts of the HAProxy image where its Dockerfile puts them. Run it only on a virtual host.
#
#   install.sh GENERATED-DIRECTORY
set -euo pipefail

image=$1/images/haproxy/std
for script in "$image"/*.sh; do install -m 0755 "$script" "/usr/local/bin/haproxy-$(basename "$script" .sh)"; done
for program in "$image"/*.{jq,awk}; do install -m 0644 "$program" "/usr/local/lib/haproxy-${program##*/}"; done
