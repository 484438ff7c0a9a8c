#!/bin/bash
# Issues a TLS certificate for a server or a client.
#
#   herd-certificate CA_KEY DIRECTORY COMMON_NAME [HOST_NAME | ADDRESS]...
#
# Writes ca.pem, certificate.pem and key.pem to DIRECTORY. The CA's certificate has a fixed name, so all that are made
# from one key are interchangeable, and only that key needs to be distributed. The dates are fixed too, so that no clock
# can cause an outage.
set -euo pipefail
umask 077

(($# >= 3)) || { echo "usage: ${0##*/} CA_KEY DIRECTORY COMMON_NAME [HOST_NAME | ADDRESS]..." >&2 && exit 2; }
readonly ca_key=$1 directory=$2 common_name=$3
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

# PostgreSQL's channel binding does not work with Ed25519 signatures.
[[ $(openssl pkey -in "$ca_key" -passin pass: -noout -text_pub 2>/dev/null) =~ NIST\ CURVE|Modulus ]] || {
  echo "$ca_key is not an ECDSA or RSA key; create one with: openssl ecparam -genkey -noout -name prime256v1" >&2
  exit 1
}

names=DNS:localhost,IP:127.0.0.1
for name in "${@:4}"; do
  names+=,DNS:$name # also for an address, because pgBackRest before 2.55 compares only names
  if [[ $name =~ ^[0-9.]+$ ]]; then
    names+=,IP:$name
  fi
done

cat >"$work/config" <<END
[ca]
default_ca = ca
database = $work/index
new_certs_dir = $work
rand_serial = yes
default_md = sha256
default_startdate = 20200101000000Z
default_enddate = 21200101000000Z
unique_subject = no
policy = policy
[policy]
commonName = supplied
[authority]
basicConstraints = critical, CA:true
keyUsage = critical, keyCertSign
subjectKeyIdentifier = hash
[leaf]
basicConstraints = critical, CA:false
keyUsage = critical, digitalSignature
extendedKeyUsage = serverAuth, clientAuth
authorityKeyIdentifier = keyid
subjectAltName = $names
END

sign() { # KEY COMMON_NAME OPTION...
  openssl req -new -key "$1" -subj "/CN=$2" -out "$work/request"
  openssl ca -batch -notext -config "$work/config" -keyfile "$ca_key" -in "$work/request" "${@:3}" 2>"$work/log" ||
    { cat "$work/log" >&2 && return 1; }
}

mkdir -p "$directory"
: >"$work/index"
openssl ecparam -genkey -noout -name prime256v1 -out "$directory/key.pem"
sign "$ca_key" 'herd CA' -selfsign -extensions authority -out "$directory/ca.pem"
sign "$directory/key.pem" "$common_name" -cert "$directory/ca.pem" -extensions leaf -out "$directory/certificate.pem"
