#!/bin/sh
# Serves a page with $MARKER, a file of 50 MB, and on port 7000 a line per second. A client of that port sends nothing.
mkdir -p /www
echo "$MARKER" >/www/index.html
dd if=/dev/urandom of=/www/large bs=1M count=50 2>/dev/null
nc -ll -p 7000 -e sh -c "while echo $MARKER; do sleep 1; done" &
exec httpd -f -p 8080 -h /www
