#!/usr/bin/env bash
# Tests on a real engine that the scripts protect data that the source does not declare, and report crash loops.
set -euo pipefail
here=$(dirname "${BASH_SOURCE[0]}")
exec "$here/ownership.sh" "$(realpath "$here/ownership/data_safety.sh")"
