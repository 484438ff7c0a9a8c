#!/usr/bin/env bash
# Regenerates docs/editor.png from a real Neovim. Needs the Debian packages neovim, xvfb, xterm, imagemagick and
# fonts-dejavu-core, and build/release/herdc.
set -euo pipefail
root=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cp -r "$root/examples/web" "$work/web"
cd "$work/web"
git init --quiet && git add --all && git -c user.name=herd -c user.email=herd@example.com commit --quiet --message first
sed -i 's/memory = 256MiB/memory = 512MiB/; s/^  cpus   = 1$/&\n  labels { address = host.address }/' cluster.herd

cat >"$work/show.lua" <<'END'
vim.cmd("set number nowrap termguicolors laststatus=0 noruler | colorscheme slate")
vim.cmd("highlight Normal guibg=#1e2127 | highlight NormalFloat guibg=#353b45 | highlight LspCodeLens guifg=#e5c07b")
vim.wait(10000, function() return vim.lsp.get_client_by_id(vim.g.herd_client).initialized end)
vim.lsp.codelens.refresh()
vim.wait(10000, function() return #vim.lsp.codelens.get(0) > 0 end)
vim.fn.search("^service web")
vim.cmd("normal! zt2\25")
vim.fn.search("address =")
vim.lsp.buf.hover()
vim.defer_fn(function()
  vim.fn.system({ "import", "-window", "root", "-strip", vim.env.PICTURE })
  vim.cmd("qall!")
end, 3000)
END
PATH=$root/build/release:$PATH PICTURE=$root/docs/editor.png LC_ALL=C.UTF-8 xvfb-run --auto-servernum \
  --server-args='-screen 0 964x450x24' xterm -fa 'DejaVu Sans Mono' -fs 12 -geometry 96x23+0+0 -bg '#1e2127' -bw 0 \
  -e nvim --clean -n --cmd "set runtimepath^=$root/editors/vim" cluster.herd \
  -c "autocmd VimEnter * luafile $work/show.lua"
