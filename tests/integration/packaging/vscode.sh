#!/usr/bin/env bash
# The VS Code extension packages as the editor guide says, and the package has all that the extension loads.
set -euo pipefail
# shellcheck source=tests/harness/sandbox.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../harness/sandbox.sh"
PATH=$("$harness/conda.sh" node24):$PATH

WORK=$(mktemp -d)
trap 'rm -rf "$WORK"' EXIT
cp -r "$root/editors/vscode" "$WORK/source"
cd "$WORK/source"
npm install --ignore-scripts --no-audit --no-fund --loglevel=error
npm_config_ignore_scripts=true npm run package
python3 -m zipfile --extract herd.vsix "$WORK/package"
cd "$WORK/package/extension"
node --check extension.js
node -e 'require.resolve("vscode-languageclient/node"); require("vscode-languageserver-protocol/node")'
[[ -f syntaxes/herd.tmLanguage.json && -f language-configuration.json ]] || fail "the package lacks the grammar"
