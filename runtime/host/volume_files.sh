# shellcheck shell=bash
# Files in directories that a container can write to. It can put a link, a FIFO or a device there at any time, so no
# other module opens such a file.
import common/files common/messages common/paths common/untrusted

# has_entry PATH: tests whether a directory has an entry of any type, which may be a broken link.
has_entry() { [[ -L $1 || -e $1 ]]; }

# read_volume_file VOLUME PATH PATTERN: prints the lines of a file that match PATTERN. Fails unless it is a small,
# regular file, and the relative PATH has no link.
read_volume_file() { perl -e "${runtime_files['host/read_volume_file.pl']}" -- "$1" "$2" | accept_lines "$3"; }

# list_volume VOLUME SECONDS: prints the output of list_volume.pl. Fails if that takes longer.
list_volume() { timeout --kill-after=1 "$2" perl -e "${runtime_files['host/list_volume.pl']}" -- "$1"; }

# count_volume_files VOLUME: prints the number of all regular files and their bytes, without those of herdc.
count_volume_files() {
  { (cd -- "$1" && find . \( -path ./lost+found -o -path './.herd-volume*' \) -prune -o -type f -printf '%s\n') ||
    true; } 2>/dev/null | awk '{ bytes += $1 } END { printf "%.0f %.0f\n", NR, bytes }'
}

# write_volume_file VOLUME NAME TEXT: replaces an entry of the volume's own directory with a file that has TEXT and a
# newline. Neither an exclusive creation nor a rename follows a link. Fails if the entry is a directory.
write_volume_file() {
  local file=$1/$2 temporary=$1/$2.$BASHPID-$RANDOM
  if ! (umask 022 && dd of="$temporary" conv=excl,fsync status=none <<<"$3") ||
    ! rename_entry "$temporary" "$file"; then
    rm -f -- "$temporary"
    return 1
  fi
  sync -- "$1/"
}

# require_no_escape PATH: exits if a path leaves a volume through a link, which a container may have planted. The
# compiler cannot know the volumes of other deployments and of earlier versions, or the links on this host.
require_no_escape() {
  local path=$1 parent target
  while [[ $path == /*[!/]* ]]; do
    if [[ -L $path && -e $path ]]; then
      parent=$(realpath -- "${path%/*}/")
      require_confined_link "$parent/${path##*/}"
      target=$(readlink -- "$path")
      if [[ $target != /* ]]; then
        target=$parent/$target
      fi
      require_no_escape "$target"
    fi
    path=${path%/*}
  done
}

# require_confined_link LINK: exits if a link, whose directory is canonical, is in a volume and leads out of it.
require_confined_link() {
  local link=$1 storage
  local -a volume_records
  list_files volume_records volumes
  while read -r _ storage; do
    [[ $storage == /* ]] || continue
    storage=$(realpath --canonicalize-missing -- "$storage")
    if [[ $link == "$storage"/* && $(realpath -- "$link")/ != "$storage"/* ]]; then
      die "$could_not_run" "$link is a link that leads out of the volume $storage, so a container may have planted" \
        "it; nothing was changed. Remove it, or declare its target instead"
    fi
  done < <(print_files /dev/null "${volume_records[@]}")
}
