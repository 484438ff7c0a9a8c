#!/bin/sh
# Serves $VERSION as the page. The version `broken` keeps running, but has no page.
mkdir -p /www
if [ "$VERSION" = broken ]; then
  echo "broken on purpose"
else
  printf %s "$VERSION" >/www/index.html
  echo "serving $VERSION"
fi
exec httpd -f -p 8080 -h /www
