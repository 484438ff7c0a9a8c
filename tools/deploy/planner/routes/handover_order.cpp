// Orders the stages of a plan for its handovers.
//
// Each requirement is added unless it contradicts an earlier one: first those of ports, volumes and jobs,
// then the start order, then "a new address of an app before the launches", then "new targets before their
// proxy", and last "previous targets after it". A route whose requirements are not all met is held, which
// makes any order safe.
//
// A stage has a position in the original order, and a turn in the new one.

#include <fmt/format.h>

#include <algorithm>
#include <ranges>

#include "tools/deploy/planner/routes/handovers.h"
#include "tools/deploy/planner/routes/precedence.h"

namespace herdc::deploy {
namespace {

using Position = std::size_t;  ///< of a stage in the original order
using Positions = std::set<Position>;

/// The stages that a `RouteMove` concerns.
struct PlacedMove {
  const RouteMove* move;
  Positions losers, gainers;
};

/// The stages that a `ProxyChange` concerns.
struct PlacedProxy {
  const ProxyChange* change;
  Positions updates;       ///< of the proxy, and the stops of its predecessors
  Positions confirmation;  ///< at most one
  std::vector<PlacedMove> moves = {};
};

class HandoverOrder {
 public:
  HandoverOrder(std::vector<Stage> stages, const Handovers& handovers, Draft& draft)
      : stages_(std::move(stages)),
        handovers_(handovers),
        draft_(draft),
        cluster_(draft.scope.cluster),
        precedence_(stages_.size()) {
    for (Position i = 0; i < stages_.size(); ++i) index(i);
    for (const auto& change : handovers.proxies) proxies_.push_back(place(change));
  }

  std::vector<Stage> run() && {
    const auto takes_part = [](const PlacedProxy& proxy) {
      return !proxy.confirmation.empty() ||
             std::ranges::any_of(proxy.moves, [](const auto& move) { return !move.gainers.empty(); });
    };
    if (handovers_.transfers.empty() && std::ranges::none_of(proxies_, takes_part)) return std::move(stages_);

    require_start_order(Dependency::job);
    for (const auto& transfer : handovers_.transfers) require_transfer(transfer);
    require_start_order(Dependency::service);
    for (const auto& proxy : proxies_) require_app_addresses(proxy);
    for (const auto& proxy : proxies_) require_new_targets(proxy);
    for (const auto& proxy : proxies_) require_previous_targets(proxy);
    require_start_order(Dependency::proxy);

    order_ = precedence_.sort(ranks());
    turns_.resize(order_.size());
    for (std::size_t turn = 0; turn < order_.size(); ++turn) turns_[order_[turn]] = turn;
    for (const auto& proxy : proxies_) plan_holds(proxy);
    assign_roles();
    return assemble();
  }

 private:
  // --- Finding stages ---

  void index(Position position) {
    for (const auto& step : stages_[position]) {
      for (const auto& name : changed_by(step, draft_)) changing_[name].insert(position);
      if (step.is<UpdateService, ChangeMembers>()) starting_[step.name()].insert(position);
      if (step.is<StopService>()) stopping_[step.name()].insert(position);
      if (step.is<ConfirmRoutes>()) confirming_[step.name()].insert(position);
      if (step.is<UpdateService, StopService, RemoveService>()) {
        containers_.try_emplace({step.name(), step.host}, position);  // a stop precedes the removal
      }
    }
  }

  static Positions find(const std::map<std::string, Positions>& stages, const Names& names) {
    Positions found;
    for (const auto& name : names) {
      if (const auto entry = stages.find(name); entry != stages.end()) {
        found.insert(entry->second.begin(), entry->second.end());
      }
    }
    return found;
  }

