#include "tools/import/list_inventory.h"

#include "compiler/support/base/text.h"
#include "tools/import/local_files.h"

namespace herdc::importer {
namespace {

/// Returns the warning that says why a file is invalid, on one line and without the quoted source, or "".
/// Each plugin that tries the file prints one: `auto` first and only for YAML, and `ini` last.
std::string parse_warning(const std::string& errors) {
  std::string chosen;
  for (const auto& warning : split(replace_all(errors, "\nERROR!", "\n\n"), "[WARNING]:")) {
    auto text = replace_all(replace_all(warning.substr(0, warning.find("\n\n")), "-\n", "-"), "\n", " ");
    if (text.find("Failed to parse") == std::string::npos) continue;
    chosen = trim(text.substr(0, text.find(", but may be elsewhere")), " *");
    if (replace_all(text, "'", "").find("with auto plugin") != std::string::npos) break;
  }
  return chosen;
}

}  // namespace

Result<std::string> list_inventory(const std::vector<std::string>& sources,
                                   platform::Environment& environment) {
  // By default, Ansible takes an invalid inventory for an empty one. It does not start without a UTF-8
  // locale.
  std::vector<std::string> words{"env",
                                 "ANSIBLE_INVENTORY_ANY_UNPARSED_IS_FAILED=true",
                                 "ANSIBLE_INVENTORY_UNPARSED_FAILED=true",
                                 "LC_ALL=C.UTF-8",
                                 "ansible-inventory",
                                 "--list"};
  for (const auto& source : sources) words.push_back("--inventory=" + source);
  const auto result = environment.run(words);
  if (result.exit_code == 127) return Failure{"`ansible-inventory` is required"};
  if (const auto warning = parse_warning(result.errors); result.exit_code != 0 && !warning.empty()) {
    return Failure{warning};
  }
  return output_of(result);
}

}  // namespace herdc::importer
