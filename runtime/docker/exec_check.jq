# Turns the output of `docker container inspect` into the body of a request that creates the same container with the
# health check $command, in the exec form. Source: Docker Engine API 1.41, "Create a container".
.[0]
| .Id[0:12] as $default_hostname
| .Config + {HostConfig, NetworkingConfig: {EndpointsConfig: .NetworkSettings.Networks}}
# jq 1.6 rounds numbers from 2^53, which would overflow. Such a ulimit means "unlimited", as -1 does.
| (.HostConfig.Ulimits[]? | .Soft, .Hard) |= (if . >= 9007199254740992 then -1 else . end)
| .Healthcheck.Test = $command
| if .Hostname == $default_hostname then .Hostname = "" else . end