  PlacedProxy place(const ProxyChange& change) const {
    const auto& name = change.proxy->name;
    PlacedProxy proxy{&change, find(changing_, {name}), find(confirming_, {name})};
    for (const auto& move : change.moves) {
      proxy.updates.merge(find(stopping_, {move.instance.name}));
      auto losers = find(changing_, move.losers);
      losers.merge(find(stopping_, move.vacating));
      auto gainers = find(changing_, move.gainers);
      // A new proxy keeps its place in the start order unless it could reach a previous version.
      if (move.instance.host.empty() && proxy.confirmation.empty()) {
        std::erase_if(gainers, [&](Position gainer) { return !has_running_container(gainer); });
      }
      proxy.moves.push_back({&move, std::move(losers), std::move(gainers)});
    }
    return proxy;
  }

  bool was_running(const Step& step) const {
    const auto* line = draft_.find<ServiceReport>(step.host, step.name());
    return step.is<UpdateService>() && line != nullptr && line->running;
  }

  bool has_running_container(Position position) const {
    return std::ranges::any_of(stages_[position], [&](const Step& step) { return was_running(step); });
  }

  // --- Requirements ---

  /// Returns whether all of `earlier` could be made to precede all of `later`.
  bool require(const Positions& earlier, const Positions& later) {
    bool is_met = true;
    for (const auto first : earlier) {
      for (const auto second : later) is_met &= precedence_.require(first, second);
    }
    return is_met;
  }

  /// The kinds of requirements in the start order, from the strongest to the weakest.
  enum class Dependency { job, service, proxy };

  /// Returns a graph whose arcs lead from each service that does not change to those that start before it.
  Digraph<std::string> dependencies_of_unchanged() const {
    Digraph<std::string>::Arcs arcs;
    for (const auto& service : cluster_.services) {
      if (starting_.contains(service.name)) continue;
      for (const auto& earlier : service.after) arcs.emplace_back(service.name, earlier);
    }
    return Digraph<std::string>(arcs);
  }

  /// Returns the services that a stage waits for, also through the `unchanged` ones.
  Names needs_of(const Step& step, const Digraph<std::string>& unchanged) const {
    Names direct;
    if (const auto* launch = step.as<Launch>()) {
      direct.insert(launch->launcher->name);
      for (const auto& workload : launch->launcher->workloads | std::views::values) {
        direct.insert(workload.after.begin(), workload.after.end());
      }
    } else if (step.is<ProvisionAgent>()) {
      for (const auto& launcher : cluster_.launchers) direct.insert(launcher.name);
    } else if (const auto* service = cluster_.find_service(step.name());
               service != nullptr && step.is<UpdateService, ChangeMembers>()) {
      direct = service->after;
    }
    auto needs = unchanged.reachable_from(direct);
    std::erase_if(needs, [&](const auto& name) { return cluster_.find_service(name) == nullptr; });
    return needs;
  }

  Dependency dependency_between(const std::string& needed, const Step& step) const {
    const auto* first = cluster_.find_service(needed);
    const auto* second = cluster_.find_service(step.name());
    if (first->is_proxy) return Dependency::proxy;
    return first->job || (second != nullptr && second->job) ? Dependency::job : Dependency::service;
  }

  void require_start_order(Dependency kind) {
    const auto unchanged = dependencies_of_unchanged();
    Positions schedulers;  // the agents and launches so far, which keep their order
    for (Position position = 0; position < stages_.size(); ++position) {
      const auto& step = stages_[position].front();
      for (const auto& needed : needs_of(step, unchanged)) {
        if (dependency_between(needed, step) != kind) continue;
        auto earlier = find(starting_, {needed});
        earlier.erase(earlier.lower_bound(position), earlier.end());
        require(earlier, {position});
      }
      if (step.is<ProvisionAgent, Launch>()) {
        require(schedulers, {position});
        schedulers.insert(position);
      }
    }
  }

  void require_transfer(const Transfer& transfer) {
    const auto giver = containers_.at({transfer.giver, transfer.host});
    const auto taker = containers_.at({transfer.taker, transfer.taker_host});
    for (auto& step : stages_[giver]) {
      if (step.host != transfer.host) continue;
      const auto place = transfer.taker_host == transfer.host ? "" : " on " + transfer.taker_host;
      step.details.push_back(fmt::format("{}{} takes its {}", transfer.taker, place, transfer.resource));
    }
    if (precedence_.require(giver, taker)) {
      transfers_.emplace(giver, taker);
      openers_.insert(giver);
      parties_.insert({giver, taker});
      return;
    }
    const auto refusal = fmt::format(
        "{0} needs {1} of {2}, but {2} cannot be updated before {0}, because of another port or volume or a "
        "job\nLet {2} give it up in a deployment of its own, for example by moving to a free port.",
        transfer.taker, transfer.resource, transfer.giver);
    draft_.refuse(refusal);
  }

