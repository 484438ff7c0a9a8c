#include "compiler/plan/service_names.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <vector>

#include "compiler/plan/by_name.h"

namespace herdc::plan {
namespace {

namespace service_field = schema::field::service;

/// Services of one side that the other one does not have.
std::vector<model::DeclId> only_in(const model::Model& model, const model::Model& other) {
  auto services = model.of_kind(schema::BlockType::service);
  std::erase_if(services, [&](auto id) { return find(other, schema::BlockType::service, model[id].name); });
  return services;
}

/// What a service runs, and where that keeps its data: what another name does not change.
std::vector<std::string> nature_of(const model::Model& model, model::DeclId id) {
  const auto& service = model[id];
  const auto* provides = model::find_text(service, service_field::provides);
  std::vector<std::string> nature{model[model::reference(service, service_field::image)].path,
                                  provides == nullptr ? "" : *provides};
  for (const auto& [place, mount] : model::map(service, service_field::mounts)) nature.push_back(place);
  return nature;
}

using Readers = std::set<std::pair<schema::BlockType, std::string>>;

Readers readers_of(const model::Model& model, model::DeclId service) {
  Readers readers;
  for (const auto& edge : model.edges)
    if (edge.to == service) readers.emplace(model[edge.from].kind, model[edge.from].name);
  return readers;
}

bool share_one(const Readers& some, const Readers& others) {
  return std::any_of(some.begin(), some.end(), [&](const auto& reader) { return others.contains(reader); });
}

/// Those that are like a service that is gone. Who read that one, and is still there, knows which it is.
std::vector<model::DeclId> successors_of(const model::Model& before, model::DeclId gone,
                                         const model::Model& after, std::vector<model::DeclId> added) {
  auto readers = readers_of(before, gone);
  std::erase_if(readers, [&](const auto& reader) { return !find(after, reader.first, reader.second); });
  std::erase_if(added, [&](auto id) {
    return nature_of(after, id) != nature_of(before, gone) ||
           (!readers.empty() && !share_one(readers, readers_of(after, id)));
  });
  return added;
}

}  // namespace

FormerNames::FormerNames(const model::Model& before, const model::Model& after) {
  const auto added = only_in(after, before);
  if (added.empty()) return;
  std::map<std::string, std::vector<std::string>> former;
  for (const auto gone : only_in(before, after))
    if (const auto successors = successors_of(before, gone, after, added); successors.size() == 1)
      former[after[successors.front()].name].push_back(before[gone].name);
  for (const auto& [name, names] : former)
    if (names.size() == 1) others_.emplace(name, names.front());
}

const std::string& FormerNames::of(const std::string& service) const {
  const auto other = others_.find(service);
  return other == others_.end() ? service : other->second;
}

void add_former_name(const std::string& service, const std::string& former, diagnostics::Diagnostic& found) {
  if (former != service)
    found.with_hint(
        fmt::format("`{}` takes the place of `{}`: keep that name while it moves", service, former));
}

}  // namespace herdc::plan
