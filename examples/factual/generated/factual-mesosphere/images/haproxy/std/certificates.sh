#!/bin/bash
# Obtains certificates by ACME with lego, loads them into the running HAProxy, and checks all certificates of a proxy.
#
#   haproxy-certificates prepare DIRECTORY   Write the files that HAProxy loads, and print its `global` lines
#   haproxy-certificates renew               Order and renew certificates until stopped
#   haproxy-certificates report [SECONDS]    Print one line per problem, after waiting up to SECONDS for first orders
#   haproxy-certificates retry               Repeat failed orders now
#
# HAProxy answers HTTP-01 challenges itself, from the thumbprint of the account key (RFC 8555, section 8.1). All hosts
# of a proxy have the same key, so any of them can answer for an order of any other, and they share no state.
#
# The input is /etc/haproxy/herd/NAME.settings. Certificates are kept in /var/lib/haproxy/acme.
set -euo pipefail
shopt -s inherit_errexit nullglob
umask 077
export LC_ALL=C

# Paths. The overrides are for tests.
readonly config_directory=${HAPROXY_CONFIG_DIRECTORY:-/etc/haproxy/herd}
readonly secrets=${HAPROXY_SECRETS:-/run/secrets}
readonly run=${HAPROXY_RUN:-/run/haproxy}
readonly data=${HAPROXY_DATA:-/var/lib/haproxy}/acme

readonly first_retry_seconds=60
readonly longest_retry_seconds=$((6 * 3600))

log() { printf 'haproxy-certificates: %s\n' "$*" >&2; }

die() {
  log "$*"
  exit 1
}

# --- Settings ---

supplied=() # names of secrets
names=()    # host names of the routes
directory='' email='' account_key='' ca=''
store=''  # holds NAME.pem for each certificate
failed='' # holds a file NAME after a failed order

digest() { sha256sum | cut -c 1-16; }

