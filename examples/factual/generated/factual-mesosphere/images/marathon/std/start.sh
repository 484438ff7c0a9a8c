#!/bin/bash
# Entry point of the Marathon image. Marathon itself reads each variable MARATHON_FLAG as --flag, and an empty one as a
# switch (mesosphere/marathon 9ee9f3c, Main.scala, envToArgs). This script translates `true` and `false` to switches.
set -euo pipefail

# With a malformed login, Marathon would log an error and then admit everyone (api/HttpModule.scala).
login=${MARATHON_HTTP_CREDENTIALS-${MESOSPHERE_HTTP_CREDENTIALS-user:password}}
if [[ ! $login =~ ^[^:]+:[^:]+$ ]]; then
  echo 'marathon: the login for the HTTP API must be user:password, with no further colon' >&2
  exit 1
fi

for name in "${!MARATHON_@}"; do
  case $name=${!name} in
    "$name"=true) export "$name=" ;;
    # These have no negation.
    MARATHON_DISABLE_*=false | MARATHON_LEADER_PROXY_SSL_IGNORE_HOSTNAME=false) unset "$name" ;;
    "$name"=false) unset "$name" && export "MARATHON_DISABLE_${name#MARATHON_}=" ;;
  esac
done

# With one CPU, the Mesos driver blocks the only thread of Scala's pool, and the API hangs. Marathon sets these two
# limits itself, but only after the pool has been created (Main.scala, MarathonSchedulerService.scala).
defaults=(-Dscala.concurrent.context.{minThreads=5,maxThreads=64} -Dlogback.configurationFile=/etc/marathon-logback.xml)
export JAVA_TOOL_OPTIONS="${defaults[*]} ${JAVA_TOOL_OPTIONS-}"
exec /marathon/bin/marathon "$@"
