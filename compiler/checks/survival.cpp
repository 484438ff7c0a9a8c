#include "compiler/checks/survival.h"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <map>
#include <set>

#include "compiler/base/numbered_name.h"
#include "compiler/base/text.h"
#include "compiler/checks/reading.h"
#include "compiler/domain/placement.h"

namespace herdc::checks {
namespace {

using model::DeclId;
using model::HostId;
using model::Model;

constexpr std::size_t most_losses = 200'000;

/// What can be lost at once: a machine, or all machines of a rack.
struct Unit {
  std::string name;
  bool is_rack;
  std::vector<HostId> hosts;
};

enum class Effect { stops, no_majority, cut_off };

/// Some declarations that something happens to together: when `limit` of the machines that it takes are lost.
struct Stop {
  std::vector<DeclId> who;
  std::size_t limit;
  Effect effect;
};

/// How many machines of a stop a unit takes.
struct Part {
  std::size_t stop;
  std::size_t machines;
};

/// Who only starts later than something does not need it.
bool is_need(const model::Edge& edge) {
  return (edge.kind == model::EdgeKind::starts || edge.kind == model::EdgeKind::reads) &&
         !edge.named_in_after;
}

/// Who needs what in this cluster, and in the others, which may read it.
std::vector<model::Edge> needs(const Model& model) {
  std::vector<model::Edge> found;
  std::copy_if(model.edges.begin(), model.edges.end(), std::back_inserter(found),
               [&](const auto& edge) { return is_need(edge) && model[edge.from].in_use; });
  std::copy_if(model.outside_edges.begin(), model.outside_edges.end(), std::back_inserter(found), is_need);
  return found;
}

bool is_part_of_name(std::string_view text, std::size_t at) {
  return at < text.size() && (is_letter(text[at]) || is_digit(text[at]) || text[at] == '-');
}

bool names_it(std::string_view text, const std::string& name) {
  for (auto at = text.find(name); at != std::string_view::npos; at = text.find(name, at + 1)) {
    const bool begins = at == 0 || (text[at - 1] != '.' && !is_part_of_name(text, at - 1));
    if (begins && !is_part_of_name(text, at + name.size())) return true;
  }
  return false;
}

using Machines = std::set<HostId>;

/// The machines that a reader knows by name, list by list: not by its own, which it may be told as well.
/// Variables that differ in a number (`SERVER_1`) are one list.
std::map<std::string_view, Machines> known_to(const Model& model, DeclId reader, const Machines& all) {
  std::map<std::string_view, Machines> known;
  const bool task = model[reader].kind == schema::BlockType::app;
  for (const auto own : task ? std::vector{HostId{}} : model.hosts_of(reader))
    each_text(model[reader], own, [&](std::string_view name, const std::string& text, const model::Value&) {
      Machines named;
      for (const auto id : all)
        if (const auto& host = model.hosts[id]; names_it(text, host.name) || names_it(text, host.address))
          named.insert(id);
      if (named.empty() || named == Machines{own}) return;
      known[without_number(name)].insert(named.begin(), named.end());
    });
  return known;
}

/// Where the reader knows only some machines of a service that it reads, as with `endpoints[0]`: those.
/// `services` are the machines of each.
std::set<Machines> known_few(const Model& model, DeclId reader, const std::vector<Machines>& services) {
  Machines all;
  for (const auto& service : services) all.insert(service.begin(), service.end());
  std::set<Machines> few;
  for (const auto& [name, some] : known_to(model, reader, all)) {
    const auto is_part = [&](const Machines& service) {
      return std::includes(service.begin(), service.end(), some.begin(), some.end());
    };
    if (std::find(services.begin(), services.end(), some) == services.end() &&
        std::any_of(services.begin(), services.end(), is_part))
      few.insert(some);
  }
  return few;
}

std::vector<Unit> units_of(const Model& model) {
  std::vector<Unit> units;
  std::map<std::string, std::vector<HostId>, NaturalLess> racks;
  for (std::uint32_t i = 0; i < model.hosts.size(); ++i) {
    const auto& host = model.hosts[HostId{i}];
    if (!model[host.machines].in_use) continue;
    units.push_back({host.name, false, {HostId{i}}});
    if (!host.rack.empty()) racks[host.rack].push_back(HostId{i});
  }
  std::stable_sort(units.begin(), units.end(),
                   [](const Unit& a, const Unit& b) { return natural_less(a.name, b.name); });
  for (auto& [name, hosts] : racks) units.push_back({name, true, std::move(hosts)});
  return units;
}

class Survey {
 public:
  Survey(const Model& model, std::size_t most) : model_(model), most_(most), units_(units_of(model)) {
    add_stops();
    parts_.resize(units_.size());
    for (std::size_t unit = 0; unit < units_.size(); ++unit) add_parts(unit);
    leave_out_what_survives();
    lost_.resize(stops_.size());
    find_needs();
  }

