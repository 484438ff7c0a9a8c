# shellcheck shell=bash
# Prints an index of a Debian repository, which it downloads over HTTPS.
#
#   fetch_index.sh URL                       Without verification
#   fetch_index.sh SUITE_URL PATH DIRECTORY  Verified with DIRECTORY/key. Source: apt-secure(8).
#
# Exit status: 127 if curl is missing. Otherwise, the first line on the standard error describes a failure.
# shellcheck disable=SC2016 # the backquotes are literal
set -o pipefail

get() { curl --fail --silent --show-error --location --proto =https --connect-timeout 20 --url "$1"; }

fail() {
  echo "$1" >&2
  exit 1
}

# print_index URL: a repository may publish the index only in compressed form.
print_index() {
  local url=$1 text
  text=$(get "$url.xz" 2>/dev/null | xz -d 2>/dev/null) ||
    text=$(get "$url.gz" 2>/dev/null | gzip -d 2>/dev/null) ||
    text=$(get "$url") || exit
  printf '%s\n' "$text"
}

# Converts the file `key`, which may have several armored blocks, to the binary key.gpg.
write_keyring() {
  local part
  if grep -q '^-----BEGIN PGP' key; then
    tr -d '\r' <key | awk '/^-----BEGIN/ { ++count } count && /^[A-Za-z0-9+\/]+=*$/ { print >("part" count) }'
    for part in part*; do
      base64 -d <"$part"
    done >key.gpg
  else
    cp key key.gpg
  fi
}

# has_status PATTERN: tests whether gpgv has reported one of these keywords.
has_status() { grep -qE "^\[GNUPG:\] ($1) " gpgv.status; }

# fetch_release SUITE_URL: writes the file Release, and exits unless the key has signed it.
fetch_release() {
  local suite=$1
  local -a files=(--output Release InRelease)
  if ! get "${suite}InRelease" >InRelease 2>/dev/null; then
    get "${suite}Release" >Release && get "${suite}Release.gpg" >Release.gpg || exit
    files=(Release.gpg Release)
  fi

  # gpgv fails if one of several signatures has another key, and accepts expired keys, so its status lines decide.
  gpgv --homedir . --status-fd 1 --keyring ./key.gpg "${files[@]}" >gpgv.status 2>/dev/null
  if ! has_status GOODSIG && has_status EXPKEYSIG; then
    fail 'the key in `apt_keys` has expired'
  elif ! has_status GOODSIG || has_status 'BADSIG|ERROR|NODATA'; then
    fail 'the Release file is not signed by the key in `apt_keys`'
  fi
}

# print_signed_index SUITE_URL PATH DIRECTORY
print_signed_index() {
  local suite=$1 path=$2 directory=$3 name sum
  command -v curl >/dev/null || exit 127
  command -v gpgv >/dev/null || fail '`gpgv` is required; install it with `apt-get install gpgv`'
  cd "$directory" || exit
  write_keyring
  fetch_release "$suite"

  for name in "$path.xz" "$path.gz" "$path"; do
    sum=$(awk -v name="$name" '/^[^ ]/ { field = $1 } field == "SHA256:" && $3 == name { print $1; exit }' Release)
    [[ -n $sum ]] || continue
    get "$suite$name" >index 2>/dev/null || continue
    [[ $(sha256sum <index) == "$sum "* ]] || fail "$name does not match the signed checksum"
    case $name in
      *.xz) exec xz -d <index ;;
      *.gz) exec gzip -d <index ;;
      *) exec cat index ;;
    esac
  done
  fail "the Release file lists no index $path that can be downloaded"
}

if (($# == 1)); then
  print_index "$@"
else
  print_signed_index "$@"
fi