  /// An app that cannot reach another one may never become healthy, and its launch would stop the deployment.
  void require_app_addresses(const PlacedProxy& proxy) {
    if (std::ranges::none_of(proxy.change->moves, &RouteMove::opens_app_address)) return;
    for (Position position = 0; position < stages_.size(); ++position) {
      if (!stages_[position].front().is<Launch>()) continue;
      require(proxy.updates, {position});
      require({position}, proxy.confirmation);
    }
  }

  void require_new_targets(const PlacedProxy& proxy) {
    auto targets = find(changing_, proxy.change->awaited);
    for (const auto& move : proxy.moves) {
      targets.insert(move.gainers.begin(), move.gainers.end());
      parties_.insert(move.gainers.begin(), move.gainers.end());
    }
    std::erase_if(targets, [&](Position target) { return stages_[target].front().is<StopService>(); });
    const auto is_party = [&](Position target) { return parties_.contains(target); };
    if (!proxy.confirmation.empty() || std::ranges::any_of(targets, is_party)) {
      parties_.insert(proxy.updates.begin(), proxy.updates.end());
      parties_.insert(proxy.confirmation.begin(), proxy.confirmation.end());
    }

    const bool follows_targets = require(targets, proxy.updates);
    for (const auto position : proxy.updates) {
      for (auto& step : stages_[position]) {
        if (auto* update = step.as<UpdateService>()) update->precedes_targets = !follows_targets;
      }
    }
    if (!proxy.change->held.empty()) targets.merge(find(changing_, targets_of(*proxy.change->proxy)));
    require(targets, proxy.confirmation);
    require(proxy.updates, proxy.confirmation);
    // The routes that fail their check may be those of a service that takes a port from the proxy.
    for (const auto& [giver, taker] : transfers_) {
      if (proxy.updates.contains(giver)) require({taker}, proxy.confirmation);
    }
  }

  void require_previous_targets(const PlacedProxy& proxy) {
    for (const auto& move : proxy.moves) {
      for (const auto loser : move.losers) {
        parties_.insert(loser);
        if (!require(proxy.confirmation, {loser})) openers_.insert(loser);
      }
    }
  }

  /// Ranks the stages so that an outage begins as late as possible, and ends as early as possible.
  std::vector<int> ranks() const {
    constexpr int first = 0, normal = 1, last = 2;
    std::vector ranks(stages_.size(), normal);
    for (const auto opener : openers_) ranks[opener] = last;
    for (const auto opener : openers_) {
      for (const auto later : precedence_.reachable_from(opener)) {
        if (later != opener && parties_.contains(later)) ranks[later] = first;
      }
    }
    return ranks;
  }

  // --- Holding routes ---

  std::size_t first_turn(const Positions& positions) const {
    auto turn = order_.size();
    for (const auto position : positions) turn = std::min(turn, turns_[position]);
    return turn;
  }

  /// Returns the turn before which a route must be held, or std::nullopt if the order is safe without that.
  std::optional<std::size_t> turn_of_hold(const PlacedProxy& proxy, const PlacedMove& move) const {
    if (proxy.confirmation.empty() || !draft_.scope.hosts.contains(move.move->instance.host)) {
      return std::nullopt;
    }
    if (move.move->opens_app_address) return std::nullopt;  // its clients need it during the launch
    const auto update = first_turn(proxy.updates);
    const auto loser = first_turn(move.losers);
    if (std::ranges::any_of(move.gainers, [&](Position gainer) { return turns_[gainer] > update; })) {
      return std::min(update, loser);
    }
    // A retired host loses its proxy after all of these stages.
    const auto end =
        cluster_.is_retired(move.move->instance.host) ? order_.size() : first_turn(proxy.confirmation);
    return loser < end ? std::optional(loser) : std::nullopt;
  }

