#!/usr/bin/env bash
set -euo pipefail
umask 077

usage() {
  cat <<END
Usage: ${0##*/} [--renew] [--days DAYS] DIRECTORY

Create the secrets of a service from std.nomad.server. DIRECTORY is its key_directory, by default secrets/SERVICE in
the project. The script is idempotent: it creates only the files that are missing. It requires OpenSSL.

  ca.pem, ca-key.pem  The certificate authority. Its key is never sent to a host.
  server.pem          Certificate and key of the servers
  client.pem          Certificate and key of the clients
  reader.pem          Certificate and key of proxies and operators
  gossip-key          The key that encrypts the gossip between the servers
  token               The management token

Options:
  --renew      Replace the three certificates with new ones from the same authority
  --days DAYS  Validity of new certificates (default: $days)
  --help       Show this help and exit

Exit status: 0 success, 1 failure, 2 could not run.
END
}

die() { printf '%s: %s\n' "${0##*/}" "${*:2}" >&2 && exit "$1"; }

# Runs OpenSSL, and shows its progress messages only if it fails.
ssl() { openssl "$@" 2>"$work/log" || die 1 "openssl $1 failed: $(<"$work/log")"; }

# put NAME [NOTE]: moves a finished file into the directory, so that an interrupted run leaves no partial file.
put() {
  mv -- "$work/$1" "$directory/$1"
  printf 'wrote %s%s\n' "$directory/$1" "${2:+ ($2)}"
}

is_missing() { [[ ! -e $directory/$1 ]]; }

new_key() { ssl ecparam -name prime256v1 -genkey -noout -out "$work/$1"; }

expiry_of() { openssl x509 -noout -enddate -in "$work/$1" | sed 's/^notAfter=/valid until /'; }

create_authority() {
  local role
  is_missing ca.pem || return 0
  for role in server client reader; do
    is_missing "$role.pem" || die 2 "$directory has $role.pem but not ca.pem; restore ca.pem, or use an empty directory"
  done
  new_key ca-key.pem
  ssl req -config "$work/config" -extensions authority -x509 -sha256 -days 7300 -subj '/CN=Nomad CA' \
    -key "$work/ca-key.pem" -out "$work/ca.pem"
  put ca-key.pem
  put ca.pem "$(expiry_of ca.pem)"
}

# create_certificate FILE NAME USAGE. Nomad derives the role of a caller from NAME.
# Source: Nomad 1.11, nomad/auth/auth.go.
create_certificate() {
  [[ -n $renew ]] || is_missing "$1" || return 0
  ! is_missing ca-key.pem || die 2 "cannot sign $1: $directory/ca-key.pem is missing"
  new_key key
  printf '%s\n' 'basicConstraints = critical, CA:FALSE' 'keyUsage = critical, digitalSignature' \
    "extendedKeyUsage = $3" "subjectAltName = DNS:$2" >"$work/extensions"
  ssl req -config "$work/config" -new -subj "/CN=$2" -key "$work/key" -out "$work/request"
  ssl x509 -req -sha256 -days "$days" -in "$work/request" -extfile "$work/extensions" \
    -CA "$directory/ca.pem" -CAkey "$directory/ca-key.pem" -set_serial "0x$(openssl rand -hex 16)" -out "$work/$1"
  cat "$work/key" >>"$work/$1"
  put "$1" "$(expiry_of "$1")"
}

random_uuid() { openssl rand -hex 16 | sed -E 's/(.{8})(.{4})(.{4})(.{4})/\1-\2-\3-\4-/'; }

create_file() { # NAME COMMAND...
  is_missing "$1" || return 0
  "${@:2}" >"$work/$1"
  put "$1"
}

days=1825 renew='' directory=''
while (($#)); do
  case $1 in
    --renew) renew=yes ;;
    --days)
      [[ ${2-} =~ ^[1-9][0-9]{0,3}$ ]] || die 2 "--days requires a number from 1 to 9999"
      days=$2
      shift
      ;;
    --help | -h) usage && exit ;;
    -*) die 2 "unknown option $1; see --help" ;;
    *)
      [[ -z $directory ]] || die 2 "expected one directory; see --help"
      directory=${1%/}
      ;;
  esac
  shift
done
[[ -n $directory ]] || die 2 "expected a directory, such as secrets/nomad; see --help"
command -v openssl >/dev/null || die 2 "openssl is not installed"
[[ -z $renew ]] || ! is_missing ca.pem || die 2 "nothing to renew: $directory/ca.pem does not exist"

mkdir -p -- "$directory"
work=$(mktemp -d "$directory/.new.XXXXXX")
trap 'rm -rf -- "$work"' EXIT
printf '%s\n' '[req]' 'distinguished_name = subject' '[subject]' '[authority]' 'basicConstraints = critical, CA:TRUE' \
  'keyUsage = critical, keyCertSign' 'subjectKeyIdentifier = hash' >"$work/config"

if is_missing ca.pem; then
  create_file .gitignore printf '%s\n' '*' '!.gitignore' # committed, so that it protects each clone
fi
create_authority
create_certificate server.pem server.global.nomad 'serverAuth, clientAuth'
create_certificate client.pem client.global.nomad 'serverAuth, clientAuth'
create_certificate reader.pem cli.global.nomad clientAuth
create_file gossip-key openssl rand -base64 32
create_file token random_uuid
