#include "tools/report/pages.h"

#include <filesystem>

#include "compiler/support/base/text.h"
#include "compiler/support/platform/system.h"
#include "herdc/embedded_diagnostic_pages.h"

namespace herdc::tools {
namespace {

/// Returns the directory, with a final slash, in which cmake/manual.sh has installed docs/, or "".
std::string installed_manual() {
  std::error_code error;
  const auto program = std::filesystem::canonical(platform::own_executable(), error);
  const auto directory = program.parent_path().parent_path() / "share/doc/herdc/";
  return !error && std::filesystem::exists(directory / "docs/index.md", error) ? directory.string() : "";
}

}  // namespace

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

std::string with_installed_paths(std::string_view text) {
  static const auto manual = installed_manual();
  return replace_all(replace_all(text, "`docs/", "`" + manual + "docs/"), "](docs/", "](" + manual + "docs/");
}

std::string linked_page_of(const diagnostics::Code& code) {
  const auto page = replace_all(page_of(code), "](../", "](docs/");
  return with_installed_paths(replace_all(page, "](HERD", "](docs/diagnostics/HERD"));
}

}  // namespace herdc::tools
