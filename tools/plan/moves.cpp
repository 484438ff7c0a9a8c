#include "tools/plan/moves.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>

#include "compiler/model/topology/engines/launchers.h"
#include "compiler/model/topology/engines/storage.h"
#include "compiler/model/topology/routes.h"
#include "compiler/model/views.h"
#include "compiler/support/base/text.h"

namespace herdc::diff {
namespace {

using schema::BlockType;
using Names = std::vector<std::string>;
/// An app or a job, in a form that is the same in both revisions.
using Key = std::pair<BlockType, std::string>;

/// The schedulers and proxies of the apps and jobs of one revision.
struct Placement {
  explicit Placement(const model::Model& model) {
    for (const auto& launcher : topology::launchers_of(model)) {
      declared.insert(launcher.name);
      for (const auto id : launcher.workloads) {
        schedulers[{model[id].kind, model[id].name}].push_back(launcher.name);
      }
    }
    for (const auto proxy : model::all<model::ProxyView>(model)) {
      for (const auto& [label, route] : proxy.route()) {
        for (const auto port : topology::ports_of(route)) {
          proxies[{model[port->owner].kind, model[port->owner].name}].insert(proxy->name);
        }
      }
    }
  }

  std::set<std::string> declared;
  std::map<Key, Names> schedulers;
  std::map<Key, std::set<std::string>> proxies;
};

Names without(Names names, const Names& others) {
  std::erase_if(names, [&](const auto& name) { return std::ranges::count(others, name) > 0; });
  return names;
}

/// Returns whether the scheduler deletes data together with an app or a job.
bool owns_data(const model::Model& model, const model::Declaration& workload) {
  return std::ranges::any_of(topology::scheduled_mounts(model, workload),
                             [](const auto& mount) { return mount.holds_data && mount.volume.size(); });
}

class MoveFinder {
 public:
  MoveFinder(const Revision& before, const Revision& after)
      : before_(before), after_(after), old_(before.model), new_(after.model) {}

  /// Records the move of an app or a job, and returns false if it only stays on the same schedulers.
  bool add(const Key& key) {
    const auto& old = *checks::find_by_name(before_.model, key.first, key.second);
    const auto& now = *checks::find_by_name(after_.model, key.first, key.second);
    const auto app = model::as<model::AppView>(now);
    const auto added = without(new_.schedulers[key], old_.schedulers[key]);
    Move move{app ? "app" : "job", without(old_.schedulers[key], new_.schedulers[key]),
              added.empty() ? new_.schedulers[key] : added};
    if (move.from.empty() || is_same_namespace(move.from.front(), move.to.front())) return false;

    if (!added.empty()) move.stages.push_back(start_stage(now, enumerate(added)));
    if (app) move.stages.push_back("wait until healthy on " + enumerate(move.to));
    if (const auto& proxies = new_.proxies[key]; !proxies.empty()) {
      move.stages.push_back(fmt::format("shift the traffic of {} {}",
                                        proxies.size() == 1 ? "proxy" : "proxies",
                                        enumerate({proxies.begin(), proxies.end()})));
    }
    for (const auto& scheduler : move.from) {
      move.stages.push_back(stop_stage(scheduler, owns_data(before_.model, old)));
    }

    const auto on = app ? app.on().span() : model::JobView(now).on().span();
    const bool is_default = !now.find(app ? schema::field::app::on : schema::field::job::on);
    const auto span = is_default ? now.span : on;
    record(std::move(move), now.name, after_.sources.place(span));
    return true;
  }

  std::vector<Move> moves;

 private:
  /// Returns whether a `kubernetes` block is only renamed.
  bool is_same_namespace(const std::string& from, const std::string& to) const {
    const auto* old = checks::find_by_name(before_.model, BlockType::kubernetes, from);
    const auto* now = checks::find_by_name(after_.model, BlockType::kubernetes, to);
    if (old == nullptr || now == nullptr) return false;
    const model::KubernetesView left(*old), right(*now);
    return *left.context() == *right.context() && *left.namespace_() == *right.namespace_();
  }

  static std::string start_stage(const model::Declaration& workload, const std::string& schedulers) {
    const auto job = model::as<model::JobView>(workload);
    return (!job ? "start on " : job.schedule() ? "schedule on " : "run again on ") + schedulers;
  }

  std::string stop_stage(const std::string& scheduler, bool has_own_data) const {
    if (!new_.declared.contains(scheduler)) {
      return fmt::format(
          "manual step: stop on {0}, or keep the declaration of {0} until after this deployment", scheduler);
    }
    if (has_own_data) {
      return fmt::format(
          "manual step: stop on {} with `herdc deploy --prune --launch-option ENGINE=--destroy=ID`, which "
          "deletes the data",
          scheduler);
    }
    return "stop on " + scheduler;
  }

  /// Adds an app or a job to the move with the same stages.
  void record(Move move, const std::string& name, const std::string& location) {
    auto found = std::ranges::find_if(moves, [&](const Move& other) {
      return other.noun == move.noun && other.to == move.to && other.stages == move.stages;
    });
    if (found == moves.end()) found = moves.insert(found, std::move(move));
    found->names.push_back(name);
    if (found->locations.empty() || found->locations.back() != location) found->locations.push_back(location);
  }

  const Revision &before_, &after_;
  Placement old_, new_;
};

/// Returns the app or the job on a scheduler that a resource change belongs to.
std::optional<Key> workload_of(const ResourceChange& planned) {
  for (const auto kind : {BlockType::app, BlockType::job}) {
    if (planned.kind->represents(kind) && planned.host.empty()) return Key{kind, planned.name};
  }
  return std::nullopt;
}

}  // namespace

std::vector<Move> extract_moves(const Revision& before, const Revision& after,
                                std::vector<ResourceChange>& resource_changes) {
  if (!before.model.cluster.valid() || !after.model.cluster.valid()) return {};
  MoveFinder finder(before, after);
  std::set<Key> moved;
  for (const auto& planned : resource_changes) {
    if (const auto key = workload_of(planned);
        key && planned.action == Action::remove && !moved.contains(*key) &&
        checks::find_by_name(after.model, key->first, key->second) != nullptr && finder.add(*key)) {
      moved.insert(*key);
    }
  }
  std::erase_if(resource_changes, [&](const ResourceChange& planned) {
    const auto key = workload_of(planned);
    return key && moved.contains(*key) &&
           (planned.action == Action::remove || planned.action == Action::add ||
            planned.action == Action::run);
  });
  return std::move(finder.moves);
}

std::string format_move(const Move& move) {
  const auto route = fmt::format("from {} to {}", enumerate(move.from), enumerate(move.to));
  const auto names = backend::abbreviated_list(move.names);
  if (move.names.size() > backend::max_listed_names) {
    return fmt::format("{} {}: {}", count_noun(move.names.size(), move.noun), route, names);
  }
  return fmt::format("{}{} {} {}", move.noun, move.names.size() == 1 ? "" : "s", names, route);
}

}  // namespace herdc::diff
