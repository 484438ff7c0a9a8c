#include <fmt/format.h>

#include <algorithm>
#include <sstream>
#include <utility>

#include "compiler/support/base/assert.h"
#include "compiler/support/base/json.h"
#include "compiler/support/base/memory_file_system.h"
#include "compiler/support/base/text.h"
#include "tests/fuzz/targets.h"
#include "tools/lsp/server.h"

namespace herdc::fuzz {
namespace {

std::string framed(const std::string& body) {
  return fmt::format("Content-Length: {}\r\n\r\n{}", body.size(), body);
}

/// Opens `text` without its first `@`, and sends each kind of request for that position.
std::string session(std::string text) {
  const auto cursor = std::min(text.find('@'), text.size());
  text.erase(cursor, 1);
  const auto before = split(std::string_view(text).substr(0, cursor), "\n");
  const auto position =
      fmt::format(R"({{"line": {}, "character": {}}})", before.size() - 1, before.back().size());
  const std::string document = R"("textDocument": {"uri": "file:///project/cluster.herd")";
  auto messages =
      framed(fmt::format(R"({{"method": "textDocument/didOpen", "params": {{{}, "text": {}}}}}}})", document,
                         json::write_line(text)));
  for (const auto* method : {"codeAction", "completion", "definition", "documentSymbol", "formatting",
                             "hover", "references", "rename", "signatureHelp"}) {
    messages +=
        framed(fmt::format(R"({{"id": 1, "method": "textDocument/{0}", "params": {{{1}}}, "position": {2},
        "range": {{"start": {2}, "end": {2}}}, "context": {{}}, "newName": "renamed"}}}})",
                           method, document, position));
  }
  return messages;
}

}  // namespace

void language_server(std::string_view input) {
  const auto messages = input.starts_with("Content-") ? std::string(input) : session(std::string(input));
  std::ostringstream out, log;
  platform::Environment environment{
      out,
      log,
      false,
      [](const std::string&) { return std::nullopt; },
      [](const std::string&) -> Result<std::unique_ptr<FileSystem>> {
        return std::unique_ptr<FileSystem>(std::make_unique<MemoryFileSystem>());
      },
      [](const std::vector<std::string>&) { return platform::ProgramResult{127, "", ""}; },
      [] { return 0.0; }};
  std::string_view unread = messages;
  lsp::serve({[&]() -> Result<std::string_view> { return std::exchange(unread, {}); },
              [&] { return !unread.empty(); }},
             environment);
  // The server catches its own assertions.
  HERDC_ASSERT(out.str().find(R"("code":-32603)") == std::string::npos &&
                   log.str().find("internal error") == std::string::npos,
               out.str() + log.str());
}

}  // namespace herdc::fuzz
