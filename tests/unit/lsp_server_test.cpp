#include <fmt/format.h>

#include <sstream>

#include "compiler/support/base/assert.h"
#include "compiler/support/base/memory_file_system.h"
#include "tests/unit/catch.h"
#include "tools/lsp/server.h"

namespace herdc {
namespace {

std::string framed(std::string_view body) {
  return fmt::format("Content-Length: {}\r\n\r\n{}", body.size(), body);
}

std::string definition_request(int id) {
  return framed(fmt::format(R"({{"id": {}, "method": "textDocument/definition", "params": {{"textDocument":
    {{"uri": "file:///project/cluster.herd"}}, "position": {{"line": 1, "character": 8}}}}}})",
                            id));
}

TEST_CASE("an internal error fails one request, and the server answers the next") {
  const auto messages = framed(R"({"method": "textDocument/didOpen", "params": {"textDocument":
    {"uri": "file:///project/cluster.herd", "text": "let a = 1\nlet b = a\n"}}})") +
                        definition_request(1) + definition_request(2);
  std::ostringstream out;
  platform::Environment environment{out, out, false, {}, {}, {}, {}};
  bool has_failed = false;
  environment.open = [&](const std::string&) -> Result<std::unique_ptr<FileSystem>> {
    HERDC_ASSERT(std::exchange(has_failed, true), "a bug");
    return std::unique_ptr<FileSystem>(std::make_unique<MemoryFileSystem>());
  };
  std::size_t sent = 0;  // one byte at a time, which also splits the headers
  const auto read = [&]() -> Result<std::string_view> {
    return std::string_view(messages).substr(sent++, 1);
  };
  CHECK(lsp::serve({read, [] { return true; }}, environment) == 1);
  CHECK(out.str().find(R"("code":-32603,"message":"herdc: internal error)") != std::string::npos);
  CHECK(out.str().find(R"("id":2,"jsonrpc":"2.0","result":[{"range":{"end":{"character":5,"line":0})") !=
        std::string::npos);
}

}  // namespace
}  // namespace herdc
