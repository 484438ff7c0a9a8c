#include "compiler/model/relocations.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <map>

#include "compiler/model/tables.h"
#include "compiler/model/views.h"
#include "compiler/model/workloads.h"
#include "compiler/support/base/text.h"

namespace herdc::model {
namespace {

/// The values of `previous.data`, in the order of `Relocation::Action`.
constexpr std::array<std::string_view, 3> relocation_actions = {"move", "restore", "leave"};

/// Returns the locations at which services write to each volume.
std::map<DeclId, DataLocations> written_locations(const Model& model) {
  std::map<DeclId, DataLocations> locations;
  const auto by_host = mounts_by_host(model);
  for (std::uint32_t i = 0; i < by_host.size(); ++i) {
    for (const auto& mount : by_host[i]) {
      if (!mount.read_only) locations[mount.volume].insert({model.hosts[HostId{i}].name, mount.path});
    }
  }
  return locations;
}

}  // namespace

std::string Relocation::text() const {
  std::vector<std::string> literals;
  for (const auto& location : from) {
    literals.push_back('"' + replace_all(replace_all(location.text(), "\\", "\\\\"), "\"", "\\\"") + '"');
  }
  return fmt::format("previous {{ at = [{}], data = \"{}\" }}", join(literals, ", "), to_text(action));
}

std::string_view to_text(Relocation::Action action) {
  return relocation_actions.at(static_cast<std::size_t>(action));
}

std::vector<Relocation> relocations_of(const Model& model) {
  std::vector<Relocation> relocations;
  for (const auto volume : all<VolumeView>(model)) {
    const auto previous = volume.previous();
    if (!previous) continue;
    DataLocations from;
    for (const auto location : previous.at()) {
      const auto colon = location->find(':');
      from.insert({location->substr(0, colon), location->substr(colon + 1)});
    }
    const auto action = std::ranges::find(relocation_actions, *previous.data()) - relocation_actions.begin();
    const auto written = derived(model, written_locations);
    const auto to = written->find(model.id_of(*volume));
    relocations.push_back({volume->name, static_cast<Relocation::Action>(action), std::move(from),
                           to == written->end() ? DataLocations() : to->second, previous.span()});
  }
  return relocations;
}

}  // namespace herdc::model
