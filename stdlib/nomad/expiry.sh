#!/bin/bash
# The check `certificate`: fails during the last 60 days of the certificate in CERTIFICATE_FILE. Nothing renews it
# automatically, and keys.sh issues those of the clients and the proxies at the same time.
set -euo pipefail

readonly warning_days=60

if ! openssl x509 -noout -checkend "$((warning_days * 86400))" -in "$CERTIFICATE_FILE" >/dev/null; then
  end=$(openssl x509 -noout -enddate -in "$CERTIFICATE_FILE")
  echo "warning: the certificates of Nomad expire on ${end#*=}; renew them with nomad/keys.sh --renew, and deploy"
  exit 1
fi
