# shellcheck shell=bash
# shellcheck disable=SC2034,SC2154 # variables are shared with deploy-compose.sh and its other parts
# herdc, with an HTTP health check, and with a proxy on each host in the jobs with a new image. Each change is a commit.
# The services have `ready = 0s`, because neither of the other tools watches a container once it is healthy.

port_of[herdc]=80

print_herdc_source() {
  local name port='{ listen = 8080, publish = false }'
  if ((host_count > 1)); then
    port=8080 # for the proxies of the other hosts, as in the starter
  fi
  echo 'cluster e2e { domain = "test.example.com"'
  if [[ -n $has_registry ]]; then
    echo "  registry = \"$registry_address/herdc\""
    echo "  login \"$registry_address\" { username = \"ci\", password = token } }"
    echo "secret token { command = [\"echo\", \"$registry_password\"]"
  fi
  cat <<END
}
machines ops {
  hosts = "ops[100..${machines[host_count - 1]#ops} step 10]", address = "$network.\(host.number)"
  ssh { user = "admin" }
}
image web {
  dockerfile = "herdc/Dockerfile", replication = "stateless", hermetic = true
  allow HERD6050 because "the benchmark copies the host's BusyBox"
}
END
  for name in "${services[@]}"; do
    echo "service $name { image = web, on = ops, memory = 32MiB, cpus = 0.5, init = true, env { SETTING = $setting }"
    echo "  ports { http = $port }, health { path = \"/\" }, ready = 0s, upgrade { batch_size = $batch_size } }"
  done
  if [[ -n $is_routed ]]; then
    echo 'proxy edge { on = ops, route "example.com" { to = web1.ports.http, check = "/" } }'
  fi
}

write_herdc_project() {
  write_context herdc "$source/herdc"
  print_herdc_source >"$source/cluster.herd"
  commit "Deploy version $version"
}

# The workstation has the proxy's image, and cannot build it. herdc forgets the image when the project has no proxy, and
# when the registry changes, which is part of its name.
keep_proxy_image() {
  sed "${has_registry:+s|e2e.invalid/|$registry_address/herdc/|}" "$images/built.json" >"$tree/images/built.json"
}

# run_herdc ACTION
run_herdc() {
  case $1 in
    status) on workstation herdc status ;;
    unchanged) on workstation herdc deploy --yes | tee --append /dev/stderr | grep '^No changes' ;;
    *) on workstation herdc deploy --yes --prune | tee --append /dev/stderr | grep '^Deployed' ;;
  esac
}
