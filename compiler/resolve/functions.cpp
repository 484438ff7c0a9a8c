#include "compiler/resolve/functions.h"

#include <algorithm>
#include <array>

namespace herdc::sema {
namespace {

constexpr std::size_t variadic = 1000;

constexpr std::array function_signatures = {
    Function{"join", 2, 2, "join(list, separator)"},
    Function{"split", 2, 2, "split(string, separator)"},
    Function{"replace", 3, 3, "replace(string, from, to)"},
    Function{"upper", 1, 1, "upper(string)"},
    Function{"lower", 1, 1, "lower(string)"},
    Function{"pad", 2, 2, "pad(7, 5) is \"00007\""},
    Function{"contains", 2, 2, "contains(string, part)"},
    Function{"starts_with", 2, 2, "starts_with(string, part)"},
    Function{"ends_with", 2, 2, "ends_with(string, part)"},
    Function{"count", 1, 1, "count(list)"},
    Function{"sum", 1, 1, "sum(list)"},
    Function{"min", 1, variadic, "min(list) or min(a, b)"},
    Function{"max", 1, variadic, "max(list) or max(a, b)"},
    Function{"distinct", 1, 1, "distinct(list)"},
    Function{"sort", 1, 1, "sort(list)"},
    Function{"flatten", 1, 1, "flatten(list of lists)"},
    Function{"concat", 1, variadic, "concat(list, list)"},
    Function{"merge", 1, variadic, "merge(map, map)"},
    Function{"keys", 1, 1, "keys(map)"},
    Function{"values", 1, 1, "values(map)"},
    Function{"get", 3, 3, "get(map, key, default)"},
    Function{"any", 1, 1, "any(list of bools)"},
    Function{"all", 1, 1, "all(list of bools)"},
    Function{"div", 2, 2, "div(7, 2) is 3"},
    Function{"mod", 2, 2, "mod(7, 2) is 1"},
    Function{"floor", 1, 1, "floor(number)"},
    Function{"ceil", 1, 1, "ceil(number)"},
    Function{"quorum", 1, 1, "quorum(self.hosts)"},
    Function{"mib", 1, 1, "mib(2GiB) is 2048"},
    Function{"seconds", 1, 1, "seconds(2min) is 120"},
    Function{"cidr_host", 2, 2, "cidr_host(\"10.0.0.0/24\", 5) is \"10.0.0.5\""},
    Function{"yaml", 1, 1, "yaml(\"apps.yml\")"},
    Function{"json", 1, 1, "json(\"apps.json\")"},
    Function{"exists", 1, 1, "exists(NAME)"},
    Function{"at", 2, 2, "at(value, \"host\")"},
    Function{"artifact", 1, 1, "artifact(\"core/NAME.sh\")"},
    Function{"unordered", 1, 1, "unordered(value)"},
};

}  // namespace

const Function* find_function(std::string_view name) {
  const auto found = std::ranges::find(function_signatures, name, &Function::name);
  return found == function_signatures.end() ? nullptr : &*found;
}

std::vector<std::string> function_names() {
  std::vector<std::string> names;
  for (const auto& function : function_signatures) names.emplace_back(function.name);
  return names;
}

}  // namespace herdc::sema
