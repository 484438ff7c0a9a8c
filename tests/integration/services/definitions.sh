#!/usr/bin/env bash
# Tests on a real engine that the scripts notice each change of a definition, and never take an argument for a flag of
# Docker.
set -euo pipefail
here=$(dirname "${BASH_SOURCE[0]}")
exec "$here/ownership.sh" "$(realpath "$here/ownership/definitions.sh")"
