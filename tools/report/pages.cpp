#include "tools/report/pages.h"

#include "herdc/embedded_diagnostic_pages.h"

namespace herdc::tools {

std::string_view page_of(const diagnostics::Code& code) {
  const auto name = diagnostics::code_text(code) + ".md";
  for (const auto& file : embedded::diagnostic_pages) {
    if (file.path == name) return file.bytes;
  }
  return {};
}

std::string title_of(const diagnostics::Code& code) {
  const auto text = page_of(code);
  const auto line = text.substr(0, text.find('\n'));
  return std::string(line.starts_with("# ") ? line.substr(2) : line);
}

}  // namespace herdc::tools
