# shellcheck shell=bash
# shellcheck disable=SC2034,SC2154 # variables are shared with restic.sh
# SQLite databases in a backup of files. Their live files are left out of the snapshot's /data, and a restore puts the
# copies in these directories of the snapshot in their place:
#
#   /herd-consistent/herd-files   The copies that SQLite has made. They have no journal files.
#   /herd-verbatim/herd-files     The files that are idle, or that SQLite cannot copy, with their journal files.
#
# An encrypted database has no header, so only its journal files show what it is. A database that keeps changing, and
# that SQLite cannot copy, stays in /data, and is reported.
#
# All directories have the prefix `herd-`, because a pattern such as `--exclude=work` matches any part of a path.
#
# The service controls these files, so every program that opens them runs as `nobody` with /herd-work as its root. It
# sees neither the secrets nor the repository. The volume is read-only at /herd-work/herd-files, so SQLite can neither
# create a journal file there nor change the owner of one.

readonly consistent=herd-consistent verbatim=herd-verbatim
readonly journal_suffixes=(-journal -wal -shm)
readonly max_database_attempts=10
readonly busy_milliseconds=3000
readonly watch_seconds=3
readonly min_page_bytes=512
readonly nobody=65534

# --- The sandbox ---

prepare_sandbox() {
  local -a files=(/usr/bin/{cp,rm,sqlite3})
  mapfile -t -O "${#files[@]}" files < <(ldd "${files[@]}" | grep -oP '/\S+(?= \()' | sort --unique)
  cp --parents --dereference "${files[@]}" /herd-work
  mkdir -p /herd-work/{tmp,"$consistent","$verbatim"}
}

# sandboxed CAPABILITIES PROGRAM ARGUMENT...: runs a program in /herd-work, without the job's variables and locks.
# It may read files with any permissions, and has the further capabilities, each of which follows a comma.
sandboxed() {
  local capabilities=cap_dac_override$1
  env --ignore-environment HOME=/nonexistent /usr/sbin/capsh --chroot=/herd-work --keep=1 --groups= --gid="$nobody" \
    --uid="$nobody" --caps="$capabilities=eip" --addamb="$capabilities" --no-new-privs --shell="/usr/bin/$2" -- \
    "${@:3}" </dev/null 8<&- 9>&-
}

copy_files() { sandboxed ,cap_chown,cap_fowner cp --archive --parents "$@"; } # ARGUMENT...

run_sqlite() { sandboxed '' sqlite3 -batch -bail -readonly "$@"; } # FILE COMMAND...

# --- Backups ---

find_files() { find /data -ignore_readdir_race -path "/data/$marker" -prune -o -type f "$@"; } # EXPRESSION...

# The header ends with a null byte. The file may have been deleted.
has_header() { # NAME
  local header
  IFS= read -r -d '' -n 16 header 2>/dev/null <"/data/$1" && [[ $header == 'SQLite format 3' ]]
}

# Prints the paths in the sandbox of the files with SQLite's header, each with a null byte.
find_databases() {
  local file
  while IFS= read -r -d '' file; do
    if has_header "$file"; then
      printf '/herd-files/%s\0' "$file"
    fi
  done < <(find_files -size +15c -printf '%P\0')
}

