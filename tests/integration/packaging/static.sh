#!/usr/bin/env bash
# The herdc in the tarball compiles every example in a root directory that has no other file of the operating system,
# and generates the same files as the dynamically linked one.
set -euo pipefail
# shellcheck source=tests/harness/sandbox.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../harness/sandbox.sh"
# shellcheck source=tests/integration/packaging/documents.sh
source "$integration/packaging/documents.sh"

require_herdc
isolate "$@"

version=$("$HERDC" --version | cut -d ' ' -f 2)
bare=$WORK/root
mkdir -p "$bare" "$WORK/dynamic"
tar --extract --directory "$bare" --strip-components=1 \
  --file "$(dirname "$HERDC")/herdc-$version-linux-$(uname -m).tar.gz"
for file in man/man1/herdc.1 bash-completion/completions/herdc doc/herdc/LICENSE; do
  [[ -s $bare/share/$file ]] || fail "share/$file is missing"
done
assert_manual "$bare"
assert_licenses "$bare"
cat >"$WORK/herdc" <<END
#!/bin/sh
exec env -i "$(command -v chroot)" "$bare" /bin/herdc "\$@"
END
chmod 0755 "$WORK/herdc"

cp -r "$root/examples" "$WORK/dynamic/"
rm -rf "$WORK"/dynamic/examples/*/generated
cp -r "$WORK/dynamic/examples" "$bare/"
cd "$WORK/dynamic"
for herd in examples/*/cluster.herd; do
  "$root/examples/build.sh" "$WORK/herdc" "${herd%/*}" --locked >"$WORK/out" 2>&1 || fail "$herd: $(cat "$WORK/out")"
  "$root/examples/build.sh" "$HERDC" "${herd%/*}" --locked >"$WORK/out" 2>&1 || fail "$herd: $(cat "$WORK/out")"
  [[ -d $bare/${herd%/*}/generated ]] || fail "$herd: nothing was generated"
done
diff --recursive "$WORK/dynamic/examples" "$bare/examples" || fail "the generated files differ"

log "errors are reported, which needs exceptions to work in a static executable"
printf 'select = [\n' >"$bare/examples/one-machine/herd.toml"
status=0
"$WORK/herdc" check examples/one-machine/cluster.herd 2>"$WORK/out" || status=$?
{ ((status == 2)) && grep -q herd.toml "$WORK/out"; } || fail "exit status $status: $(cat "$WORK/out")"