  /// Whether there was room for all.
  bool run() {
    choose(0);
    return losses_.size() <= most_losses;
  }

  std::vector<Loss> take() { return std::move(losses_); }

 private:
  void add_stops() {
    std::map<std::pair<std::vector<HostId>, bool>, std::vector<DeclId>> together;
    for (const auto id : model_.of_kind(schema::BlockType::service)) {
      auto hosts = model_.hosts_of(id);
      std::sort(hosts.begin(), hosts.end());
      together[{std::move(hosts), is_ensemble(model_, model_[id])}].push_back(id);
    }
    domain::Placement admissions(model_);
    for (const auto id : model_.of_kind(schema::BlockType::app)) {
      std::vector<HostId> hosts;
      for (const auto* slave : admissions.match(domain::constraints_of(model_[id])).agents)
        hosts.push_back(slave->host);
      if (!hosts.empty()) together[{std::move(hosts), false}].push_back(id);
    }
    for (const auto& [key, who] : together) {
      const auto& [hosts, decides] = key;
      add_stop({who, hosts.size(), Effect::stops}, hosts);
      if (decides && hosts.size() > 1) add_stop({who, (hosts.size() + 1) / 2, Effect::no_majority}, hosts);
    }
    add_readers_of_few();
  }

  void add_readers_of_few() {
    std::map<DeclId, std::vector<Machines>> read;
    for (const auto& edge : needs(model_))
      if (model_[edge.to].kind == schema::BlockType::service) {
        const auto hosts = model_.hosts_of(edge.to);
        read[edge.from].emplace_back(hosts.begin(), hosts.end());
      }
    for (const auto& [reader, services] : read)
      for (const auto& few : known_few(model_, reader, services))
        add_stop({{reader}, few.size(), Effect::cut_off}, {few.begin(), few.end()});
  }

  void add_stop(Stop stop, const std::vector<HostId>& hosts) {
    for (const auto host : hosts) stops_on_[host].push_back(stops_.size());
    stops_.push_back(std::move(stop));
  }

  void add_parts(std::size_t unit) {
    std::map<std::size_t, std::size_t> counts;
    for (const auto host : units_[unit].hosts)
      for (const auto stop : stops_on_[host]) ++counts[stop];
    for (const auto& [stop, machines] : counts) parts_[unit].push_back({stop, machines});
  }

  /// A unit matters to a stop only when it reaches the limit together with the largest others: most slaves
  /// matter to nothing.
  void leave_out_what_survives() {
    std::vector<std::vector<std::size_t>> sizes(stops_.size());
    for (const auto& parts : parts_)
      for (const auto& part : parts) sizes[part.stop].push_back(part.machines);
    std::vector<std::size_t> others(stops_.size());  // the most that the other units of a loss take
    for (std::size_t stop = 0; stop < stops_.size(); ++stop) {
      auto& list = sizes[stop];
      std::sort(list.rbegin(), list.rend());
      for (std::size_t i = 0; i + 1 < most_ && i < list.size(); ++i) others[stop] += list[i];
    }
    for (std::size_t unit = 0; unit < units_.size(); ++unit) {
      std::erase_if(parts_[unit], [&](const Part& part) {
        return part.machines + others[part.stop] < stops_[part.stop].limit;
      });
      if (!parts_[unit].empty()) matters_.push_back(unit);
    }
  }

  void find_needs() {
    for (const auto& edge : needs(model_)) needed_by_[edge.to].push_back(edge.from);
  }

  void choose(std::size_t from) {
    if (losses_.size() > most_losses) return;
    if (!chosen_.empty()) record();
    if (chosen_.size() == most_) return;
    for (std::size_t i = from; i < matters_.size(); ++i) {
      const auto unit = matters_[i];
      if (overlaps(unit)) continue;
      chosen_.push_back(unit);
      for (const auto& part : parts_[unit]) lost_[part.stop] += part.machines;
      choose(i + 1);
      for (const auto& part : parts_[unit]) lost_[part.stop] -= part.machines;
      chosen_.pop_back();
    }
  }

