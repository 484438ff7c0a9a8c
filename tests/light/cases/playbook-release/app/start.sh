#!/bin/sh
# Starts the server. On the host FAILS_ON, it fails like Gunicorn, whose own stack trace follows that of the app.
if [ "$FAILS_ON" = "$HOST" ]; then
  echo "ModuleNotFoundError: No module named 'psycopg'"
  seq 40 | sed 's/^/  File "arbiter.py", line /'
  echo 'Worker failed to boot.'
  exit 3
fi
if [ "$VERSION" = crashing ]; then
  nc -ll -p 8080 -e sh /bin/respond.sh &
  sleep 8
  echo 'MemoryError: the cache is full'
  exit 1
fi
exec nc -ll -p 8080 -e sh /bin/respond.sh
