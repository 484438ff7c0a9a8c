#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "compiler/checks/rules.h"
#include "compiler/model/common_machines.h"

namespace herdc::checks {
namespace {

using model::DeclId;
using model::Model;
namespace field = schema::field;

using Place = std::pair<FileId, std::uint32_t>;

/// An entry of `after`. Services that are made from one component, be it for several clusters, share its
/// place.
struct Entry {
  DeclId from, to;
  Span span;

  Place place() const { return {span.file, span.begin}; }
};

/// Of all clusters.
std::vector<Entry> entries_of(const Model& model) {
  std::vector<Entry> entries;
  for (std::uint32_t i = 0; i < model.declarations.size(); ++i) {
    const auto& service = model[DeclId{i}];
    if (service.kind != schema::BlockType::service) continue;
    for (const auto& item : model::list(service, field::service::after))
      entries.push_back({DeclId{i}, *item.get<DeclId>(), item.span});
  }
  return entries;
}

/// Who starts after whom, also by way of others.
class Order {
 public:
  explicit Order(const Model& model) {
    for (const auto* edges : {&model.edges, &model.outside_edges})
      for (const auto& edge : *edges)
        if (edge.kind == model::EdgeKind::starts) {
          earlier_.emplace(edge.from, edge.to);
          later_.emplace(edge.to, edge.from);
          if (!edge.named_in_after || model::share_a_machine(model, edge.from, edge.to))
            anyway_.emplace(edge.from, edge.to);
        }
  }

  std::set<DeclId> until(DeclId service) const { return reached(service, earlier_); }
  std::set<DeclId> since(DeclId service) const { return reached(service, later_); }
  /// Without entries of `after` that no machine runs both services of: all of those may go at once.
  const std::set<DeclId>& until_anyway(DeclId service) {
    if (const auto known = known_.find(service); known != known_.end()) return known->second;
    constexpr std::size_t max_cached = 1'000'000;  // limits memory only; results do not depend on it
    if (cached_ > max_cached) known_.clear(), cached_ = 0;
    const auto& result = known_[service] = reached(service, anyway_);
    cached_ += result.size();
    return result;
  }

 private:
  using Steps = std::multimap<DeclId, DeclId>;

  static std::set<DeclId> reached(DeclId service, const Steps& steps) {
    std::set<DeclId> known{service};
    std::vector open{service};
    while (!open.empty()) {
      const auto [first, last] = steps.equal_range(open.back());
      open.pop_back();
      for (auto step = first; step != last; ++step)
        if (known.insert(step->second).second) open.push_back(step->second);
    }
    return known;
  }

  Steps earlier_, later_, anyway_;
  std::map<DeclId, std::set<DeclId>> known_;
  std::size_t cached_ = 0;  ///< total size of the sets in `known_`
};

/// Whether a machine starts anything later because of it: the two, or others that stand before and behind
/// them and have no other reason for their order.
bool has_effect(const Model& model, Order& order, const Entry& entry) {
  if (model::share_a_machine(model, entry.from, entry.to)) return true;
  const auto until = order.until(entry.to), since = order.since(entry.from);
  std::multimap<model::HostId, DeclId> early;
  for (const auto id : until)
    for (const auto host : model.hosts_of(id)) early.emplace(host, id);
  const auto waits = [&](DeclId late, model::HostId host) {
    const auto [first, last] = early.equal_range(host);
    return std::any_of(first, last,
                       [&](const auto& row) { return !order.until_anyway(late).contains(row.second); });
  };
  return std::any_of(since.begin(), since.end(), [&](DeclId late) {
    const auto hosts = model.hosts_of(late);
    return std::any_of(hosts.begin(), hosts.end(), [&](auto host) { return waits(late, host); });
  });
}

void report(const Model& model, const Entry& entry, DiagnosticSink& sink) {
  const auto &late = model[entry.from], &early = model[entry.to];
  sink.report(catalog::idle_after, entry.span, late.path, early.path)
      .about(late.span)
      .with_note(model::place(late, field::service::on), fmt::format("`{}` runs here", late.path))
      .with_note(model::place(early, field::service::on), fmt::format("`{}` runs here", early.path))
      .with_hint(
          "each machine starts its own services and asks no other one: let the program try until it gets an "
          "answer, or run both on one machine")
      .with_fix(diagnostics::removal_fix(entry.span));
}

}  // namespace

/// Each machine starts its own services one after the other, and asks no other machine.
void idle_after(const Model& model, DiagnosticSink& sink) {
  const auto entries = entries_of(model);
  if (entries.empty()) return;
  Order order(model);
  std::set<Place> useful;
  for (const auto& entry : entries)
    if (has_effect(model, order, entry)) useful.insert(entry.place());
  for (const auto& entry : entries)
    if (model[entry.from].in_use && !useful.contains(entry.place())) report(model, entry, sink);
}

}  // namespace herdc::checks
