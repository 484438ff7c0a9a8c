# shellcheck shell=bash
# Images in files, for hosts without a registry. images/bundle/KEY-ID.tar is the output of `docker save`. KEY is IMAGE
# or IMAGE@arm64, and ID has the first 12 digits of the image's ID, so an earlier commit finds its own build. The
# .sha256 file of a bundle has two lines: "# ID REFERENCE", and the checksum in the format of sha256sum.

# bundle_of REFERENCE ID ARCHITECTURE: prints the path of a build's bundle.
bundle_of() {
  local name=${1##*/} digits=${2#*:} suffix=@$3
  printf '%s/images/bundle/%s%s-%s.tar' "$generated_directory" "${name%%[:@]*}" "${suffix%@amd64}" "${digits:0:12}"
}

# bundled_image FILE: returns the ID of the image in REPLY. Fails if the bundle or its .sha256 file is missing.
bundled_image() {
  local file=$1
  [[ -r $file && -r $file.sha256 ]] || return 1
  read -r _ REPLY _ <"$file.sha256"
}

# is_bundle_intact FILE: tests whether a bundle matches its checksum.
is_bundle_intact() {
  local file=$1 checksum
  { read -r _ && read -r checksum _; } <"$file.sha256" || return 1
  [[ $(sha256sum <"$file") == "$checksum  -" ]]
}
