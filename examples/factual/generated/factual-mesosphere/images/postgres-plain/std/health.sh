#!/bin/bash
# Health check: succeeds if the passwords have been set and the server accepts connections.
[[ -e /run/postgresql/ready ]] && exec pg_isready --quiet --host=/run/postgresql
