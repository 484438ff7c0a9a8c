#include "compiler/backend/docker/flag_table.h"

#include <map>
#include <string>

#include "compiler/runtime/runtime.h"
#include "compiler/support/base/text.h"

namespace herdc::docker {
namespace {

using FlagTable = std::map<std::string, FlagKind, std::less<>>;

FlagTable read_flag_table() {
  const FlagTable kinds = {{"named", FlagKind::named},
                           {"list", FlagKind::list},
                           {"update", FlagKind::update},
                           {"raise", FlagKind::raise}};
  FlagTable table;
  for (const auto& line : split(runtime::file("docker/flags.tsv"), "\n")) {
    if (line.empty() || line.starts_with('#')) continue;
    const auto columns = split(line, "\t");
    table.emplace(columns.at(0), kinds.at(columns.at(1)));
  }
  return table;
}

}  // namespace

FlagKind kind_of_flag(std::string_view name) {
  static const auto table = read_flag_table();
  const auto found = table.find(name);
  return found == table.end() ? FlagKind::single : found->second;
}

}  // namespace herdc::docker
