#include "compiler/frontend/resolve/functions.h"

#include <algorithm>
#include <array>

namespace herdc::sema {
namespace {

constexpr std::size_t variadic = 1000;

constexpr std::array function_signatures = {
    FunctionSignature{"join", 2, 2, "join(list, separator)"},
    FunctionSignature{"split", 2, 2, "split(string, separator)"},
    FunctionSignature{"replace", 3, 3, "replace(string, from, to)"},
    FunctionSignature{"upper", 1, 1, "upper(string)"},
    FunctionSignature{"lower", 1, 1, "lower(string)"},
    FunctionSignature{"url_encode", 1, 1, "url_encode(string or secret)"},
    FunctionSignature{"pad", 2, 2, "pad(7, 5) is \"00007\""},
    FunctionSignature{"contains", 2, 2, "contains(string, part)"},
    FunctionSignature{"starts_with", 2, 2, "starts_with(string, part)"},
    FunctionSignature{"ends_with", 2, 2, "ends_with(string, part)"},
    FunctionSignature{"count", 1, 1, "count(list)"},
    FunctionSignature{"sum", 1, 1, "sum(list)"},
    FunctionSignature{"min", 1, variadic, "min(list) or min(a, b)"},
    FunctionSignature{"max", 1, variadic, "max(list) or max(a, b)"},
    FunctionSignature{"distinct", 1, 1, "distinct(list)"},
    FunctionSignature{"sort", 1, 1, "sort(list)"},
    FunctionSignature{"flatten", 1, 1, "flatten(list of lists)"},
    FunctionSignature{"concat", 1, variadic, "concat(list, list)"},
    FunctionSignature{"merge", 1, variadic, "merge(map, map)"},
    FunctionSignature{"keys", 1, 1, "keys(map)"},
    FunctionSignature{"values", 1, 1, "values(map)"},
    FunctionSignature{"get", 3, 3, "get(map, key, default)"},
    FunctionSignature{"any", 1, 1, "any(list of bools)"},
    FunctionSignature{"all", 1, 1, "all(list of bools)"},
    FunctionSignature{"div", 2, 2, "div(7, 2) is 3"},
    FunctionSignature{"mod", 2, 2, "mod(7, 2) is 1"},
    FunctionSignature{"floor", 1, 1, "floor(number)"},
    FunctionSignature{"ceil", 1, 1, "ceil(number)"},
    FunctionSignature{"quorum", 1, 1, "quorum(self.hosts)"},
    FunctionSignature{"mib", 1, 1, "mib(2GiB) is 2048"},
    FunctionSignature{"seconds", 1, 1, "seconds(2min) is 120"},
    FunctionSignature{"cidr_host", 2, 2, "cidr_host(\"10.0.0.0/24\", 5) is \"10.0.0.5\""},
    FunctionSignature{"yaml", 1, 1, "yaml(\"apps.yml\")"},
    FunctionSignature{"json", 1, 1, "json(\"apps.json\")"},
    FunctionSignature{"csv", 1, 1, "csv(\"hosts.csv\")"},
    FunctionSignature{"to_yaml", 1, 1, "to_yaml(value)"},
    FunctionSignature{"to_json", 1, 1, "to_json(value)"},
    FunctionSignature{"template", 1, 1, "template(\"nginx.conf\")"},
    FunctionSignature{"exists", 1, 1, "exists(NAME)"},
    FunctionSignature{"at", 2, 2, "at(value, \"host\")"},
    FunctionSignature{"artifact", 1, 1, "artifact(\"core/NAME.sh\")"},
    FunctionSignature{"unordered", 1, 1, "unordered(value)"},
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