  void plan_holds(const PlacedProxy& proxy) {
    std::map<std::pair<std::size_t, ProxyInstance>, std::vector<const RouteMove*>> held;
    for (const auto& move : proxy.moves) {
      if (const auto turn = turn_of_hold(proxy, move)) {
        held[{*turn, move.move->instance}].push_back(move.move);
      }
    }
    Names holding;  // the hosts
    for (const auto& host : proxy.change->held | std::views::keys) holding.insert(host);
    for (const auto& [key, moves] : held) {
      const auto& [turn, instance] = key;
      HoldRoutes work{.proxy = instance.name, .is_first = holding.insert(instance.host).second};
      std::vector<std::string> details;
      for (const auto* move : moves) {
        work.patterns.insert(move->pattern);
        details.push_back(move->route + " answers 503 until it has moved");
      }
      add_to_confirmation(proxy, instance, work.patterns);
      holds_[turn][instance.name].push_back({.work = std::move(work),
                                             .host = instance.host,
                                             .action = "hold routes",
                                             .details = std::move(details),
                                             .handover = HandoverRole::provisional});
    }
  }

  void add_to_confirmation(const PlacedProxy& proxy, const ProxyInstance& instance, const Names& patterns) {
    for (auto& step : stages_[*proxy.confirmation.begin()]) {
      auto* confirmation = step.as<ConfirmRoutes>();
      if (confirmation != nullptr && ProxyInstance{step.name(), step.host} == instance) {
        confirmation->held.insert(patterns.begin(), patterns.end());
      }
    }
  }

  // --- The result ---

  void assign_roles() {
    // A failure is undone from the first stage that takes something away, up to the last one that restores
    // it.
    Positions bounds = openers_;
    for (const auto taker : transfers_ | std::views::values) bounds.insert(taker);
    for (const auto& proxy : proxies_) {
      if (proxy.confirmation.empty()) continue;
      bounds.insert(proxy.updates.begin(), proxy.updates.end());
      bounds.insert(proxy.confirmation.begin(), proxy.confirmation.end());
    }
    const auto first = std::min(first_turn(bounds), holds_.empty() ? order_.size() : holds_.begin()->first);
    for (const auto position : parties_) {
      const auto turn = turns_[position];
      const bool is_provisional =
          turn >= first && std::ranges::any_of(bounds, [&](Position bound) { return turns_[bound] >= turn; });
      for (auto& step : stages_[position]) {
        if (!step.is<ConfirmRoutes>() && changed_by(step, draft_).empty()) continue;
        step.handover = is_provisional ? HandoverRole::provisional : HandoverRole::party;
        if (auto* update = step.as<UpdateService>()) update->was_running = was_running(step);
      }
    }
  }

  /// Returns whether a transfer may be completed on one host before it begins on the next.
  bool can_alternate(Position giver, Position taker) const {
    if (!transfers_.contains({giver, taker}) || !holds_.empty()) return false;
    if (ledger::is_single(cluster_.ledger, stages_[taker].front().name())) return false;
    for (const auto position : {giver, taker}) {
      const auto* service = cluster_.find_service(stages_[position].front().name());
      if (service != nullptr && (service->is_gated || service->has_builtin_gate)) return false;
      for (const auto& proxy : proxies_) {
        const auto is_moving = [&](const PlacedMove& move) {
          const bool is_installed = !move.move->instance.host.empty();
          return is_installed && (move.losers.contains(position) || move.gainers.contains(position));
        };
        if (!proxy.change->held.empty() || std::ranges::any_of(proxy.moves, is_moving)) return false;
      }
    }
    return true;
  }

  /// Appends the steps of `stages` host by host, in the order of the first stage, each as a stage of its own.
  static void alternate(std::vector<Stage> stages, std::vector<Stage>& result) {
    std::ranges::stable_partition(stages.front(), [](const Step& step) {
      return step.is<UpdateService>() && step.as<UpdateService>()->is_urgent;
    });
    Names seen;
    for (const auto& first : stages | std::views::join) {
      if (!seen.insert(first.host).second) continue;
      for (const auto& step : stages | std::views::join) {
        if (step.host == first.host) result.push_back({step});
      }
    }
  }

