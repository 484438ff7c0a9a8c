#!/usr/bin/env bash
# Checks the contents and dependencies of the Debian package, and runs the packaged herdc. `tests/fresh.sh --package`
# installs it on a minimal Debian.
set -euo pipefail
# shellcheck source=tests/harness/sandbox.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../harness/sandbox.sh"
# shellcheck source=tests/integration/packaging/documents.sh
source "$integration/packaging/documents.sh"

require cpack dpkg-deb dpkg-shlibdeps file mandoc
require_herdc
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
build=$(dirname "$HERDC")
cpack --config "$build/CPackConfig.cmake" -B "$work" >"$work/log" 2>&1 || fail "$(tail -n 20 "$work/log")"
packages=("$work"/herdc_*.deb)
((${#packages[@]} == 1)) || fail "one package was expected: ${packages[*]}"
dpkg-deb --extract "${packages[0]}" "$work/root"
for file in bin/herdc share/man/man1/herdc.1.gz share/bash-completion/completions/herdc \
  share/zsh/vendor-completions/_herdc share/fish/vendor_completions.d/herdc.fish share/doc/herdc/copyright; do
  [[ -s $work/root/usr/$file ]] || fail "/usr/$file is missing"
done
depends=$(dpkg-deb --field "${packages[0]}" Depends)
for library in libc6 libnettle libmimalloc libutf8proc zlib1g libzstd; do
  [[ $depends == *"$library"* ]] || fail "it does not depend on $library: $depends"
done
mkdir "$work/shop"
XDG_CONFIG_HOME=$work/config "$work/root/usr/bin/herdc" init "$work/shop" --hosts 10.0.0.1 >/dev/null
(cd "$work/shop" && "$work/root/usr/bin/herdc" build --quiet)
[[ -s $(find "$work/shop/generated" -name herd.manifest.json) ]] || fail "the installed herdc wrote nothing"
assert_manual "$work/root/usr"
assert_licenses "$work/root/usr"
page=$(gzip -dc "$work/root/usr/share/man/man1/herdc.1.gz" | mandoc -T utf8)
[[ $page == *'infrastructure-as-code compiler'* ]] || fail "no manual page: ${page:0:300}"
printf '%s: %s\n' "$(basename "${packages[0]}")" "$depends"
