#include "compiler/frontend/resolve/functions.h"

#include <algorithm>
#include <array>

namespace herdc::sema {
namespace {

constexpr std::size_t variadic = 1000;

constexpr std::array function_signatures = {
    FunctionSignature{"join", 2, 2, "list, separator", "Joins the elements into a string."},
    FunctionSignature{"split", 2, 2, "string, separator", "Splits a string into a list."},
    FunctionSignature{"replace", 3, 3, "string, from, to", "Replaces every occurrence."},
    FunctionSignature{"upper", 1, 1, "string", "Converts ASCII letters to upper case."},
    FunctionSignature{"lower", 1, 1, "string", "Converts ASCII letters to lower case."},
    FunctionSignature{"url_encode", 1, 1, "string", "Percent-encodes a string or a secret."},
    FunctionSignature{"pad", 2, 2, "number, width", "Adds leading zeros to an integer."},
    FunctionSignature{"contains", 2, 2, "string, part", "Tests whether a string contains another."},
    FunctionSignature{"starts_with", 2, 2, "string, part", "Tests whether a string starts with another."},
    FunctionSignature{"ends_with", 2, 2, "string, part", "Tests whether a string ends with another."},
    FunctionSignature{"count", 1, 1, "value", "Returns the length of a list, map or string."},
    FunctionSignature{"sum", 1, 1, "list", "Adds numbers, sizes or durations."},
    FunctionSignature{"min", 1, variadic, "value, ...",
                      "Returns the smallest argument, or element of a list."},
    FunctionSignature{"max", 1, variadic, "value, ...",
                      "Returns the largest argument, or element of a list."},
    FunctionSignature{"distinct", 1, 1, "list", "Removes duplicates."},
    FunctionSignature{"sort", 1, 1, "list", "Sorts a list."},
    FunctionSignature{"flatten", 1, 1, "lists", "Makes one list from a list of lists."},
    FunctionSignature{"concat", 1, variadic, "list, ...", "Makes one list from several."},
    FunctionSignature{"merge", 1, variadic, "map, ...",
                      "Makes one map from several. Later ones take precedence."},
    FunctionSignature{"keys", 1, 1, "map", "Lists the keys in order."},
    FunctionSignature{"values", 1, 1, "map", "Lists the values, sorted by key."},
    FunctionSignature{"get", 3, 3, "map, key, default", "Returns an entry, or the default."},
    FunctionSignature{"any", 1, 1, "list", "Tests whether any boolean is true."},
    FunctionSignature{"all", 1, 1, "list", "Tests whether all booleans are true."},
    FunctionSignature{"div", 2, 2, "a, b", "Divides integers and rounds down."},
    FunctionSignature{"mod", 2, 2, "a, b", "Returns the remainder of `div`."},
    FunctionSignature{"floor", 1, 1, "number", "Rounds down."},
    FunctionSignature{"ceil", 1, 1, "number", "Rounds up."},
    FunctionSignature{"quorum", 1, 1, "members", "Returns the smallest majority of a list or a number."},
    FunctionSignature{"mib", 1, 1, "size", "Converts a size to a number of MiB."},
    FunctionSignature{"seconds", 1, 1, "duration", "Converts a duration to a number of seconds."},
    FunctionSignature{"cidr_host", 2, 2, "network, number", "Returns an address of a network."},
    FunctionSignature{"yaml", 1, 1, "path", "Reads a YAML file."},
    FunctionSignature{"json", 1, 1, "path", "Reads a JSON file."},
    FunctionSignature{"csv", 1, 1, "path", "Reads a CSV file."},
    FunctionSignature{"to_yaml", 1, 1, "value", "Formats a value as YAML."},
    FunctionSignature{"to_json", 1, 1, "value", "Formats a value as JSON."},
    FunctionSignature{"template", 1, 1, "path", "Reads a file and evaluates its interpolations."},
    FunctionSignature{"exists", 1, 1, "block", "Tests whether a block is enabled and not removed."},
    FunctionSignature{"at", 2, 2, "value, host", "Returns the value on one host."},
    FunctionSignature{"artifact", 1, 1, "path", "In a test, returns a generated file."},
    FunctionSignature{"unordered", 1, 1, "value", "Reads a value without a start dependency."},
};

}  // namespace

const FunctionSignature* find_function(std::string_view name) {
  const auto found = std::ranges::find(function_signatures, name, &FunctionSignature::name);
  return found == function_signatures.end() ? nullptr : &*found;
}

std::vector<std::string> function_names() {
  std::vector<std::string> names;
  for (const auto& function : function_signatures) names.emplace_back(function.name);
  return names;
}

}  // namespace herdc::sema
