#!/bin/bash
# Runs Prometheus or an exporter, whose HTTP server then requires the user `prometheus` and the password in
# PASSWORD_FILE.
#
#   prometheus-start PROGRAM [FLAG...]
set -euo pipefail
umask 077

password=$(<"$PASSWORD_FILE")
[[ -n $password && $password != *$'\n'* ]] ||
  { echo "$PASSWORD_FILE must contain a password on one line" >&2 && exit 1; }
entry=$(htpasswd -n -i -B prometheus <<<"$password")
printf 'basic_auth_users: { prometheus: "%s" }\n' "${entry#*:}" >/tmp/web.yml
# The health check sends this header.
printf 'Authorization: Basic %s\n' "$(printf %s "prometheus:$password" | base64 --wrap=0)" >/tmp/login
exec "$@" --web.config.file=/tmp/web.yml
