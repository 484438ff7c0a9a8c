#!/bin/bash
# Entry point of the Valkey image.
#
#   PASSWORD_FILE   File that contains the password
#   MAX_MEMORY_MIB  Size of the data above which writes are refused (default: no limit)
#   SETTING_NAME    The arguments of the directive NAME, as in valkey.conf; `_` in the name is `-`
set -euo pipefail
umask 077

die() { printf 'valkey: %s\n' "$*" >&2 && exit 1; }

password=$(<"$PASSWORD_FILE")
[[ -n $password ]] || die "the password is empty"
[[ -w /data ]] || die "/data is not writable by user $(id -u)"
hash=$(printf %s "$password" | sha256sum)

# A server with `appendonly yes` would ignore a copied snapshot, and start empty.
[[ ! -e /data/dump.rdb || -e /data/appendonlydir || ${SETTING_APPENDONLY:-yes} != yes ]] ||
  die "/data has only dump.rdb; start with the setting appendonly = \"no\"," \
    "run \`valkey-cli config set appendonly yes\`, and remove the setting"

# Docker restarts a container without the checks of a deployment, and an empty server would replace the backups.
if [[ ${SETTING_APPENDONLY:-yes} == yes ]]; then
  log_directory=/data/${SETTING_APPENDDIRNAME:-appendonlydir}
  [[ -d $log_directory || ! -e /run/valkey/has-started ]] ||
    die "the data in /data is gone; restore it, or remove this container to start empty"
  mkdir -p "$log_directory"
  touch /run/valkey/has-started
fi

{
  printf '%s\n' 'dir /data' 'appendonly yes' "maxmemory ${MAX_MEMORY_MIB:-0}mb" \
    "user default on #${hash%% *} ~* &* +@all"
  while IFS= read -r -d '' entry; do
    name=${entry%%=*} name=${name#SETTING_} name=${name//_/-} value=${entry#*=}
    [[ $value != *$'\n'* ]] || die "the setting ${name,,} has more than one line"
    printf '%s %s\n' "${name,,}" "${value:-\"\"}"
  done < <(env -0 | grep -z '^SETTING_' | sort -z)
} >/run/valkey/valkey.conf
exec valkey-server /run/valkey/valkey.conf
