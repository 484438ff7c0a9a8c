#!/bin/bash
# Entry point of the registry image. Writes the configuration and executes the registry.
#
#   ALLOW_DELETE     `yes` lets any client delete images (default: no)
#   COLLECT_GARBAGE  `yes` frees the storage of deleted images at startup, before any push (default: no)
#
# Images are stored in /data. The registry uses TLS if the secrets `registry-certificate` (the full chain) and
# `registry-key` exist, and plain HTTP otherwise. It has no authentication.
set -euo pipefail
export LC_ALL=C

readonly config=/run/registry/config.yml
readonly certificate=/run/secrets/registry-certificate key=/run/secrets/registry-key

die() {
  printf 'registry: %s\n' "$*" >&2
  exit 1
}

parse_boolean() { # NAME VALUE
  case $2 in
    yes) echo true ;;
    no | '') echo false ;;
    *) die "$1 is $(printf %q "$2"); it must be yes or no" ;;
  esac
}

tls() {
  if [[ -r $certificate && -r $key ]]; then
    printf '  tls: { certificate: %s, key: %s, minimumtls: tls1.2 }\n' "$certificate" "$key"
  elif [[ -e $certificate || -e $key ]]; then
    die "TLS requires both secrets, registry-certificate and registry-key"
  fi
}

write_config() {
  cat <<END
version: 0.1
log: { level: info }
storage:
  filesystem: { rootdirectory: /data }
  cache: { blobdescriptor: inmemory }
  delete: { enabled: $deletes }
health:
  storagedriver: { enabled: true, interval: 10s, threshold: 3 }
http:
  addr: :5000
  debug: { addr: 127.0.0.1:5001 }
  headers: { X-Content-Type-Options: [nosniff] }
END
  tls
}

deletes=$(parse_boolean ALLOW_DELETE "${ALLOW_DELETE-}")
collects=$(parse_boolean COLLECT_GARBAGE "${COLLECT_GARBAGE-}")
[[ -w /data ]] || die "/data is not writable by user $(id -u)"
write_config >"$config"

# Untagged images are kept, because hosts pull by digest. An empty registry is skipped.
if [[ $collects == true && -d /data/docker/registry/v2/repositories ]]; then
  docker-registry garbage-collect "$config" | tail -n 1
fi
exec docker-registry serve "$config"
