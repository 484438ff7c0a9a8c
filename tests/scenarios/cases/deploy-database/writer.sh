#!/bin/bash
# Inserts numbered rows through the database that the PG* variables name, and prints "TIME NUMBER" for each acknowledged
# one.
for ((number = 1; ; ++number)); do
  if timeout 5 psql --no-psqlrc --quiet --command "INSERT INTO load VALUES ($number)" 2>/dev/null; then
    echo "$EPOCHREALTIME $number"
  fi
  sleep 0.05
done
