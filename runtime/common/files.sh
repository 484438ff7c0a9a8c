# shellcheck shell=bash
# Reading and replacing small files.

# has_contents FILE TEXT: tests whether a file consists of TEXT and final newlines. A missing file counts as empty.
has_contents() {
  local file=$1 text=$2
  if [[ -r $file ]]; then
    [[ $(<"$file") == "$text" ]]
  else
    [[ -z $text ]]
  fi
}

# Returns the standard input without its final newline in REPLY. It must have no NUL byte.
read_text() {
  IFS= read -r -d '' REPLY || true
  REPLY=${REPLY%$'\n'}
}

# replace_file FILE MODE COMMAND...: replaces a file with the output of a command, so that a failure or a power failure
# leaves either the old or the new contents. Creates a missing directory. The command runs in a subshell. Until the new
# file has its mode, only its owner can open it.
replace_file() {
  local file=$1 permissions=$2
  local directory=${file%/*}
  local temporary=$directory/.herd-new.$BASHPID
  if [[ ! -d $directory ]]; then
    install -d -m 0755 -- "$directory" || return
  fi
  remove_abandoned_files "$directory"

  if (umask 077 && "${@:3}" >"$temporary" && exec chmod "$permissions" "$temporary") &&
    sync -- "$temporary" &&
    mv -T -- "$temporary" "$file"; then
    sync -- "$directory"
  else
    rm -f -- "$temporary"
    return 1
  fi
}

# remove_abandoned_files DIRECTORY: deletes the temporary files of processes that were killed in replace_file.
remove_abandoned_files() {
  local file
  for file in "$1"/.herd-new.*; do
    if [[ -f $file ]] && ! kill -0 "${file##*.}" 2>/dev/null; then
      rm -f -- "$file"
    fi
  done
}

# write_durably FILE MODE TEXT: like replace_file, with TEXT and a newline.
write_durably() {
  local file=$1 mode=$2 text=$3
  replace_file "$file" "$mode" printf '%s\n' "$text"
}

# overwrite FILE TEXT: changes a file that a container has mounted, which would not see a renamed one. The new contents
# are padded to the old size and written at once, so a reader never finds the file empty.
overwrite() {
  local file=$1 text=$2$'\n' size
  local -a write=(dd "of=$file" bs=16M iflag=fullblock 'conv=notrunc,fsync' status=none)
  if [[ ! -e $file ]]; then
    "${write[@]}" <<<"$2"
    return "$?"
  fi
  size=$(exec stat --format=%s -- "$file" 2>/dev/null) || size=0
  size=$((size > 16 << 20 ? 0 : size)) # the container may have made it huge
  printf '%-*s' "$size" "$text" | "${write[@]}" && truncate --size="${#text}" -- "$file"
}

# rename_entry FROM TO: works like `mv -T` on one file system. Rust's mv takes a link to a directory for that directory.
rename_entry() { perl -e 'rename $ARGV[0], $ARGV[1] or die "cannot replace $ARGV[1]: $!\n"' -- "$1" "$2"; }

# replace_link [TARGET LINK]...: creates or changes symbolic links, each one atomically. Stops at the first failure.
replace_link() {
  perl -e 'while (my ($target, $link) = splice @ARGV, 0, 2) {
    unlink "$link.herd-new";
    symlink($target, "$link.herd-new") && rename("$link.herd-new", $link) or die "cannot replace $link: $!\n";
  }' -- "$@"
}

# print_files FILE...: prints those of the files that exist.
print_files() { cat -- "$@" 2>/dev/null || true; }
