# shellcheck shell=bash
# Checks of share/doc/herdc, which the Debian package and the tarball both have. PREFIX contains bin/ and share/.

# assert_manual PREFIX: the links that herdc prints lead to installed pages, and so do those of the user's guides.
assert_manual() {
  local herdc=$1/bin/herdc manual text link page
  local -a codes
  manual=$(realpath "$1/share/doc/herdc/docs")
  mapfile -t codes < <("$herdc" explain | cut -d : -f 1)
  text=$("$herdc" explain "${codes[@]}" && "$herdc" reference service service_upgrade.gate)
  for page in concepts/networking.md reference/grammar.md concepts/rolling-updates.md diagnostics/HERD; do
    [[ $text == *"$manual/$page"* ]] || fail "herdc prints no link to $manual/$page"
  done
  # shellcheck disable=SC2016 # the backticks are literal
  while read -r link; do
    [[ $link == "$manual"/* && -s $link ]] || fail "herdc prints a dead link: $link"
  done < <(grep -oP '(\]\(|`(?=[\w./-]*docs/))\K[^`)# ]+\.md' <<<"$text")
  while IFS=: read -r page link; do
    [[ -e ${page%/*}/$link ]] || fail "$page has a dead link: $link"
  done < <(grep -roP '\]\(\K[\w./-]+(?=[#)])' "$manual"/{index.md,tutorial,how-to,reference,concepts,diagnostics})
}

# assert_licenses PREFIX: the licenses include those of the static and the header-only libraries, and their full texts.
assert_licenses() {
  local directory=$1/share/doc/herdc/third-party name
  for name in libantlr4-runtime libarchive libc6 libcli11 libfmt libre2 libstdc++6 nettle nlohmann-json3; do
    grep -qi copyright "$directory/$name" || fail "the license of $name is missing"
  done
  grep -q 'Boost Software License' "$directory"/libboost* || fail "the license of Boost is missing"
  grep -q '^glibc=' "$directory/README" || fail "the source of glibc is not named"
  while read -r name; do
    [[ -s $directory/$name ]] || fail "a license refers to $name, which is missing"
  done < <(grep -rhoP 'common-licenses/[\w.-]*\w' "$directory")
}
