#!/bin/sh
# Answers one HTTP request on the standard input with $NAME. A request for /media/ID stores a file, and succeeds even if
# /media is not a volume. With $BROKEN, every request fails.
read -r _ path _ || exit 0
while read -r header && [ "${#header}" -gt 1 ]; do :; done
status='200 OK'
case $BROKEN$path in
  /media/*) mkdir -p /media && : >"$path" || status='500 Error' ;;
  /) ;;
  *) status='500 Error' ;;
esac
printf 'HTTP/1.1 %s\r\nContent-Length: %s\r\nConnection: close\r\n\r\n%s' "$status" "${#NAME}" "$NAME"
