#!/usr/bin/env bash
# Checks the preseed file with debconf, and the autoinstall file with cloud-init.
set -euo pipefail
# shellcheck source=tests/integration/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"

require_herdc
require debconf-set-selections debconf-communicate apt-get dpkg-deb
work_directory
cd "$root"
build_projects "$WORK" tests/golden/pxe/installation
cd "$WORK"
files=$WORK/tests/golden/pxe/installation/rack/pxe/install

# A private database keeps the answers away from this machine.
printf 'Config: own\nTemplates: templates\n' >debconf.conf
for name in own templates; do printf '\nName: %s\nDriver: File\nFilename: %s\n' "$name" "$WORK/$name.dat"; done >>debconf.conf
export DEBCONF_SYSTEMRC=$WORK/debconf.conf HOME=$WORK
warnings=$(debconf-set-selections --checkonly "$files/ops/preseed.cfg" 2>&1) || fail "$warnings"
[[ -z $warnings ]] || fail "$warnings"
debconf-set-selections "$files/ops/preseed.cfg"
answer() { debconf-communicate <<<"get $1" | cut -d ' ' -f 2-; }
[[ $(answer time/zone) == Europe/Berlin ]] || fail "a raw line does not override the generated answer"
# shellcheck disable=SC2016 # the value is literal
[[ $(answer preseed/late_command) == 'echo "$HOME # x" >/target/etc/motd' ]] || fail "a raw line was changed"
answer preseed/early_command | sh -n

# Installing cloud-init would let it configure this machine at the next boot.
apt-get --quiet=2 download cloud-init python3-{requests,urllib3,idna,charset-normalizer,certifi,six,configobj,jsonpatch,json-pointer} \
  2>download.log || skip "cannot download cloud-init: $(<download.log)"
for package in *.deb; do dpkg-deb --extract "$package" cloud-init; done
PYTHONPATH=cloud-init/usr/lib/python3/dist-packages /usr/bin/python3 -B -W ignore - "$files/cattle/autoinstall.yaml" <<'END'
import sys

import yaml
from cloudinit.config import schema

schema.validate_cloudconfig_file(sys.argv[1], schema.get_schema())
config = yaml.safe_load(open(sys.argv[1]))["autoinstall"]
schema.validate_cloudconfig_schema(config["user-data"], schema.get_schema(), strict=True)
assert config["keyboard"] == {"layout": "no"}, config
assert config["late-commands"] == ["echo 'a: b' # {{ c }}", "sh /run/herd-install/install.sh finish"], config
END
log passed
