# shellcheck shell=bash
# Images in files, for hosts without a registry. images/bundle/IMAGE.tar or IMAGE@arm64.tar is the output of
# `docker save`. Its .sha256 file has two lines: "# ID REFERENCE", and the checksum in the format of sha256sum.

# bundle_of REFERENCE ARCHITECTURE: prints the path of an image's bundle.
bundle_of() {
  local name=${1##*/} suffix=@$2
  printf '%s/images/bundle/%s%s.tar' "$generated_directory" "${name%%[:@]*}" "${suffix%@amd64}"
}

# bundled_image FILE: returns "ID REFERENCE" in REPLY. Fails if the bundle or its .sha256 file is missing.
bundled_image() {
  local file=$1 id reference
  [[ -r $file && -r $file.sha256 ]] || return 1
  read -r _ id reference <"$file.sha256" || return 1
  REPLY="$id $reference"
}

# is_bundle_intact FILE: tests whether a bundle matches its checksum.
is_bundle_intact() {
  local file=$1 checksum
  { read -r _ && read -r checksum _; } <"$file.sha256" || return 1
  [[ $(sha256sum <"$file") == "$checksum  -" ]]
}
