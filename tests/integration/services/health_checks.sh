#!/usr/bin/env bash
# Tests the health checks of services on a real engine, with an image that has no /bin/sh.
set -euo pipefail
here=$(dirname "${BASH_SOURCE[0]}")
exec "$here/ownership.sh" "$(realpath "$here/ownership/health_checks.sh")"
