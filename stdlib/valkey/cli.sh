#!/bin/sh
# Runs valkey-cli with the password of this container's server.
REDISCLI_AUTH=$(cat "$PASSWORD_FILE") exec /usr/bin/valkey-cli "$@"
