#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

/// Parses YAML, JSON and CSV data files into values with source ranges. Scalars that YAML parsers interpret
/// differently, such as `no`, are errors.
namespace herdc::data {

/// A half-open range of byte offsets.
struct Range {
  std::uint32_t begin = 0;
  std::uint32_t end = 0;
};

struct Node {
  struct Number {
    std::string digits;  ///< the source spelling, such as "-12" or "1e3"
  };
  struct Entry;
  using List = std::vector<Node>;
  using Map = std::vector<Entry>;  ///< in source order, with unique keys
  /// `std::monostate` is null.
  std::variant<std::monostate, bool, Number, std::string, List, Map> data;
  Range range;
};
struct Node::Entry {
  std::string key;
  Range key_range;
  Node value;
};

struct ParseError {
  enum class Kind : std::uint8_t {
    malformed,      ///< `what` is the reason
    duplicate_key,  ///< `what` is the key, `other` the first one
    ambiguous,      ///< `what` is a scalar that YAML parsers interpret differently
  } kind;
  Range range;
  std::string what;
  std::string hint = {};
  Range other = {};
  std::string right = {};  ///< the suggested replacement
};

struct Document {
  Node root;
  std::vector<ParseError> errors;  ///< if not empty, `root` is invalid
};

/// Limits on nesting, and on the number of values that YAML aliases may expand to.
constexpr std::size_t max_depth = 64;
constexpr std::size_t max_copies = 100'000;

/// Parses `text`, which must be valid UTF-8 and smaller than 4 GiB. Errors are returned in the document.
Document parse_yaml(std::string_view text);
/// Parses `text` as JSON, under the same conditions as `parse_yaml`.
Document parse_json(std::string_view text);
/// Parses `text` as CSV with a header row, under the same conditions. The root is a list with one map for
/// each row that is not empty. The header decides the separator. An empty cell is null, and an unquoted
/// integer without leading zeros is a number.
Document parse_csv(std::string_view text);

}  // namespace herdc::data
