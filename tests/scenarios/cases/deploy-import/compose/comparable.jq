# The parts of `docker inspect` that must be equal for a container of Compose and its imported service.
.[0] | {
  process: [.Path, .Args],
  config: (.Config | {User, WorkingDir, Hostname, Tty, StopSignal, StopTimeout, Env: (.Env | sort)}),
  labels: (.Config.Labels | with_entries(select(.key | test("^(com.docker.compose|org.herdc)") | not))),
  check: (.Config.Healthcheck | .Test |= if .[0] == "CMD-SHELL" then ["CMD", "/bin/sh", "-c", .[1]] else . end),
  host: (.HostConfig | {RestartPolicy, Init, ReadonlyRootfs, Memory, MemoryReservation,
    NanoCpus, CpuShares, PidsLimit, ShmSize,
    Ulimits, CapDrop, CapAdd: (.CapAdd | map(ltrimstr("CAP_"))), GroupAdd, Dns, DnsSearch, Sysctls, Devices,
    Tmpfs: (.Tmpfs | map_values(sub(",uid=.*"; ""))), LogConfig, PortBindings}),
  mounts: (.Mounts | map(select(.Destination != "/etc/hosts") | {Type, Source, Destination, RW}) | sort),
  networks: (.NetworkSettings.Networks | keys)
}
