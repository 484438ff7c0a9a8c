#include "compiler/resolve/duplicate_names.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>

namespace herdc::sema {
namespace {

/// Two of them would clash in more than their name: in machines, ports or data.
bool is_one_of_a_kind(const NameEntry& entry) {
  using schema::BlockType;
  constexpr std::array kinds = {BlockType::service, BlockType::app,     BlockType::proxy, BlockType::machines,
                                BlockType::slaves,  BlockType::cluster, BlockType::policy};
  return entry.kind == NameEntry::Kind::declaration &&
         std::find(kinds.begin(), kinds.end(), entry.blueprint->kind) != kinds.end();
}

/// Names of blocks have dashes, those of values `_`.
std::string free_name(const std::string& name, const Names& names, const NameEntry& entry) {
  const auto sign = entry.blueprint != nullptr ? '-' : '_';
  auto number = 2;
  while (names.contains(fmt::format("{}{}{}", name, sign, number))) ++number;
  return fmt::format("{}{}{}", name, sign, number);
}

}  // namespace

/// Mostly a copy that has kept the name: its author wants both.
void report_duplicate(const ast::Name& name, const Names& names, const NameEntry& entry,
                      DiagnosticSink& sink) {
  const auto other = free_name(name.text, names, entry);
  sink.report(catalog::duplicate_name, name.span, name.text)
      .with_note(names.find(name.text)->second.span, "it is declared here first")
      .with_hint(fmt::format(
          "all that is declared shares one set of names: give this another one, such as `{}`", other))
      .with_fix(is_one_of_a_kind(entry) ? diagnostics::Fix{}
                                        : diagnostics::replacement_fix(name.span, other));
}

}  // namespace herdc::sema