  /// Racks come after machines: a machine of a chosen rack is lost anyway.
  bool overlaps(std::size_t unit) const {
    if (!units_[unit].is_rack) return false;
    const auto& hosts = units_[unit].hosts;
    return std::any_of(chosen_.begin(), chosen_.end(), [&](std::size_t other) {
      return !units_[other].is_rack &&
             std::binary_search(hosts.begin(), hosts.end(), units_[other].hosts.front());
    });
  }

  std::size_t taken_by(std::size_t unit, std::size_t stop) const {
    for (const auto& part : parts_[unit])
      if (part.stop == stop) return part.machines;
    return 0;
  }

  void record() {
    std::set<std::size_t> reached, adding;
    bool more = false;
    for (const auto unit : chosen_)
      for (const auto& part : parts_[unit])
        if (lost_[part.stop] >= stops_[part.stop].limit) reached.insert(part.stop);
    for (const auto stop : reached) {
      std::size_t needed = 0;
      for (const auto unit : chosen_) {
        if (lost_[stop] - taken_by(unit, stop) >= stops_[stop].limit) continue;
        adding.insert(unit);
        ++needed;
      }
      more = more || needed == chosen_.size();
    }
    if (adding.size() == chosen_.size()) losses_.push_back(describe(reached, more && !is_said_by_machine()));
  }

  /// A rack of one machine takes what that machine takes.
  bool is_said_by_machine() const {
    return std::any_of(chosen_.begin(), chosen_.end(), [&](std::size_t unit) {
      return units_[unit].is_rack && units_[unit].hosts.size() == 1;
    });
  }

  Loss describe(const std::set<std::size_t>& reached, bool more) const {
    Loss loss;
    for (const auto unit : chosen_)
      (units_[unit].is_rack ? loss.racks : loss.machines).push_back(units_[unit].name);
    std::set<DeclId> gone;
    const auto take = [&](Effect effect, std::vector<std::string>& names) {
      for (const auto stop : reached)
        if (stops_[stop].effect == effect)
          for (const auto id : stops_[stop].who)
            if (gone.insert(id).second) names.push_back(model_[id].path);
    };
    take(Effect::stops, loss.lost), take(Effect::no_majority, loss.no_majority);
    take(Effect::cut_off, loss.cut_off);
    for (auto& name : names_without(gone)) loss.cut_off.push_back(std::move(name));
    for (auto* names : {&loss.lost, &loss.no_majority, &loss.cut_off})
      std::sort(names->begin(), names->end(), NaturalLess{});
    loss.more_than_its_parts = more;
    return loss;
  }

  std::vector<std::string> names_without(const std::set<DeclId>& gone) const {
    std::set<DeclId> known = gone;
    std::vector<DeclId> open(gone.begin(), gone.end());
    std::vector<std::string> names;
    while (!open.empty()) {
      const auto needed_by = needed_by_.find(open.back());
      open.pop_back();
      if (needed_by == needed_by_.end()) continue;
      for (const auto id : needed_by->second) {
        const auto kind = model_[id].kind;
        const bool runs = kind == schema::BlockType::service || kind == schema::BlockType::app;
        if (!runs || !known.insert(id).second) continue;
        open.push_back(id);
        names.push_back(model_[id].path);
      }
    }
    return names;
  }

  const Model& model_;
  std::size_t most_;
  std::vector<Unit> units_;
  std::vector<Stop> stops_;
  std::map<HostId, std::vector<std::size_t>> stops_on_;
  std::vector<std::vector<Part>> parts_;  ///< by unit
  std::vector<std::size_t> matters_;      ///< units that can take part in a stop
  std::map<DeclId, std::vector<DeclId>> needed_by_;
  std::vector<std::size_t> chosen_;
  std::vector<std::size_t> lost_;  ///< machines of each stop that the chosen units take
  std::vector<Loss> losses_;
};

}  // namespace

Result<std::vector<Loss>> losses(const Model& model, std::size_t most) {
  Survey survey(model, most);
  if (!survey.run())
    return Failure{fmt::format("more than {} losses of up to {} take something: ask for fewer at once",
                               most_losses, most)};
  auto list = survey.take();
  std::stable_sort(list.begin(), list.end(), [](const Loss& a, const Loss& b) {
    return a.machines.size() + a.racks.size() < b.machines.size() + b.racks.size();
  });
  return list;
}

}  // namespace herdc::checks