  std::vector<Stage> assemble() {
    std::vector<Stage> result;
    for (std::size_t turn = 0; turn < order_.size(); ++turn) {
      if (const auto holds = holds_.find(turn); holds != holds_.end()) {
        std::ranges::copy(holds->second | std::views::values, std::back_inserter(result));
      }
      if (turn + 1 == order_.size() || !can_alternate(order_[turn], order_[turn + 1])) {
        result.push_back(stages_[order_[turn]]);
        continue;
      }
      std::vector group{stages_[order_[turn]], stages_[order_[turn + 1]]};
      ++turn;
      if (turn + 1 < order_.size() &&
          find(confirming_, {group.back().front().name()}).contains(order_[turn + 1])) {
        group.push_back(stages_[order_[++turn]]);
      }
      alternate(std::move(group), result);
    }
    return result;
  }

  std::vector<Stage> stages_;
  const Handovers& handovers_;
  Draft& draft_;
  const Deployment& cluster_;

  std::map<std::string, Positions> changing_;                           ///< by the results of `changed_by`
  std::map<std::string, Positions> starting_, stopping_, confirming_;   ///< by the name of the service
  std::map<std::pair<std::string, std::string>, Position> containers_;  ///< by service and host
  std::vector<PlacedProxy> proxies_;

  Precedence precedence_;
  std::set<std::pair<Position, Position>> transfers_;  ///< from a giver to a taker
  Positions parties_;                                  ///< the stages that take part in a handover
  Positions openers_;                                  ///< those that begin an outage

  std::vector<Position> order_;
  std::vector<std::size_t> turns_;  ///< the inverse of `order_`
  std::map<std::size_t, std::map<std::string, Stage>>
      holds_;  ///< by the turn that they precede, and by proxy
};

/// Returns whether a step may have had an effect. A failed update of a running service rolls itself back.
bool needs_undoing(const Step& step) {
  if (step.handover == HandoverRole::none) return false;
  if (const auto* confirmation = step.as<ConfirmRoutes>()) return !confirmation->held.empty();
  if (const auto* update = step.as<UpdateService>()) return step.is_done || !update->was_running;
  return step.is_done || !step.is<RemoveService>();
}

}  // namespace

std::vector<Stage> order_handovers(std::vector<Stage> stages, const Handovers& handovers, Draft& draft) {
  return HandoverOrder(std::move(stages), handovers, draft).run();
}

std::vector<Batch> steps_to_undo(Plan& plan, const Names& broken) {
  const auto has_step = [](auto predicate) {
    return [=](const Stage& stage) { return std::ranges::any_of(stage, predicate); };
  };
  const auto is_pending = [](const Step& step) { return !step.is_done; };
  const auto is_provisional = [](const Step& step) { return step.handover == HandoverRole::provisional; };
  const auto is_broken = [&](const Step& step) {
    return step.handover != HandoverRole::none && step.is_done && broken.contains(step.name());
  };

  const auto end = plan.stages.end();
  const auto failed = std::ranges::find_if(plan.stages, has_step(is_pending));
  auto first = std::find_if(plan.stages.begin(), end, has_step(is_broken));
  if (std::any_of(std::min(first, failed), end, has_step(is_provisional))) {
    first = std::min(first, std::ranges::find_if(plan.stages, has_step(is_provisional)));
  }

  std::vector<Batch> batches;
  for (auto stage = first; stage != end && stage <= failed; ++stage) {
    Batch batch;
    for (auto& step : *stage) {
      if (!needs_undoing(step)) continue;
      if (step.is<RemoveService, Launch>()) return {};  // the steps before it are safe only without it
      batch.push_back(&step);
    }
    if (!batch.empty()) batches.insert(batches.begin(), std::move(batch));
  }
  return batches;
}

}  // namespace herdc::deploy
