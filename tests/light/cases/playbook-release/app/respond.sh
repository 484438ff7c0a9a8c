#!/bin/sh
# Answers one request with $VERSION. /slow takes a second, so that some request is always in flight.
read -r _ path _
while read -r header && [ "${#header}" -gt 1 ]; do :; done
if [ "$path" = /slow ]; then
  sleep 1
fi
printf 'HTTP/1.1 200 OK\r\nConnection: close\r\nContent-Length: %s\r\n\r\n%s' "${#VERSION}" "$VERSION"
