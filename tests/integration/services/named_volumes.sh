#!/usr/bin/env bash
# Tests named Docker volumes of services on a real engine.
# It checks their owner, options, guards and adoption.
set -euo pipefail
here=$(dirname "${BASH_SOURCE[0]}")
exec "$here/ownership.sh" "$(realpath "$here/ownership/named_volumes.sh")"
