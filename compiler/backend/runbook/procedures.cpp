#include "compiler/backend/runbook/procedures.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "compiler/backend/runbook/markdown.h"
#include "compiler/model/made_for_hosts.h"

namespace herdc::runbook {
namespace {

namespace field = schema::field;
using model::DeclId;
using model::Model;

// Those whose members are numbered keep data under their numbers; masters of Mesos elect through ZooKeeper,
// and their registry needs a majority of its own.
bool is_ensemble(const Model& model, const model::Declaration& service) {
  const auto* provides = model::find_text(service, field::service::provides);
  return model.ordinals.contains(service.name) || (provides != nullptr && *provides == "mesos-master");
}

/// Whether there is a core/SERVICE-members.sh.
bool changes_members(const model::Declaration& service) {
  const auto* roll = model::record(service, field::service::roll);
  const auto* members = roll == nullptr ? nullptr : roll->find(field::roll::members);
  return members != nullptr && !(*members->get<model::List>()).empty();
}

/// What makes it one, and what it is called.
std::vector<Span> places_of(const Model& model, const Ensemble& ensemble) {
  const auto& service = model[ensemble.service];
  std::vector places{service.span, model::place(service, field::service::name),
                     model::place(service, field::service::on)};
  if (model.ordinals.contains(service.name))
    for (const auto place : model::made_for_hosts(service)) places.push_back(place);
  else
    places.push_back(model::place(service, field::service::provides));
  return places;
}

/// Where data is mounted first, if any is.
std::optional<Span> place_of_data(const Model& model) {
  for (const auto id : model.of_kind(schema::BlockType::service))
    for (const auto& [target, mount] : model::map(model[id], field::service::mounts)) return mount.span;
  return std::nullopt;
}

void add_ensembles(artifact::Lines& lines, const Model& model, const std::vector<Ensemble>& found) {
  artifact::Lines head(model[found.front().service].span);
  head.add("").add("## Majorities").add("");
  head.add("These work while more than half of their members do. Replace one member at a time.").add("");
  head.add(row({"service", "members", "needed", "may be away"})).add(rule(4));
  lines.append(head, places_of(model, found.front()));
  for (const auto& ensemble : found)
    lines.add(row({model[ensemble.service].name, fmt::format("{}", ensemble.members),
                   fmt::format("{}", ensemble.needed()), fmt::format("{}", ensemble.spare())}),
              places_of(model, ensemble));
}

void add_steps(artifact::Lines& lines, const std::vector<std::string>& steps) {
  lines.add("");
  for (std::size_t i = 0; i < steps.size(); ++i) lines.add(fmt::format("{}. {}", i + 1, steps[i]));
}

void add_failing_service(artifact::Lines& lines) {
  lines.add("").add("## A service does not work").add("");
  lines.add("On its machine, as root:");
  add_steps(lines,
            {"`core/SERVICE.sh --status` says in one line how it is, `docker logs --tail 50 SERVICE` why.",
             "`core/SERVICE.sh --plan` says what differs from what is written here, and changes nothing.",
             "`core/SERVICE.sh` brings it to what is written here. Run twice it does no harm."});
}

void add_empty_machine(artifact::Lines& lines, const Model& model, const std::vector<Ensemble>& found) {
  std::size_t number = 0;
  const auto add_step = [&](std::string_view text, Span place = {}) {
    lines.add(fmt::format("{}. {}", ++number, text), place);
  };
  constexpr std::string_view last = "`core/GROUP-up.sh` on it.";
  lines.add("").add("## A machine is replaced by an empty one").add("");
  add_step("Give the new one the name and the address of the old one, and see that the old one stays off.");
  add_step("`machines/GROUP/prepare.sh` on it.");
  if (const auto data = place_of_data(model)) {
    add_step("Mount its data disks, and bring back the last copy of the directories above.", *data);
    if (found.empty()) return add_step(last);
    auto places = places_of(model, found.front());
    places.push_back(*data);
    lines.add("   Not those of a majority's members: an empty one gets its data from the others.", places);
  }
  add_step(last);
}

/// Tried with a real ZooKeeper: tests/scenarios/cases/replace-host-new-name.sh.
void add_other_name(artifact::Lines& lines, const Model& model, const std::vector<Ensemble>& found) {
  for (const auto& ensemble : found) {
    const auto& service = model[ensemble.service];
    if (!changes_members(service)) continue;
    artifact::Lines section(service.span);
    section.add("").add(fmt::format("## A machine of another name takes a place in {}", service.name));
    add_steps(
        section,
        {"In the source, put it in the place of the old one; build, and bring the tree to all machines.",
         fmt::format("`machines/GROUP/prepare.sh` and `core/{}.sh` on the new one.", service.name),
         fmt::format("`core/{}-members.sh` on one that stays.", service.name),
         fmt::format("`core/{}.sh` on the others.", service.name)});
    auto places = places_of(model, ensemble);
    places.push_back(model::place(service, field::service::roll));
    lines.append(section, places);
  }
}

/// Tried with a real ZooKeeper: tests/scenarios/cases/quorum-loss.sh.
void add_lost_majority(artifact::Lines& lines, const Model& model, const std::vector<Ensemble>& found) {
  for (const auto& ensemble : found) {
    const auto& service = model[ensemble.service];
    if (!model.ordinals.contains(service.name)) continue;  // keeps nothing under a number
    artifact::Lines section(service.span);
    section.add("").add(fmt::format("## Fewer than {} members of {} work", ensemble.needed(), service.name));
    add_steps(
        section,
        {fmt::format("`core/{}.sh` on each machine that is there: starting a member is never refused.",
                     service.name),
         "If that is not enough because machines are gone for good: put empty ones in their place, as above, "
         "but\n"
         "   leave out the last step.",
         fmt::format(
             "`docker stop {}` on a machine that still has its data. Copy its directories above to each "
             "empty\n   machine, with their owners. In the copy, `myid` has to hold the number of the new "
             "place, which\n   stands behind the service's name in the first table.",
             service.name),
         fmt::format("`core/{}.sh` on all of its machines.", service.name)});
    lines.append(section, places_of(model, ensemble));
  }
}

void add_restore(artifact::Lines& lines, const Model& model) {
  const auto data = place_of_data(model);
  if (!data) return;
  artifact::Lines section(model[model.cluster].span);
  section.add("").add("## Back to a copy of the data").add("");
  section.add(
      "herdc makes no copies: what copies the directories above is yours. On each machine of the service:");
  add_steps(section, {"`docker stop SERVICE`, on all machines before the next step.",
                      "Move the directory aside, and put the copy in its place, with the same owner.",
                      "`core/SERVICE.sh`."});
  lines.append(section, std::array{*data});
}

}  // namespace

std::vector<Ensemble> ensembles(const Model& model) {
  std::vector<Ensemble> found;
  for (const auto id : model.of_kind(schema::BlockType::service))
    if (const auto members = model.hosts_of(id).size(); members > 1 && is_ensemble(model, model[id]))
      found.push_back({id, members});
  return found;
}

Span place_of_only_service(const Model& model) {
  const auto services = model.of_kind(schema::BlockType::service);
  return services.size() == 1 ? model[services.front()].span : Span{};
}

void add_procedures(artifact::Lines& lines, const Model& model) {
  if (model.of_kind(schema::BlockType::service).empty()) return;
  const auto found = ensembles(model);
  if (!found.empty()) add_ensembles(lines, model, found);
  artifact::Lines of_any(model[model.cluster].span);
  add_failing_service(of_any);
  add_empty_machine(of_any, model, found);
  lines.append(of_any, std::array{place_of_only_service(model)});
  add_other_name(lines, model, found);
  add_lost_majority(lines, model, found);
  add_restore(lines, model);
}

}  // namespace herdc::runbook
