#!/bin/sh
# Serves a page on each of the $PORTS. Version v2 is unhealthy until the test creates /ready.
mkdir -p /www
echo "$VERSION" >/www/index.html
[ "$VERSION" = v2 ] || touch /ready
for port in $PORTS; do
  httpd -p "$port" -h /www
done
exec sleep 100000