read_settings() {
  local file kind first rest
  for file in "$config_directory"/*.settings; do
    while read -r kind first rest; do
      case $kind in
        certificate) supplied+=("$first") ;;
        name) names+=("$first") ;;
        acme) directory=$first && read -r email account_key ca <<<"$rest" ;;
      esac
    done <"$file"
  done
  # Each server has its own store, so that moving from a staging server to production replaces the certificates.
  store=$data/$(digest <<<"$directory")
  # Failures are forgotten when the account changes, because the change may have fixed them.
  failed=$store/failed-$(cat - ${account_key:+"$secrets/$account_key"} ${ca:+"$secrets/$ca"} <<<"$email" | digest)
}

declare -A covered=() # the DNS names in the supplied certificates
automatic=()          # the names whose certificates come from the ACME server

is_covered() { [[ -n ${covered[$1]-} || ($1 == *.* && -n ${covered["*.${1#*.}"]-}) ]]; }

# Browsers ignore the common name, so only the alternative names count.
sort_names() {
  local secret name
  for secret in "${supplied[@]}"; do
    while read -r name; do
      covered[${name,,}]=yes
    done < <(openssl x509 -in "$secrets/$secret" -noout -ext subjectAltName 2>/dev/null | grep -o 'DNS:[^, ]\+' |
      cut -c 5-)
  done
  for name in "${names[@]}"; do
    if [[ -n $directory && $name != '*'* ]] && ! is_covered "$name"; then
      automatic+=("$name")
    fi
  done
}

# validity FILE startdate|enddate: prints that time of a certificate, in seconds since 1970.
validity() {
  local line
  line=$(openssl x509 -in "$1" -noout "-$2" 2>/dev/null) && date -d "${line#*=}" +%s
}

# Prints the time at which a third of a certificate's lifetime is left. Fails if FILE has no certificate.
renewal_time() { # FILE
  local start end
  start=$(validity "$1" startdate) && end=$(validity "$1" enddate) && echo "$((end - (end - start) / 3))"
}

# Tests whether less than a sixth of a certificate's lifetime is left, and less than 30 days. That is well after the
# time for its renewal.
expires_soon() { # FILE
  local start end
  start=$(validity "$1" startdate) && end=$(validity "$1" enddate) &&
    ((end - EPOCHSECONDS < (end - start) / 6 && end - EPOCHSECONDS < 30 * 86400))
}

show_time() { TZ=UTC printf '%(%Y-%m-%d %H:%M UTC)T' "$1"; }

# --- prepare ---

base64url() { basenc --base64url --wrap=0 | tr -d =; }
from_hex() { basenc --base16 --decode | base64url; }

# Prints the public part of the account key as a JSON Web Key in the canonical form of RFC 7638.
public_key() {
  local text point modulus exponent
  text=$(openssl pkey -in "$secrets/$account_key" -passin pass: -noout -text_pub 2>/dev/null) || text=''
  if [[ $text =~ NIST\ CURVE:\ (P-256|P-384) ]]; then
    point=$(sed -n 's/^ \+//p' <<<"$text" | tr -d ':\n' | tr a-f A-F)
    point=${point#04}
    printf '{"crv":"%s","kty":"EC","x":"%s","y":"%s"}' "${BASH_REMATCH[1]}" \
      "$(from_hex <<<"${point:0:${#point}/2}")" "$(from_hex <<<"${point:${#point}/2}")"
  elif [[ $text =~ Exponent:\ ([0-9]+) ]]; then
    printf -v exponent %X "${BASH_REMATCH[1]}"
    if ((${#exponent} % 2 != 0)); then
      exponent=0$exponent
    fi
    modulus=$(openssl rsa -in "$secrets/$account_key" -noout -modulus)
    printf '{"e":"%s","kty":"RSA","n":"%s"}' "$(from_hex <<<"$exponent")" "$(from_hex <<<"${modulus#*=}")"
  else
    die "secret $account_key is not an unencrypted P-256, P-384 or RSA key;" \
      "create one with \`openssl ecparam -name prime256v1 -genkey -noout\`"
  fi
}

prepare() { # DIRECTORY
  local name key
  [[ -n $directory ]] || return 0
  key=$(public_key)
  [[ -z $ca ]] || openssl x509 -in "$secrets/$ca" -noout 2>/dev/null || die "secret $ca contains no certificate"
  mkdir -p "$1"
  # HAProxy does not start without a certificate, and it has to run before the first one can be ordered.
  if [[ ! -s $1/placeholder.pem ]]; then
    openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -days 3650 \
      -subj /CN=no-certificate.invalid -keyout - -out - 2>/dev/null >"$1/placeholder.pem"
  fi
  printf '%s\n' "$1/placeholder.pem" >"$1/certificates"
  for name in "${automatic[@]}"; do
    if [[ -f $store/$name.pem ]]; then
      printf '%s\n' "$store/$name.pem" >>"$1/certificates"
    fi
  done
  printf '%s\n' "${automatic[@]}" >"$1/names"
  printf '  setenv HERD_ACME %s\n' "$1"
  printf '  setenv HERD_ACME_THUMBPRINT %s\n' "$(printf %s "$key" | openssl dgst -sha256 -binary | base64url)"
}

# --- renew ---

admin_command() { printf '%s\n' "$1" | timeout 10 socat -t 10 - "UNIX-CONNECT:$run/admin.sock"; }

is_loaded() { # FILE
  local fingerprint
  fingerprint=$(openssl x509 -in "$1" -noout -fingerprint -sha1 2>/dev/null | cut -d = -f 2 | tr -d :) &&
    [[ $(admin_command "show ssl cert $1") == *"Status: Used"*"$fingerprint"* ]]
}

# Loads a certificate through the runtime API. A reload would close long-lived connections after `hard-stop-after`.
# Source: HAProxy's management guide, section 9.3. `new` changes nothing for a file that is already known.
load() { # FILE
  local replies
  ! is_loaded "$1" || return 0
  replies=$(
    admin_command "new ssl cert $1"
    admin_command "set ssl cert $1 <<"$'\n'"$(<"$1")"$'\n'
    admin_command "commit ssl cert $1"
    is_loaded "$1" || admin_command "add ssl crt-list $run/acme/certificates $1"
  ) || true
  is_loaded "$1" && return 0
  log "cannot load $1: ${replies//$'\n'/ }"
  return 1
}

# run_lego NAME WORK: orders a certificate, and leaves it in WORK/certificates. lego runs unprivileged, because it
# handles data from the network. Registering a key that the server already knows returns the existing account.
run_lego() {
  local server=${directory#*://}
  server=${server%%/*}
  local keys=$2/accounts/${server//:/_}/$email/keys # Source: lego 4.9.1, cmd/accounts_storage.go
  local -a prefix=(timeout 300 env)
  mkdir -p "$keys" "$2/unused" && printf '%s\n' "$key_text" >"$keys/$email.key" || return 1
  if [[ -n $ca ]]; then
    cp "$secrets/$ca" "$2/ca.pem" || return 1
    prefix+=("LEGO_CA_CERTIFICATES=$2/ca.pem")
  fi
  if ((EUID == 0)); then
    chown -R nobody:nogroup "$2" || return 1
    prefix+=(setpriv --reuid=nobody --regid=nogroup --clear-groups --no-new-privs --)
  fi
  "${prefix[@]}" lego "--path=$2" "--server=$directory" "--email=$email" --accept-tos "--domains=$1" \
    --http "--http.webroot=$2/unused" run 9>&-
}

# Stores the result of run_lego. HAProxy's runtime API treats an empty line as the end of the input.
save() { # NAME WORK
  local issued=$2/certificates/$1
  # The server may merge simultaneous orders of two hosts, and then both receive the certificate for one key.
  if [[ $(openssl x509 -in "$issued.crt" -noout -pubkey) != "$(openssl pkey -in "$issued.key" -pubout)" ]]; then
    echo "the certificate was issued for the key of another host"
    return 1
  fi
  grep -h . "$issued.crt" "$issued.key" >"$store/$1.new" && sync "$store/$1.new" &&
    mv "$store/$1.new" "$store/$1.pem" ||
    return 1
  # Without a delay, a wrong clock would use up the rate limit within seconds.
  (($(renewal_time "$store/$1.pem") > EPOCHSECONDS)) && return 0
  echo "the new certificate is already due for renewal; check the clock of this host"
  return 1
}

# Sets `failures`, `next_attempt` and `reason` for a name.
read_failure() {
  failures=0 next_attempt=0 reason=''
  if [[ -s $failed/$1 ]]; then
    read -r failures next_attempt reason <"$failed/$1"
  fi
}

# Let's Encrypt allows five failed validations per name and hour, so the delay grows quickly and outlasts restarts.
record_failure() { # NAME OUTPUT
  local delay
  read_failure "$1"
  delay=$((first_retry_seconds * 5 ** (failures < 8 ? failures : 8)))
  if ((delay >= longest_retry_seconds)); then
    delay=$longest_retry_seconds
  fi
  delay=$((delay + RANDOM % (delay / 4 + 1))) # separates the hosts
  reason=$(grep . <<<"$2" | tail -n 1 | tr -cd '[:print:]' |
    sed 's|^[0-9/]\{10\} [0-9:]\{8\} ||' | cut -c 1-400) || true
  log "the order for $1 failed, and is repeated in $delay s: $reason"
  printf '%s %s %s\n' "$((failures + 1))" "$((EPOCHSECONDS + delay))" "$reason" >"$failed/$1"
}

order() { # NAME
  local work output
  work=$(mktemp -d)
  if output=$(run_lego "$1" "$work" 2>&1 && save "$1" "$work" 2>&1); then
    rm -f "$failed/$1"
    log "obtained a certificate for $1"
  else
    record_failure "$1" "$output"
  fi
  rm -rf "$work"
}

declare -A renew_at=() # by name, once its stored certificate is loaded; 0 if there is none

# Loads the stored certificate of a name, and schedules its renewal.
activate() {
  local due
  if due=$(renewal_time "$store/$1.pem"); then
    load "$store/$1.pem" && renew_at[$1]=$due
  else
    renew_at[$1]=0
  fi
}

renew() {
  local name key_text
  mkdir -p "$failed"
  # The shell runs this trap only after the current command, so that an issued certificate is never lost.
  trap 'stopping=yes' TERM INT
  exec 9>"$data/lock"
  # The process from before a reload may still be finishing an order.
  flock 9
  key_text=$(openssl pkey -in "$secrets/$account_key" -traditional) # lego does not read PKCS #8
  while [[ -z $stopping ]]; do
    for name in "${automatic[@]}"; do
      [[ -n ${renew_at[$name]-} ]] || activate "$name" || continue
      read_failure "$name"
      ((EPOCHSECONDS >= ${renew_at[$name]} && EPOCHSECONDS >= next_attempt)) || continue
      [[ -z $stopping ]] || break
      order "$name"
      unset 'renew_at[$name]'
      activate "$name" || true
    done
    sleep 2 9>&- &
    wait "$!" || true
  done
}

# --- report ---

has_result() { [[ -f $failed/$1 ]] || is_loaded "$store/$1.pem"; }

report_automatic() { # NAME
  local end state
  read_failure "$1"
  if ! end=$(validity "$store/$1.pem" enddate); then
    state="$1 has no certificate yet"
    if ((failures == 0)); then
      state+="; the order is pending"
    fi
  elif ((end <= EPOCHSECONDS)); then
    state="the certificate for $1 expired on $(show_time "$end")"
  elif ((failures > 0)) || expires_soon "$store/$1.pem"; then
    state="the certificate for $1 expires on $(show_time "$end")"
  elif ! is_loaded "$store/$1.pem"; then
    state="HAProxy has not loaded the certificate for $1"
  else
    return 0
  fi
  if ((failures > 0)); then
    state+="; the order failed, and is repeated at $(show_time "$next_attempt"): $reason"
  fi
  printf '%s\n' "$state"
}

report() { # [SECONDS]
  local secret name end deadline=$((SECONDS + ${1:-0}))
  for secret in "${supplied[@]}"; do
    if end=$(validity "$secrets/$secret" enddate) && ((end <= EPOCHSECONDS)); then
      printf 'certificate %s expired on %s\n' "$secret" "$(show_time "$end")"
    elif expires_soon "$secrets/$secret"; then
      printf 'certificate %s expires on %s; replace it\n' "$secret" "$(show_time "$end")"
    fi
  done
  for name in "${names[@]}"; do
    if [[ -z $directory || $name == '*'* ]] && ! is_covered "$name"; then
      printf 'no certificate covers %s\n' "$name"
    fi
  done
  for name in "${automatic[@]}"; do
    until has_result "$name" || ((SECONDS >= deadline)); do sleep 0.5; done
    report_automatic "$name"
  done
}

retry() { rm -f "$failed"/*; }

stopping=''
case ${1-} in
  prepare | renew | report | retry)
    read_settings
    sort_names
    "$@"
    ;;
  *) die "usage: haproxy-certificates prepare DIRECTORY | renew | report [SECONDS] | retry" ;;
esac
