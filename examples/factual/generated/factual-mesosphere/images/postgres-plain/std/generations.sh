# shellcheck shell=bash
# shellcheck disable=SC2154 # lib.sh sets the variables
# Generations, which keep an outdated copy of a database from writing to the backups.
#
# Each move, each restore and each new database raises the generation. The repository then gets the empty file
# generations/N, and the data directory gets N, which its replicas copy.

readonly generation_file=herd_generation

# Prints the generation of a data directory.
read_generation() { # DIRECTORY
  if [[ -e $1/$generation_file ]]; then cat "$1/$generation_file"; else echo 0; fi
}

# Prints the highest generation in the repository. Fails if that cannot be read.
highest_generation() { { echo 0 && pgbackrest repo-ls generations --filter='^[0-9]+$'; } | sort -n | tail -n 1; }

# Makes a data directory the current copy. The repository comes first, so that no copy has a generation which another
# one could also receive.
raise_generation() { # DIRECTORY
  local file=$1/$generation_file own highest generation
  [[ -n ${BACKUP_TYPE-} ]] || return 0
  own=$(read_generation "$1") # which is higher after a change of the destination
  highest=$(highest_generation) || die "cannot read the destination of the backups"
  generation=$(((own > highest ? own : highest) + 1))
  pgbackrest repo-put --raw "generations/$generation" </dev/null
  (umask 077 && echo "$generation" >"$file.new")
  sync "$file.new"
  mv "$file.new" "$file"
  sync "$1"
  echo "postgres: this copy has generation $generation of $BACKUP_NAME"
}

# Fails with a message unless the server's data is known to be the current copy.
is_current_generation() {
  local own highest
  own=$(read_generation "$data") && highest=$(highest_generation) || return 1
  ((own < highest)) || return 0
  echo "postgres: this copy is outdated: it has generation $own, and a move or a restore has raised $BACKUP_NAME to" \
    "$highest. If it is the right one, run \`herdc run $BACKUP_NAME-guard -- --claim\`" >&2
  return 1
}
