#include "tools/project/known_warnings.h"

#include <fmt/format.h>

#include <set>

#include "compiler/formats/artifact/advice.h"

namespace herdc::tools {
namespace {

bool is_of_comparison(const CheckedDiagnostic& found) {
  // Those have the highest codes.
  return found.diagnostic.code.number >= catalog::member_id_changed.code.number;
}

/// Identifies a warning across revisions, in which its location may differ.
std::string identity_across_revisions(const diagnostics::Diagnostic& warning) {
  auto identity = code_text(warning.code) + warning.message;
  for (const auto& note : warning.notes) identity += "\n" + note.text;
  return identity;
}

}  // namespace

void mark_known_warnings(ProjectCheck& now, ProjectCheck& before) {
  std::multiset<std::string> known;
  for (const auto& found : before.found) {
    const bool stays =
        is_of_comparison(found) || found.diagnostic.code.number == catalog::missing_secret_values.code.number;
    if (!stays) known.insert(identity_across_revisions(found.diagnostic));
  }
  std::erase_if(before.found, [](const CheckedDiagnostic& found) { return !is_of_comparison(found); });
  for (std::size_t i = 0; i < now.found.size(); ++i) {
    const auto& diagnostic = now.found[i].diagnostic;
    if (!is_error(diagnostic.code.severity) && known.extract(identity_across_revisions(diagnostic))) {
      now.known.insert(i);
    }
  }
}

std::string describe_known_warnings(std::size_t count) {
  if (count == 0) return "";
  return artifact::advice("note: {} not new; add `--verbose` to see all\n",
                          count == 1 ? "1 warning is" : fmt::format("{} warnings are", count));
}

}  // namespace herdc::tools
