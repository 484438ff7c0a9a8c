#pragma once

#include <array>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "compiler/model/schema/foreign_fields.h"
#include "compiler/support/base/text.h"

namespace herdc::marathon {

/// A Marathon version.
struct Version {
  std::array<int, 3> numbers{};
  constexpr auto operator<=>(const Version&) const = default;
};
/// Parses "1.10.17". A missing patch number means the latest release of that line, which is what a package
/// installs.
Version parse_version(std::string_view text);

inline constexpr Version networks_since{{1, 5, 0}};       ///< `networks` and `container.portMappings`
inline constexpr Version port_names_since{{1, 1, 0}};     ///< `portDefinitions` and port names
inline constexpr Version mesos_checks_since{{1, 4, 0}};   ///< the `MESOS_*` health check protocols
inline constexpr Version unreachable_since{{1, 4, 0}};    ///< `unreachableStrategy`
inline constexpr Version is_constraint_since{{1, 5, 0}};  ///< the constraint operator IS
inline constexpr Version over_capacity_since{{0, 9, 0}};  ///< upgradeStrategy.maximumOverCapacity

/// The schema of one field of Marathon's API, loaded from data/app_fields.tsv.
struct ApiField {
  std::string name;  ///< the member's name, or the name of a union variant
  std::string type;  ///< "string", "integer", "number", "boolean", "object", "array", "union"
  bool required = false;
  std::optional<double> minimum, maximum;                 ///< of a number
  std::optional<std::size_t> min_size, max_size;          ///< in characters or in elements
  bool unique = false;                                    ///< duplicate elements are not allowed
  std::vector<std::string> choices;                       ///< the allowed values of an enum
  std::string grammar;                                    ///< the name of a string's syntax, or ""
  std::string since, until;                               ///< the supported versions; `until` may be ""
  Version first, last;                                    ///< `since` and `until`, parsed
  std::vector<std::string> required_members;              ///< sorted
  std::map<std::string, ApiField, BytewiseLess> members;  ///< of an object
  std::vector<ApiField> element;   ///< one entry for an array or a map; otherwise empty
  std::vector<ApiField> variants;  ///< of a union

  bool is_map() const { return !element.empty() && type == "object"; }
  /// Returns the names of the members in snake case, as they are written in `marathon { … }`.
  std::vector<std::string> member_names() const;
};

/// Returns the schema of an app definition.
const ApiField& app_schema();

/// Returns the app field that sets the API field at `path`: "upgrade" for "upgradeStrategy". Such API fields
/// are not allowed in `marathon { … }`, where they would bypass the checks of the app field.
std::optional<std::string_view> typed_field_for(std::string_view path);

/// Converts `backoff_seconds` to `backoffSeconds`.
std::string camel_case(std::string_view snake);
using schema::snake_case;

}  // namespace herdc::marathon
