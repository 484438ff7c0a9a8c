-- Starts `herdc lsp` in Neovim 0.7 or later. Vim does not read this file. `vim.g.herd_lsp = false` turns it off.
if vim.g.herd_lsp == false or vim.fn.executable("herdc") == 0 then return end

-- One server handles all projects.
if not (vim.g.herd_client and vim.lsp.get_client_by_id(vim.g.herd_client)) then
  local config = { name = "herdc", cmd = { "herdc", "lsp" } }
  vim.g.herd_client = vim.lsp.start and vim.lsp.start(config) or vim.lsp.start_client(config)
end
vim.lsp.buf_attach_client(0, vim.g.herd_client)
vim.bo.omnifunc = "v:lua.vim.lsp.omnifunc"

if vim.lsp.codelens.enable then
  vim.lsp.codelens.enable(true, { bufnr = 0 })
else
  vim.api.nvim_create_autocmd({ "BufWritePost", "CursorHold" }, { buffer = 0, callback = function() vim.lsp.codelens.refresh({ bufnr = 0 }) end })
end
