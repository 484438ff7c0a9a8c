#!/usr/bin/env bash
set -euo pipefail

usage() {
  cat <<END
Usage: ${0##*/} [--renew] [--days DAYS] SERVICE [OPTION...]

Create the secrets of a service from std.nomad.server, and store them with "herdc secret", which receives each OPTION,
such as --env. Run it in the project. The script is idempotent: it creates only the values that are missing. It
requires OpenSSL.

  SERVICE-ca, SERVICE-ca-key  The certificate authority. Its key is never sent to a host.
  SERVICE-server-tls          Certificate and key of the servers
  SERVICE-client-tls          Certificate and key of the clients
  SERVICE-reader-tls          Certificate and key of proxies and operators
  SERVICE-gossip-key          The key that encrypts the gossip between the servers
  SERVICE-token               The management token

Options:
  --renew      Replace the three certificates with new ones from the same authority
  --days DAYS  Validity of new certificates (default: $days)
  --help       Show this help and exit

Exit status: 0 success, 1 failure, 2 could not run.
END
}

die() { printf '%s: %s\n' "${0##*/}" "${*:2}" >&2 && exit "$1"; }

# Runs OpenSSL, and shows its progress messages only if it fails.
ssl() {
  local log
  { log=$(openssl "$@" 2>&1 >&3); } 3>&1 || die 1 "openssl $1 failed: $log"
}

# Keys pass only through pipes. A here-string could create a temporary file.
lines() { printf '%s\n' "$@"; }

get() { herdc secret get "$service-$1" "${options[@]}"; }

put() { lines "${@:2}" | herdc secret set "$service-$1" "${options[@]}"; } # NAME LINE...

has_state() { grep -q "^$service-$1  *$2" <<<"$states"; } # NAME STATE

is_missing() { has_state "$1" missing; }

new_key() { ssl ecparam -name prime256v1 -genkey -noout; }

request_config() {
  lines '[req]' 'distinguished_name = subject' '[subject]' '[authority]' 'basicConstraints = critical, CA:TRUE' \
    'keyUsage = critical, keyCertSign' 'subjectKeyIdentifier = hash'
}

certificate_extensions() { # DNS_NAME USAGE
  lines 'basicConstraints = critical, CA:FALSE' 'keyUsage = critical, digitalSignature' \
    "extendedKeyUsage = $2" "subjectAltName = DNS:$1"
}

random_uuid() { openssl rand -hex 16 | sed -E 's/(.{8})(.{4})(.{4})(.{4})/\1-\2-\3-\4-/'; }

create_value() { # NAME COMMAND...
  local value
  is_missing "$1" || return 0
  value=$("${@:2}")
  put "$1" "$value"
}

create_authority() {
  local role key certificate
  is_missing ca || return 0
  for role in server client reader; do
    is_missing "$role-tls" || die 2 "$service-$role-tls has a value, but $service-ca has none; restore it from git"
  done
  create_value ca-key new_key
  key=$(get ca-key)
  certificate=$(ssl req -config <(request_config) -extensions authority -x509 -sha256 -days 7300 \
    -subj '/CN=Nomad CA' -key <(lines "$key"))
  put ca "$certificate"
}

# create_certificate NAME DNS_NAME USAGE. Nomad derives the role of a caller from DNS_NAME.
# Source: Nomad 1.11, nomad/auth/auth.go.
create_certificate() {
  local authority authority_key key request certificate
  [[ -n $renew ]] || is_missing "$1" || return 0
  authority=$(get ca)
  authority_key=$(get ca-key)
  key=$(new_key)
  request=$(ssl req -config <(request_config) -new -subj "/CN=$2" -key <(lines "$key"))
  certificate=$(ssl x509 -req -sha256 -days "$days" -in <(lines "$request") \
    -extfile <(certificate_extensions "$2" "$3") -CA <(lines "$authority") -CAkey <(lines "$authority_key") \
    -set_serial "0x$(openssl rand -hex 16)")
  put "$1" "$certificate" "$key"
}

days=1825 renew=''
while [[ ${1-} == -* ]]; do
  case $1 in
    --renew) renew=yes ;;
    --days)
      [[ ${2-} =~ ^[1-9][0-9]{0,3}$ ]] || die 2 "--days requires a number from 1 to 9999"
      days=$2
      shift
      ;;
    --help | -h) usage && exit ;;
    *) die 2 "unknown option $1; see --help" ;;
  esac
  shift
done
service=${1-}
options=("${@:2}")
[[ -n $service ]] || die 2 "expected the name of a service, such as nomad; see --help"
for program in herdc openssl; do
  command -v "$program" >/dev/null || die 2 "$program is not installed"
done

states=$(herdc secret list "${options[@]}")
has_state gossip-key '' || die 2 "$service is not a service from std.nomad.server"
[[ -z $renew ]] || ! is_missing ca || die 2 "nothing to renew: $service-ca has no value"

create_authority
create_certificate server-tls server.global.nomad 'serverAuth, clientAuth'
create_certificate client-tls client.global.nomad 'serverAuth, clientAuth'
create_certificate reader-tls cli.global.nomad clientAuth
create_value gossip-key openssl rand -base64 32
create_value token random_uuid
