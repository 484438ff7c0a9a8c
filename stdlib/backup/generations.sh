# shellcheck shell=bash
# shellcheck disable=SC2154 # variables are shared with repository.sh
# Generations, which keep an outdated copy of the data from making the latest backup.
#
# Each move and each restore raises the generation. The repository gets a marker, which is a snapshot with the tags
# `generation-marker`, `generation-N` and `base-ID`, and the host of the current copy keeps N in /runs. Each backup has
# the tag of its generation. Until the highest generation has a backup, its base is the latest one.

readonly own_generation_file=/runs/generation
readonly tag_pattern='"tags":\[[^]]*' # precedes a tag; the excluded paths of a snapshot can have the same words

# Prints each snapshot as a line of JSON, oldest first. The images of databases have no jq. It takes no lock, so
# that of a dead host does not hide its backups.
list_snapshots() {
  local json
  json=$(restic --no-lock snapshots --json) || exit
  # shellcheck disable=SC2001 # Bash is slow with long strings
  sed 's/,{"time":/\n&/g' <<<"$json"
}

# Reads snapshots, and prints their highest generation, or 0.
highest_generation() { { echo 0 && sed -n 's/.*"generation-\([0-9]*\)".*/\1/p'; } | sort -n | tail -n 1; }

# Reads snapshots, and prints those of a generation. Those without a tag belong to generation 0.
select_generation() { # GENERATION
  if (($1 == 0)); then cat; else grep -F "\"generation-$1\"" || true; fi
}

# Reads snapshots, and prints those that a restore may choose by itself.
select_backups() { grep -vE "$tag_pattern\"(generation-marker|emptied)\"" || true; }

print_ids() { sed -n 's/.*"id":"\([0-9a-f]*\)".*/\1/p'; } # of the snapshots that it reads

# Prints the ID of the latest backup, or nothing if there is none.
find_latest_backup() {
  local snapshots id
  snapshots=$(list_snapshots) || exit
  snapshots=$(select_generation "$(highest_generation <<<"$snapshots")" <<<"$snapshots")
  id=$(select_backups <<<"$snapshots" | print_ids | tail -n 1)
  if [[ -z $id ]]; then
    id=$(sed -n 's/.*"base-\([0-9a-f]\{64\}\)".*/\1/p' <<<"$snapshots" | tail -n 1)
  fi
  printf %s "$id"
}

# Tests whether a backup lacks files that could not be read, or may have an inconsistent copy of one.
is_incomplete() { # ID
  local snapshots
  snapshots=$(list_snapshots) || exit
  grep -F "\"id\":\"$1\"" <<<"$snapshots" | grep -qE "$tag_pattern\"incomplete\""
}

# Exits if the latest backup is incomplete, because only a person can choose between it and an earlier one.
require_complete() { # ID
  if is_incomplete "$1"; then
    die "the latest backup of $BACKUP_NAME, ${1:0:8}, lacks files that could not be read, or may be inconsistent;" \
      "make a new one, or restore this one or an earlier one with \`herdc run $BACKUP_NAME-restore -- ID\`"
  fi
}

# Prints the ID of a backup, which may be `latest`. Exits if there is no such backup.
resolve_backup() { # ID
  local id
  if [[ $1 == latest ]]; then
    id=$(find_latest_backup) || exit
    require_complete "$id"
  else
    id=$(list_snapshots | grep -vF '"generation-marker"' | grep -F "\"id\":\"$1" | print_ids) || id=''
  fi
  [[ $id =~ ^[0-9a-f]+$ ]] || die "$BACKUP_NAME has no backup \`$1\`"
  echo "$id"
}

record_generation() { # GENERATION
  echo "$1" >"$own_generation_file.new"
  sync "$own_generation_file.new"
  mv "$own_generation_file.new" "$own_generation_file"
  sync /runs
}

# Makes the copy on this host the current one. BASE is the backup that it continues, by default the latest one.
# The marker comes first, so that no host has a generation which another one could also receive.
# shellcheck disable=SC2120 # the entry points pass BASE
raise_generation() { # [BASE]
  local base=${1-} generation
  if [[ -z $base ]]; then
    base=$(find_latest_backup) || exit
  fi
  generation=$(list_snapshots | highest_generation) || exit
  generation=$((generation + 1))
  # With this time, restic itself does not take the marker for the latest snapshot.
  restic backup --quiet --stdin --stdin-filename=generation --host="$BACKUP_NAME.marker" --time='2000-01-01 00:00:00' \
    --tag="generation-marker,generation-$generation${base:+,base-$base}" <<<"$generation"
  record_generation "$generation"
  echo "this copy has generation $generation of $BACKUP_NAME"
}

# Gives a host its first generation. If there are earlier backups, its data has been put in place manually.
join_generations() {
  local snapshots
  [[ ! -e $own_generation_file ]] || return 0
  snapshots=$(list_snapshots) || exit
  if [[ $snapshots == '[]' ]]; then
    record_generation 0
  else
    raise_generation
  fi
}

# Exits if another copy has become the current one.
require_current_generation() {
  local current
  join_generations
  current=$(list_snapshots | highest_generation) || exit
  (($(<"$own_generation_file") >= current)) ||
    die "this copy is outdated: it has generation $(<"$own_generation_file"), and a move or a restore has raised" \
      "$BACKUP_NAME to $current. If it is the right one, run \`herdc run $BACKUP_NAME-guard -- --claim\`"
}

generation_tag() { echo "generation-$(<"$own_generation_file")"; }
