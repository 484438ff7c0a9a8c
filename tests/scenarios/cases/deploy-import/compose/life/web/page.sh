#!/bin/sh
printf 'Content-Type: text/plain\r\n\r\n'
cat /state/init
for server in life-one-1 writer:8000 named; do # the first is the name of Compose's container
  busybox wget -q -O - "http://$server/answer"
done
echo "$SALT"
