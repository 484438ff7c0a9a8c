#!/bin/bash
# Runs Alertmanager like prometheus-start. Its peers, which can set silences, must have the same password.
#
#   alertmanager-start [FLAG...]
#
# HOST_ADDRESS is the address at which the peers reach this one. With HOLD_INTERVAL, the alerts outlast Prometheus.
set -euo pipefail
umask 077

# The key of the peers' certificate authority is a digest of the password, as an ECPrivateKey of RFC 5915 for P-256.
digest=$({ echo 'peers of Alertmanager' && printf %s "$(<"$PASSWORD_FILE")"; } | sha256sum)
printf '30310201010420%sa00a06082a8648ce3d030107' "${digest%% *}" | tr a-f A-F | basenc --base16 --decode |
  openssl ec -inform DER -out /tmp/ca-key.pem 2>/dev/null
herd-certificate /tmp/ca-key.pem /tmp/tls alertmanager "$HOST_ADDRESS"

cat >/tmp/tls/peers.yml <<'END'
tls_server_config:
  cert_file: certificate.pem
  key_file: key.pem
  client_ca_file: ca.pem
  client_auth_type: RequireAndVerifyClientCert
tls_client_config: { cert_file: certificate.pem, key_file: key.pem, ca_file: ca.pem }
END

if [[ -n ${HOLD_INTERVAL-} ]]; then
  alertmanager-notify '' hold "$HOLD_INTERVAL" &
fi
exec prometheus-start prometheus-alertmanager --cluster.tls-config=/tmp/tls/peers.yml \
  --enable-feature=receiver-name-in-metrics "$@"
