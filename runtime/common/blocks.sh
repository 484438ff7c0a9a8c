# shellcheck shell=bash
# CIDR blocks of IPv4 addresses.

# find_blocks ADDRESS...: returns in REPLY the fewest blocks that hold exactly the IPv4 addresses among the arguments,
# each after a space. A pool of hundreds of agents then needs only a few firewall rules.
find_blocks() {
  local text a b c d number first='' last=''
  local -a is_used=() # indexed by address, so Bash sorts them
  for text in "$@"; do
    [[ $text =~ ^([0-9]+)\.([0-9]+)\.([0-9]+)\.([0-9]+)$ ]] || continue
    a=${BASH_REMATCH[1]} b=${BASH_REMATCH[2]} c=${BASH_REMATCH[3]} d=${BASH_REMATCH[4]}
    is_used[a << 24 | b << 16 | c << 8 | d]=yes
  done

  REPLY=''
  for number in "${!is_used[@]}"; do
    if [[ -n $last ]] && ((number != last + 1)); then
      append_range "$first" "$last"
      first=''
    fi
    first=${first:-$number}
    last=$number
  done
  if [[ -n $last ]]; then
    append_range "$first" "$last"
  fi
}

# append_range FIRST LAST: appends to REPLY the blocks that cover a range of addresses, which are given as numbers.
append_range() {
  local first=$1 last=$2 size prefix
  while ((first <= last)); do
    # A block starts at a multiple of its size.
    size=1 prefix=32
    while ((first % (2 * size) == 0 && first + 2 * size - 1 <= last)); do
      size=$((2 * size)) prefix=$((prefix - 1))
    done
    REPLY+=" $((first >> 24)).$((first >> 16 & 255)).$((first >> 8 & 255)).$((first & 255))/$prefix"
    first=$((first + size))
  done
}

# is_in_blocks ADDRESS BLOCK...: tests whether an address is in one of the blocks.
is_in_blocks() {
  local block
  local -a a b
  IFS=. read -r -a a <<<"$1"
  for block in "${@:2}"; do
    IFS=./ read -r -a b <<<"$block"
    if ((((a[0] ^ b[0]) << 24 | (a[1] ^ b[1]) << 16 | (a[2] ^ b[2]) << 8 | (a[3] ^ b[3])) >> (32 - b[4]) == 0)); then
      return 0
    fi
  done
  return 1
}
