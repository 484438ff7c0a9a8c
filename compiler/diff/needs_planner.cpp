#include "compiler/diff/needs_planner.h"

#include <fmt/format.h>

#include <algorithm>

#include "compiler/backend/api/deployment.h"
#include "compiler/diff/route_table.h"
#include "compiler/model/relocations.h"
#include "compiler/model/views.h"
#include "compiler/model/workloads.h"

namespace herdc::diff {
namespace {

using Descriptions = std::set<std::string>;

/// A port or a writable volume that the container of a service has. Jobs take nothing over.
struct Holding {
  std::string service;
  std::string text;  ///< "port 80/tcp" or "volume uploads"
  std::optional<model::TakenPort> port = {};
  std::string storage = {};

  bool overlaps(const Holding& other) const {
    return port && other.port ? model::ports_conflict(*port, *other.port) : storage == other.storage;
  }
};

std::map<std::string, std::vector<Holding>> holdings_by_host(const model::Model& model) {
  std::map<std::string, std::vector<Holding>> holdings;
  for (const auto id : model.of_kind(schema::BlockType::service)) {
    for (const auto& [name, entry] : model::ServiceView(model[id]).ports().items()) {
      for (const auto host : model.hosts_of(id)) {
        const auto port = model::taken_port(model, model[id], entry, host);
        if (!port) continue;
        holdings[model.hosts[host].name].push_back(
            {.service = model[id].name,
             .text = fmt::format("port {}/{}", port->number, port->protocol),
             .port = port});
      }
    }
  }
  const auto mounts = model::mounts_by_host(model);
  for (std::uint32_t i = 0; i < mounts.size(); ++i) {
    for (const auto& mount : mounts[i]) {
      if (mount.read_only || mount.path.empty() || model.jobs.contains(mount.service)) continue;
      if (model::VolumeView(model[mount.volume]).shared().is_true()) continue;
      holdings[model.hosts[model::HostId{i}].name].push_back({.service = model[mount.service].name,
                                                              .text = "volume " + model[mount.volume].name,
                                                              .storage = mount.path});
    }
  }
  return holdings;
}

bool is_among(const std::vector<Holding>& holdings, const Holding& wanted) {
  return std::ranges::any_of(
      holdings, [&](const Holding& one) { return one.service == wanted.service && one.overlaps(wanted); });
}

void find_transfers(const backend::PlanContext& context, Descriptions& found) {
  auto old_holdings = holdings_by_host(context.before.model);
  for (const auto& [host, now] : holdings_by_host(context.after.model)) {
    const auto& old = old_holdings[host];
    for (const auto& given : old) {
      if (is_among(now, given)) continue;
      for (const auto& taken : now) {
        if (taken.overlaps(given) && !is_among(old, taken)) {
          found.insert(fmt::format("{} passes from {} to {}", taken.text, given.service, taken.service));
        }
      }
    }
  }
}

bool gets_new_version(const backend::PlanContext& context, const std::string& name) {
  using enum backend::Action;
  return std::ranges::any_of(context.resource_changes, [&](const auto& change) {
    return change.name == name &&
           (change.action == replace || change.action == restart || change.action == reload);
  });
}

void find_lost_routes(const backend::PlanContext& context, Descriptions& found) {
  for (const auto proxy : model::all<model::ProxyView>(context.after.model)) {
    const RouteTable old(backend::route_table_of(context.before.tree, proxy->name));
    const RouteTable now(backend::route_table_of(context.after.tree, proxy->name));
    for (const auto& requests : divide_requests(old, now)) {
      const auto before = old.find(requests);
      const auto after = now.find(requests);
      for (const auto& target : before.targets) {
        if (!after.targets.contains(target) && gets_new_version(context, target)) {
          found.insert(fmt::format("{} is updated while it loses route {}", target, requests.text()));
        }
      }
    }
  }
}

void find_changed_members(const backend::PlanContext& context, Descriptions& found) {
  for (const auto& change : context.resource_changes) {
    if (change.action != backend::Action::add && change.action != backend::Action::remove) continue;
    const auto script = fmt::format("core/{}-members.sh", change.name);
    const bool is_reconfigured =
        context.before.tree.artifacts.contains(script) && context.after.tree.artifacts.contains(script);
    if (is_reconfigured || (change.gated && change.action == backend::Action::remove)) {
      found.insert(fmt::format("the members of {} change", change.name));
    }
  }
}

void find_new_relocations(const backend::PlanContext& context, Descriptions& found) {
  using enum model::Relocation::Action;
  const auto earlier = model::relocations_of(context.before.model);
  for (const auto& relocation : model::relocations_of(context.after.model)) {
    if (relocation.action == leave) continue;
    if (std::ranges::count(earlier, relocation.text(), &model::Relocation::text) > 0) continue;
    found.insert(
        fmt::format("volume {} is {}", relocation.volume, relocation.action == move ? "moved" : "restored"));
  }
}

}  // namespace

std::vector<std::string> changes_that_need_planner(const backend::PlanContext& context) {
  if (!context.before.model.cluster.valid() || !context.after.model.cluster.valid()) return {};
  Descriptions found;
  find_transfers(context, found);
  find_lost_routes(context, found);
  find_changed_members(context, found);
  find_new_relocations(context, found);
  return {found.begin(), found.end()};
}

}  // namespace herdc::diff
