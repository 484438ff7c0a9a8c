#include "compiler/support/diagnostics/catalog.h"

#include <algorithm>
#include <array>

#include "compiler/support/base/text.h"

namespace herdc::diagnostics {
namespace {

constexpr std::array codes = {
#define DIAGNOSTIC(number, severity, name, text, ...) catalog::name.code,
#include "compiler/support/diagnostics/catalog/all.def"
#undef DIAGNOSTIC
};

constexpr bool ascending() {
  for (std::size_t i = 1; i < codes.size(); ++i) {
    if (codes[i - 1].number >= codes[i].number) return false;
  }
  return true;
}
static_assert(ascending(), "the catalog must be sorted by code, without duplicates");

}  // namespace

std::span<const Code> all_codes() {
  return codes;
}

std::string code_text(const Code& code) {
  return fmt::format("HERD{:04}", code.number);
}

std::optional<Code> find_code(std::string_view text) {
  const auto wanted = to_upper(text);
  const auto found =
      std::find_if(codes.begin(), codes.end(), [&](const Code& c) { return code_text(c) == wanted; });
  if (found == codes.end()) return std::nullopt;
  return *found;
}

}  // namespace herdc::diagnostics
