#!/bin/bash
# Runs the Nomad CLI with the credentials of this server, as in `docker exec nomad nomad job status`.
set -euo pipefail
NOMAD_TOKEN=${NOMAD_TOKEN-$(<"$TOKEN_FILE")}
export NOMAD_TOKEN NOMAD_ADDR=https://127.0.0.1:$PORT_HTTP NOMAD_TLS_SERVER_NAME=server.global.nomad
export NOMAD_CACERT=$CA_FILE NOMAD_CLIENT_CERT=$CERTIFICATE_FILE NOMAD_CLIENT_KEY=$CERTIFICATE_FILE
exec /usr/bin/nomad "$@"
