#!/bin/bash
# Leader check: succeeds if this master is the leader. /redirect names the leader, and needs no login. Source: ClusterD
# 1.11.0-0.9.0, src/master/http.cpp.
set -euo pipefail

[[ $(/bin/bash /usr/local/bin/mesos-master-health /master/redirect || true) == *"//$MESOS_HOSTNAME:"* ]]
