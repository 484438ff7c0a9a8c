#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>

#include "compiler/backend/marathon/backend.h"
#include "compiler/base/text.h"
#include "compiler/domain/agents.h"
#include "compiler/domain/placement.h"

namespace herdc::marathon {
namespace {

using model::Declaration;
using model::Model;
namespace field = schema::field;

/// How many tasks there is room for, and what keeps it from being more.
struct Room {
  std::int64_t tasks;
  std::string reason;
  Span span;
  bool for_new_ones = true;  ///< whether those of an upgrade need room beside the others
};

constexpr std::int64_t unlimited_tasks = 1'000'000;  // tasks, where nothing limits them

std::int64_t fitting(std::int64_t there, std::int64_t needed) {
  return needed <= 0 ? unlimited_tasks : there / needed;
}

std::int64_t fitting_memory(const Declaration& pool, const Declaration& app) {
  const auto there = domain::offered_memory(pool);
  const auto* needed = app.find(field::app::memory);
  return !there || needed == nullptr ? unlimited_tasks
                                     : fitting(there->count, needed->get<model::Bytes>()->count);
}

std::int64_t fitting_cpus(const Declaration& pool, const Declaration& app) {
  const auto *there = pool.find(field::slaves::cpus), *needed = app.find(field::app::cpus);
  return there == nullptr || needed == nullptr
             ? unlimited_tasks
             : fitting(there->get<Decimal>()->millionths(), needed->get<Decimal>()->millionths());
}

bool has_fixed_port(const Declaration& app) {
  const auto& ports = model::map(app, field::app::ports);
  return std::any_of(ports.begin(), ports.end(), [](const auto& entry) {
    return entry.second.template get<model::Record>()->find(field::port::machine) != nullptr;
  });
}

class TaskPlacement {
 public:
  TaskPlacement(const Model& model, DiagnosticSink& sink) : model_(model), sink_(sink), admissions_(model) {}

  bool has_slaves() const { return !admissions_.agents().empty(); }

  void check(const Declaration& app) {
    const auto constraints = domain::constraints_of(app);
    const auto& admitted = admissions_.match(constraints);
    if (admitted.agents.empty()) return report_nowhere(app, admitted.last);
    const auto instances = model::integer(app, field::app::instances);
    const auto room = room_for(app, constraints, admitted);
    if (room.tasks == 0) return;  // no slave is large enough for one, which is reported by itself
    if (room.tasks < instances)
      report_too_many(app, instances, room);
    else if (room.tasks == instances && room.for_new_ones && waits_for_new_ones(app, instances))
      report_endless(app, instances, room);
  }

 private:
  static std::int64_t tasks_on(const Declaration& pool, const Declaration& app) {
    return std::min(fitting_memory(pool, app), fitting_cpus(pool, app));
  }

  Room room_for(const Declaration& app, const std::vector<domain::Constraint>& constraints,
                const domain::Placement::Match& admitted) const {
    std::int64_t all = 0, machines = 0;
    for (const auto& [pool, slaves] : admitted.pools) {
      const auto tasks = tasks_on(model_[pool], app);
      all += tasks * slaves;
      machines += tasks > 0 ? slaves : 0;
    }
    Room room{all, "cpus and memory of the slaves are not enough for more",
              model::place(app, field::app::memory)};
    if (has_fixed_port(app) && machines < room.tasks)
      room = {machines, "a port of the machine is there once on each slave",
              model::place(app, field::app::ports)};
    for (const auto& constraint : constraints)
      if (const auto most = most_by(constraint, admitted.agents); most && *most < room.tasks)
        room = {*most, fmt::format("{} {} allows no more", constraint.field, constraint.operation),
                constraint.span, constraint.operation != "GROUP_BY"};
    return room;
  }

