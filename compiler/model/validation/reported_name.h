#pragma once

#include <algorithm>
#include <string>
#include <string_view>
#include <vector>

#include "compiler/support/base/assert.h"

/// The names in the answers of a host, which is not trusted.
namespace herdc {

/// Each syntax also admits the empty string and "-", which mean a missing value.
enum class NameSyntax {
  name,       ///< of a host, a service, a container, a secret or a revision: "ops1.example.com"
  reference,  ///< several names and their separators: "ghcr.io/acme/web:1", "/shop", "host:80=10.0.0.1:81"
  volume,     ///< a name, or an absolute path without control characters, which still needs quotes in a shell
  resource,   ///< any of those
};

bool has_syntax(const std::string& text, NameSyntax syntax);

/// Tests each string of a collection.
template <class Strings>
  requires std::same_as<typename Strings::value_type, std::string>
bool has_syntax(const Strings& strings, NameSyntax syntax) {
  return std::ranges::all_of(strings, [&](const std::string& text) { return has_syntax(text, syntax); });
}

/// A string, or a list of them, that can be read like any other, but is assigned only values with `syntax`.
template <class Value, NameSyntax syntax>
class Reported : public Value {
 public:
  Reported() = default;

  /// Assigns a value from a host. Returns false, and changes nothing, if it is invalid.
  [[nodiscard]] bool parse(Value value) {
    if (!has_syntax(value, syntax)) return false;
    Value::operator=(std::move(value));
    return true;
  }

  /// Assigns a value that is known to be valid.
  Reported& operator=(Value value) {
    const bool is_valid = parse(std::move(value));
    HERDC_ASSERT(is_valid, "a name from a host must be parsed");
    return *this;
  }
};

using ReportedName = Reported<std::string, NameSyntax::name>;
using ReportedReference = Reported<std::string, NameSyntax::reference>;
using ReportedVolume = Reported<std::string, NameSyntax::volume>;
using ReportedResource = Reported<std::string, NameSyntax::resource>;
using ReportedNames = Reported<std::vector<std::string>, NameSyntax::name>;
using ReportedReferences = Reported<std::vector<std::string>, NameSyntax::reference>;
using ReportedVolumes = Reported<std::vector<std::string>, NameSyntax::volume>;

}  // namespace herdc
