-- Uses each feature as a person would, and checks what Neovim then shows. An error leaves the script before `qall!`.
local main = vim.api.nvim_get_current_buf()

local function text(buffer) return table.concat(vim.api.nvim_buf_get_lines(buffer or 0, 0, -1, false), "\n") end
local function has(haystack, needle) return haystack:find(needle, 1, true) ~= nil end
local function await(what, condition) assert(vim.wait(20000, condition, 10), "timed out: " .. what) end

local function go(pattern)
  vim.api.nvim_set_current_buf(main)
  vim.fn.cursor(1, 1)
  assert(vim.fn.search(pattern, "c") > 0, pattern)
end

local function await_popup(needle)
  await(needle, function()
    for _, window in ipairs(vim.api.nvim_list_wins()) do
      if vim.api.nvim_win_get_config(window).relative ~= "" and has(text(vim.api.nvim_win_get_buf(window)), needle) then
        vim.api.nvim_win_close(window, true)
        return true
      end
    end
  end)
end

local function await_list(needle)
  await(needle, function() return has(vim.inspect({ vim.fn.getqflist(), vim.fn.getloclist(0) }), needle) end)
  vim.cmd("cclose | lclose")
  vim.fn.setqflist({})
end

local function choose(title)
  vim.ui.select = function(items, options, on_choice)
    for _, item in ipairs(items) do
      if has(options.format_item(item), title) then return on_choice(item) end
    end
  end
end

local function await_diagnostics(count)
  await(count .. " diagnostics", function() return #vim.diagnostic.get(main) == count end)
  return vim.diagnostic.get(main)[1]
end

-- Diagnostics, after an emoji, and their code actions.
vim.cmd([[%s/(db\.name/(dbb.name/]])
local found = await_diagnostics(1)
assert(vim.fn.getline(found.lnum + 1):sub(found.col + 1, found.end_col) == "dbb", vim.inspect(found))
go("dbb")
choose("db")
vim.lsp.buf.code_action()
await_diagnostics(0)
vim.cmd("g/allow HERD4211/d")
vim.fn.cursor(await_diagnostics(1).lnum + 1, 1)
choose("suppress")
vim.lsp.buf.code_action()
await("the suppression", function() return has(text(), 'because ""') end)
vim.cmd([[%s/because ""/because "this is a test"/]])
await_diagnostics(0)

go([[\(memory   = \)\@<=size]])
vim.lsp.buf.hover()
await_popup("size = 1GiB")

vim.lsp.buf.references()
await_list("param size")

go("memory")
vim.lsp.buf.implementation()
await("a generated line", function() return has(vim.api.nvim_get_current_line(), "--memory=1g") end)

go("use")
vim.lsp.buf.document_symbol()
await_list("web")

go([[\(postgres\.\)\@<=server]])
vim.lsp.buf.definition()
await("the standard library", function() return has(vim.api.nvim_get_current_line(), "component service server") end)

go("use")
vim.cmd("%s/😀/hello/")
vim.lsp.codelens.refresh()
await("a code lens", function() return has(vim.inspect(vim.lsp.codelens.get(main)), "replaces 3 containers") end)

vim.cmd("%s/cpus     = 1/cpus=1/")
local format = vim.lsp.buf.format or vim.lsp.buf.formatting_sync
format()
await("formatting", function() return has(text(), "cpus     = 1") end)

go("greeting")
vim.lsp.buf.rename("title")
await("the rename", function() return vim.fn.bufnr("parts.herd") > 0 and has(text(vim.fn.bufnr("parts.herd")), "param title") end)

vim.fn.append("$", "let port = max(1, db.ports. ")
go([[\(db\.ports\.\)\@<= $]])
vim.lsp.buf.signature_help()
await_popup("max(value, ...)")
local answers = vim.lsp.buf_request_sync(main, "textDocument/completion", vim.lsp.util.make_position_params(0, "utf-16"), 60000)
local _, answer = next(answers)
vim.lsp.util.apply_text_edits({ answer.result[1].textEdit }, main, "utf-16")
assert(has(vim.api.nvim_get_current_line(), "db.ports.sql"), vim.api.nvim_get_current_line())

vim.cmd("qall!")