  static std::optional<std::int64_t> most_by(const domain::Constraint& constraint,
                                             const std::vector<const domain::Agent*>& slaves) {
    const bool unique = constraint.operation == "UNIQUE", groups = constraint.operation == "GROUP_BY";
    if (!unique && !groups && constraint.operation != "MAX_PER") return std::nullopt;
    const auto each = unique ? std::optional(std::int64_t{1}) : parse_integer(constraint.value);
    if (!each) return std::nullopt;
    std::set<std::string_view> values;
    for (const auto* slave : slaves) {
      const auto found = slave->attributes.find(constraint.field);
      if (found == slave->attributes.end()) return std::nullopt;
      values.insert(found->second);
    }
    const auto there = static_cast<std::int64_t>(values.size());
    // Marathon puts a second task into a group only when it has seen as unlimited_tasks groups as GROUP_BY
    // asks for.
    if (groups) return *each > there ? std::optional(there) : std::nullopt;
    return *each * there;
  }

  /// Whether an upgrade stops no task before a new one works. Marathon's own choice is so, but for tasks
  /// that come back to their data.
  bool waits_for_new_ones(const Declaration& app, std::int64_t instances) const {
    if (comes_back_to_data(app)) return false;
    const auto* upgrade = model::record(app, field::app::upgrade);
    if (upgrade == nullptr) return true;
    const auto* share = upgrade->find(field::upgrade::minimum_health_capacity);
    if (share == nullptr) return true;
    const auto kept = share->get<Decimal>()->millionths() * instances;
    return kept > (instances - 1) * Decimal::scale;
  }

  /// Its volume is one of Mesos, on the slave that has it.
  bool comes_back_to_data(const Declaration& app) const {
    const auto& mounts = model::map(app, field::app::mounts);
    return std::any_of(mounts.begin(), mounts.end(), [&](const auto& mount) {
      const auto* volume = mount.second.template get<model::Record>()->find(field::mount::volume);
      return model_[*volume->template get<model::DeclId>()].find(field::volume::size) != nullptr;
    });
  }

  static Span place_of_instances(const Declaration& app) {
    return app.is_set(field::app::instances) ? model::place(app, field::app::instances) : app.span;
  }

  void report_nowhere(const Declaration& app, const domain::Constraint& constraint) {
    std::set<std::string, NaturalLess> values;
    for (const auto& slave : admissions_.agents())
      values.insert(slave.attributes.find(constraint.field)->second);
    std::vector<std::string> some(values.begin(), values.end());
    const bool more = some.size() > 5;
    if (more) some.resize(5);
    const auto sense = constraint.operation == "LIKE"     ? "is like"
                       : constraint.operation == "UNLIKE" ? "is unlike"
                                                          : "is";
    sink_
        .report(catalog::no_slave_admitted, constraint.span, app.path, constraint.field, sense,
                constraint.value)
        .with_note(app.span, "this one waits for an offer that never comes")
        .with_hint(fmt::format("slaves have {}{}", enumerate(some), more ? " and others" : ""));
  }

  void report_too_many(const Declaration& app, std::int64_t instances, const Room& room) {
    const bool one_more =
        room.tasks > 1 && room.for_new_ones && waits_for_new_ones(app, room.tasks);  // while it is upgraded
    const auto most = room.tasks - (one_more ? 1 : 0);
    sink_.report(catalog::too_many_instances, place_of_instances(app), app.path, instances, room.tasks)
        .with_note(room.span, room.reason)
        .with_hint(
            fmt::format("its deployment never ends, and holds up each later one: write `instances = {}` "
                        "or less, or add slaves",
                        most))
        .with_fix(diagnostics::replacement_fix(place_of_instances(app), std::to_string(most)));
  }

  void report_endless(const Declaration& app, std::int64_t instances, const Room& room) {
    sink_.report(catalog::endless_upgrade, place_of_instances(app), app.path, instances)
        .with_note(room.span, room.reason)
        .with_hint(
            "let some stop first: `upgrade { minimum_health_capacity = 0.5 }`, or leave room for one more")
        .with_fix(diagnostics::insertion_fix(app.span, "upgrade { minimum_health_capacity = 0.5 }"));
  }

  const Model& model_;
  DiagnosticSink& sink_;
  domain::Placement admissions_;
};

}  // namespace

/// A deployment that finds no place for its tasks waits without end, and says nothing.
void places_of_tasks(const Model& model, DiagnosticSink& sink) {
  TaskPlacement placement(model, sink);
  if (!placement.has_slaves()) return;
  for (const auto id : model.of_kind(schema::BlockType::app)) placement.check(model[id]);
}

}  // namespace herdc::marathon
