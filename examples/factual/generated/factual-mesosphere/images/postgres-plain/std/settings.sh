# shellcheck shell=bash
# shellcheck disable=SC2154 # lib.sh sets the variables
# shellcheck disable=SC2016 # jq expands the variables in its programs
# The parameters that the source decides. They take precedence over ALTER SYSTEM, and `postgres-check drift` compares
# the server with them.

readonly settings_file=/run/postgresql/settings.json

# Prints the parameters as a JSON object. Bash has no variables for names that contain a dot, such as those of
# extensions, so jq reads them.
print_settings() { # ARCHIVE_MODE ARCHIVE_COMMAND
  jq --null-input --arg mode "$1" --arg command "$2" '
    { fsync: "on", full_page_writes: "on", synchronous_commit: "on" }
    + if env.BACKUP_TYPE then { archive_mode: $mode, archive_command: $command, archive_timeout: "60" } else {} end
    + ({ shared_buffers: env.SHARED_BUFFERS, max_connections: env.MAX_CONNECTIONS } | with_entries(select(.value)))
    + (env | with_entries(select(.key | startswith("SETTING_")) | .key |= ltrimstr("SETTING_")))'
}

# Undoes ALTER SYSTEM for the parameters in `settings_file`, and for each NAME. The server must not be running.
reset_overridden_settings() { # [NAME...]
  local file=$data/postgresql.auto.conf name line
  [[ -e $file ]] || return 0
  for name in $(jq --raw-output 'keys[]' "$settings_file") "$@"; do
    line="^${name//./\\.} *="
    grep --quiet --ignore-case "$line" "$file" || continue
    printf 'postgres: undoing ALTER SYSTEM SET %s; use `settings` instead\n' "$name" >&2
    sed --in-place "/$line/Id" "$file"
    sync "$file"
  done
}
