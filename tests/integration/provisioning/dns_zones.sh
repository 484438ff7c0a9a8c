#!/usr/bin/env bash
# BIND must accept every generated dns/ and read hostile values back byte for byte, unless herdc rejects them.
set -euo pipefail
# shellcheck source=tests/harness/sandbox.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../harness/sandbox.sh"

require_herdc
require named-checkconf named-checkzone python3
work_directory

find "$root/tests/golden" "$root/examples" -path '*/dns/named.conf' -printf '%h\n' | while read -r folder; do
  output=$(cd "$folder" && named-checkconf -z named.conf) || fail "$folder: $output"
  ! grep -v ': loaded serial [0-9]*$' <<<"$output" || fail "$folder has warnings"
done
cp "$root/tests/golden/dns/zones/herd.lock" "$WORK/"
python3 "$integration/provisioning/dns_zones.py" "$WORK"
log passed