# Prints the names of the journal files, each with a null byte. They may exist only during a transaction, so this
# watches the files for a moment that have just changed, and whose size fits an encrypted database.
find_journals() {
  local entry file deadline
  local -A watched=()
  find_files \( -name '*-journal' -o -name '*-wal' -o -name '*-shm' \) -printf '%P\0'
  while IFS= read -r -d '' entry; do
    if ((${entry%% *} % min_page_bytes == 0)) && ! has_header "${entry#* }"; then
      watched[${entry#* }]=yes
    fi
  done < <(find_files -mmin -1 ! -empty ! -name '*-journal' ! -name '*-wal' ! -name '*-shm' -printf '%s %P\0')

  deadline=$((SECONDS + watch_seconds))
  while ((${#watched[@]} > 0 && SECONDS < deadline)); do
    for file in "${!watched[@]}"; do
      if [[ -n ${watched[$file]} && (-e /data/$file-journal || -e /data/$file-wal) ]]; then
        printf '%s-journal\0' "$file"
        watched[$file]=''
      fi
    done
  done
}

# Prints the paths in the sandbox of the files that have journal files, but no header, each with a null byte.
find_encrypted_databases() {
  local journal file
  [[ -d /herd-work/herd-files ]] || return 0
  while IFS= read -r -d '' journal; do
    file=${journal%-*}
    if [[ -f /data/$file && ! -L /data/$file ]] && ! has_header "$file"; then
      printf '/herd-files/%s\0' "$file"
    fi
  done < <(find_journals) | sort --zero-terminated --unique
}

# Sets the array `live_files` to a database and the journal files that it has now.
find_live_files() { # DATABASE
  local file
  live_files=()
  for file in "$1" "${journal_suffixes[@]/#/"$1"}"; do
    if [[ -f /herd-work$file || -L /herd-work$file ]]; then
      live_files+=("$file")
    fi
  done
}

describe_live_files() { # DATABASE
  find_live_files "$1"
  stat --format='%n %i %s %z' -- "${live_files[@]/#//herd-work}" 2>/dev/null
}

# Takes SQLite's shared lock on the database on the standard input if it is in WAL mode. The lock lasts while that file
# is open. A program then keeps its journal files when it closes the database, so the next attempt can read them.
# Source: "The Lock-Byte Page" in https://www.sqlite.org/fileformat.html, and https://www.sqlite.org/walformat.html
keep_journal_files() {
  perl -MFcntl=F_RDLCK,SEEK_SET -e '
    my ($F_OFD_SETLK, $version_offset, $wal_version, $shared_first, $shared_size) = (37, 18, 2, 0x40000002, 510);
    sysseek STDIN, $version_offset, SEEK_SET;
    sysread STDIN, my $version, 1;
    my $lock = pack "s s x4 q q i x4", F_RDLCK, SEEK_SET, $shared_first, $shared_size, 0;
    fcntl STDIN, $F_OFD_SETLK, $lock if ord($version) == $wal_version;'
}

# Without the read transaction, each write would restart the backup. Source: https://www.sqlite.org/backup.html
copy_with_sqlite() { # DATABASE
  # The empty file keeps the owner and the mode. The link avoids quoting its name for SQLite.
  copy_files --attributes-only "$1" "/$consistent" &&
    ln --symbolic --force --no-target-directory "/$consistent$1" /herd-work/copy &&
    run_sqlite "$1" ".timeout $busy_milliseconds" BEGIN 'PRAGMA schema_version' '.backup /copy' >/dev/null
}

# Files that do not change are as a crash would leave them, which SQLite can recover from. This also covers a database
# in WAL mode that no program has open, for which SQLite would have to create journal files.
copy_unchanged() { # DATABASE
  local before
  before=$(describe_live_files "$1") || return
  sleep 0.02 # a write in the same tick of the kernel's clock would not change the time of the file
  find_live_files "$1"
  copy_files "${live_files[@]}" "/$verbatim" && [[ $(describe_live_files "$1") == "$before" ]]
}

discard_copy() { sandboxed '' rm --force -- "$1" "${journal_suffixes[@]/#/"$1"}"; } # PATH

# Replaces SQLite's copy with the file's own bytes, if it has no journal files and has not changed since BEFORE. SQLite
# rewrites the header of a copy, which would break the checksum of an upload.
keep_bytes_if_idle() { # DATABASE BEFORE
  find_live_files "$1"
  ((${#live_files[@]} == 1)) && [[ $(describe_live_files "$1") == "$2" ]] || return 0
  if copy_unchanged "$1" && [[ $(describe_live_files "$1") == "$2" ]]; then
    discard_copy "/$consistent$1"
  else
    discard_copy "/$verbatim$1"
  fi
}

# Copies a database unless it has been deleted. Otherwise, prints the reason and fails.
copy_database() { # DATABASE
  local attempt before error='it is encrypted, or is no database' name=${1#/herd-files/}
  for ((attempt = 0; attempt < max_database_attempts; ++attempt)); do
    [[ -f /data/$name ]] || return 0
    if has_header "$name"; then
      { exec 8<"/data/$name" && keep_journal_files <&8; } || continue
      before=$(describe_live_files "$1") || continue
      if error=$(copy_with_sqlite "$1" 2>&1); then
        keep_bytes_if_idle "$1" "$before"
        return
      fi
      discard_copy "/$consistent$1"
    fi
    if copy_unchanged "$1"; then
      echo "${name@Q} is saved as it is, because SQLite cannot copy it: $error" >&2
      return 0
    fi
    discard_copy "/$verbatim$1"
    sleep "0.$attempt" # for a burst of writes to end
  done
  echo "cannot back up ${name@Q} consistently: it keeps changing or Docker's disk is full, and SQLite cannot copy it:" \
    "$error. Back it up while it is idle, or let its program write a dump, and add \`--exclude=/data/$name\` to the" \
    "job's \`flags\`"
  return 1
}

# Tests whether a flag excludes a path or one of its directories literally. Only restic evaluates other patterns.
is_excluded() { # PATH FLAG...
  local flag
  [[ ${*:2} != *'!'* ]] || return 1 # a negated pattern may include it again
  for flag in "${@:2}"; do
    if [[ $flag == --exclude=/data/* && $flag != *[][*?\\]* && $1/ == "${flag#--exclude=}"/* ]]; then
      return 0
    fi
  done
  return 1
}

# copy_databases ARRAY_NAME: copies the databases of the volume. Appends the arguments that replace their live files
# with the copies to an array with the flags of `restic backup`, which must run in /herd-work.
copy_databases() {
  local -n arguments=$1
  local database file flag reason previous=''
  local -a databases live_files exclusions=() patterns=()
  mapfile -d '' databases < <(find_encrypted_databases && find_databases)
  ((${#databases[@]} > 0)) || return 0
  [[ -d /herd-work/herd-files ]] ||
    die "the volume has a SQLite database, so the job must also mount it at /herd-work/herd-files"
  prepare_sandbox
  for database in "${databases[@]}"; do
    ! is_excluded "/data${database#/herd-files}" "${arguments[@]}" || continue
    if ! reason=$(copy_database "$database"); then # the end of the subshell releases its lock
      inconsistent["/data${database#/herd-files}"]=$reason
      continue
    fi
    for file in "/data${database#/herd-files}"{,-journal,-wal,-shm}; do
      if [[ ! -d $file ]]; then
        exclusions+=("--exclude=${file//[][*?\\]/\\&}")
      fi
    done
  done

  for flag in "${arguments[@]}"; do
    if [[ $previous =~ ^(-e|--i?exclude)$ ]]; then
      patterns+=("$previous" "$flag")
    elif [[ $flag == --*exclude=* ]]; then
      patterns+=("$flag")
    fi
    previous=$flag
  done
  translate_patterns patterns '/herd-work/herd-*/herd-files'
  arguments+=("${patterns[@]}" "${exclusions[@]}" "$consistent" "$verbatim")
}

# --- Restores ---

# Checks the databases that have been restored to /herd-work. Exits if one is damaged.
check_databases() {
  local directory name
  [[ -d /herd-work/$consistent ]] || return 0
  prepare_sandbox
  for directory in "$consistent" "$verbatim"; do
    [[ -d /herd-work/$directory/herd-files ]] || continue
    while IFS= read -r -d '' name; do
      if [[ $directory == "$consistent" ]] || is_database "/$directory/herd-files/$name"; then
        check_database "/$directory/herd-files/$name" "$name"
      fi
    done < <(find "/herd-work/$directory/herd-files" -type f -printf '%P\0' | sort --zero-terminated)
  done
}

# Fails for a journal file, and for an upload that only looks like a database.
is_database() { [[ -s /herd-work$1 ]] && run_sqlite "$1" 'PRAGMA schema_version' &>/dev/null; } # FILE

check_database() { # FILE NAME
  local name=$2 result
  result=$(run_sqlite "$1" 'PRAGMA integrity_check' 2>&1) || true
  if [[ $result == ok ]]; then
    echo "${name@Q} has passed SQLite's integrity check"
  elif [[ $result =~ ^(Parse\ e|E)rror.*(no\ such|unknown)\ (collation|function|module|tokenizer) ]]; then
    echo "${name@Q} cannot be checked without the extensions of its application: $result"
  else
    die "the backup of ${name@Q} fails SQLite's integrity check: $result"
  fi
}

# Moves the copies in a restored snapshot to its `data`.
put_databases_in_place() { # DIRECTORY
  local copies name parent
  for copies in "$1"/{"$consistent","$verbatim"}/herd-files; do
    [[ -d $copies && ! -L $copies ]] || continue
    while IFS= read -r -d '' name; do
      parent=$1/data/$name
      parent=${parent%/*}
      # A symbolic link in the backup must not lead out of the volume.
      if (cd -P -- "$parent" 2>/dev/null && [[ $PWD == "$parent" ]]); then
        mv --no-target-directory -- "$copies/$name" "$1/data/$name"
      else
        echo "${name@Q} is left out, because its directory was excluded or deleted during the backup"
      fi
    done < <(find "$copies" ! -type d -printf '%P\0')
  done
}
