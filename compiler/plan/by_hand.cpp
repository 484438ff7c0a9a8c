#include "compiler/plan/by_hand.h"

#include <fmt/format.h>

#include <algorithm>

#include "compiler/base/text.h"
#include "compiler/image/dockerfile_words.h"
#include "compiler/plan/by_name.h"
#include "compiler/plan/check_zookeeper.h"

namespace herdc::plan {
namespace {

namespace field = schema::field;

std::set<std::int64_t> ports_of(const model::Declaration& service) {
  std::set<std::int64_t> numbers;
  for (const auto& [name, port] : model::map(service, field::service::ports))
    for (const auto id : {field::port::listen, field::port::machine})
      if (const auto* number = port.get<model::Record>()->find(id))
        numbers.insert(*number->get<std::int64_t>());
  return numbers;
}

/// Whether `HOST:PORT` is among the words of that program.
bool asks_at(const model::Model& model, const model::Declaration& service, std::int64_t port) {
  const auto gate = gate_of(model, service);
  const auto end = fmt::format(":{}", port);
  return std::any_of(gate.begin(), gate.end(), [&](const auto& word) {
    const auto servers = split(word, ",");
    return std::any_of(servers.begin(), servers.end(),
                       [&](const std::string& server) { return server.ends_with(end); });
  });
}

/// Whether as many make a majority as before: then others join before those that stay are replaced.
bool keeps_quorum(const Turnover& members) {
  const auto& [comes, goes, stays] = members;
  return (stays.size() + comes.size()) / 2 == (stays.size() + goes.size()) / 2;
}

/// How those that stay are replaced. Some are told the earlier number until then, so the larger one counts.
std::string_view way_to_replace(const Turnover& members) {
  const auto& [comes, goes, stays] = members;
  if (stays.size() < 2) return "";
  const auto quorum = (stays.size() + std::max(comes.size(), goes.size())) / 2 + 1;
  const auto running = stays.size() + (keeps_quorum(members) ? comes.size() : 0);
  return running > quorum ? ", one after the other"
                          : ", one after the other; while one restarts, the others may be too few for a "
                            "majority, and wait for it";
}

/// In another order the scripts refuse: those that leave have to be gone first, and where the quorum changes,
/// nobody comes before the others have the new one. Said once, where the service comes or goes. When too few
/// stay, no order would do (HERD7042).
void add_turns_of_quorum(const Turnover& members, Step& step) {
  const auto& [comes, goes, stays] = members;
  const auto& changed = goes.empty() ? comes : goes;
  const bool has_order = comes.size() + goes.size() + stays.size() > changed.size();
  if (!has_order || members.loses_majority() ||
      std::find(changed.begin(), changed.end(), step.host) == changed.end())
    return;
  const auto add = [&](std::string_view option, const std::vector<std::string>& hosts, std::string_view how) {
    if (hosts.empty()) return;
    const auto* then = step.by_hand.empty() ? "" : "then ";
    step.by_hand.push_back(
        fmt::format("{}core/{}.sh{} on {}{}", then, step.name, option, enumerate(hosts), how));
  };
  add(" --leave", goes, "; if gone for good, --break-lock on another");
  if (keeps_quorum(members)) add("", comes, "");
  add("", stays, way_to_replace(members));
  if (!keeps_quorum(members)) add("", comes, "");
}

/// The members that run listen where they did, and so none of them answers the script of any.
void add_unheard(const Side& before, const Side& after, Step& step) {
  const auto* old = find(before.model, schema::BlockType::service, step.name);
  const auto* now = find(after.model, schema::BlockType::service, step.name);
  if (!step.gated || step.action != Action::replace || old == nullptr || now == nullptr) return;
  if (changes_stored_port(before, after, step)) return;  // no order would do (HERD7043)
  const auto known = ports_of(*old);
  for (const auto port : ports_of(*now))
    if (!known.contains(port) && asks_at(after.model, *now, port))
      step.by_hand.push_back(
          fmt::format("core/{}.sh --ungated on one host after the other, each when the one before works: the "
                      "script asks the members at port {}, and none listens there before it is replaced",
                      step.name, port));
}

/// "2181:2181 0750 mounted=/disk": the scripts make what is missing, and leave alone what is there.
void add_directory(const Change& change, Step& step) {
  constexpr std::string_view kind = "directory ";
  if (!change.name.starts_with(kind) || change.before.empty()) return;
  const auto old = split(change.before, " "), now = split(change.after, " ");
  if (old.size() < 2 || now.size() < 2 || change.after == left_behind) return;
  const auto word = image::posix_word(change.name.substr(kind.size()));
  std::vector<std::string> commands;
  if (old[0] != now[0]) commands.push_back(fmt::format("chown -R {} {}", now[0], word));
  if (old[1] != now[1]) commands.push_back(fmt::format("chmod {} {}", now[1], word));
  if (!commands.empty())
    step.by_hand.push_back(
        join(commands, " && ") +
        " on each host while the service is stopped: no script changes a directory that is there");
}

/// "machines/ops/herd-live-ops.service": prepare.sh adds the unit of the group that a machine is in now, and
/// knows none of another one.
void add_unit(const Change& change, Step& step) {
  constexpr std::string_view end = ".service";
  if (change.after != left_behind || !change.name.ends_with(end)) return;
  const auto begin = change.name.rfind('/') + 1;
  step.by_hand.push_back(fmt::format("systemctl disable {} on each: it runs at every boot until then",
                                     change.name.substr(begin, change.name.size() - end.size() - begin)));
}

/// provision.sh knows only the machines of its pool, and leaves alone an agent that has another name.
void add_running_agent(const backend::Resource& agent, Step& step) {
  const auto program = std::find_if(agent.properties.begin(), agent.properties.end(),
                                    [](const auto& property) { return property.name == "program"; });
  if (program == agent.properties.end()) return;
  const auto stop = fmt::format("systemctl disable --now {}", program->value);
  const bool renamed = std::any_of(step.changes.begin(), step.changes.end(),
                                   [](const Change& change) { return change.name == "program"; });
  if (step.action == Action::remove)
    step.by_hand.push_back(stop + " on each, once its tasks are gone: no script stops an agent");
  else if (renamed)
    step.by_hand.push_back(fmt::format(
        "{} on each, before its provision.sh: that one does nothing while {} runs", stop, program->value));
}

/// Whether the same machine has an agent under its new name, which provision.sh finds running there.
bool is_renamed_agent(const model::Model& after, const Renamed& renamed, const std::string& host) {
  const auto now = renamed.find(host);
  return now != renamed.end() && std::any_of(after.hosts.begin(), after.hosts.end(), [&](const auto& other) {
           return other.name == now->second && after[other.machines].kind == schema::BlockType::slaves;
         });
}

/// Which script runs where, and in which order, as docs/reference/scripts.md has it for each change of
/// members. When too few stay, no order would do (HERD7041). A machine of another name is a new member; where
/// it has the address of the old one, nobody is left to leave.
void add_turns(const Turnover& members, const Renamed& renamed, Step& step) {
  const auto& [comes, goes, stays] = members;
  if (stays.empty() || (comes.empty() && goes.empty()) || begins_empty(members, renamed)) return;
  const auto add = [&](std::string_view script, std::string_view where) {
    const auto* then = step.by_hand.empty() ? "" : "then ";
    step.by_hand.push_back(fmt::format("{}core/{}{} on {}", then, step.name, script, where));
  };
  const auto others = enumerate(stays) + (stays.size() > 1 ? ", one after the other" : "");
  if (!comes.empty()) add(".sh", enumerate(comes));
  if (goes.empty()) add(".sh", others);  // they learn the new names
  add("-members.sh", enumerate(stays, "or"));
  if (goes.empty()) return;
  auto leaves = goes;
  std::erase_if(leaves, [&](const auto& host) { return renamed.contains(host); });
  if (!leaves.empty()) add(".sh --leave", enumerate(leaves) + ", unless gone for good");
  add(".sh", others);
}

/// launch.sh cannot tell a new number from one that somebody scaled to (docs/decisions/0068-hand-scaled.md).
/// Without names it would take that back for all apps; they are not spelt out, so that apps stay in one row.
void add_scaling(Step& step) {
  if (step.action != Action::refuse && std::ranges::count(step.changes, "instances", &Change::name) > 0)
    step.by_hand.emplace_back(
        "marathon/launch.sh --instances=set APP…, naming only these: else as many instances run as before");
}

}  // namespace

void add_by_hand(const Side& before, const Side& after, const Renamed& renamed, const backend::Resource* old,
                 Step& step) {
  if (step.kind == "slaves" && old != nullptr && !is_renamed_agent(after.model, renamed, step.host))
    add_running_agent(*old, step);
  if (step.kind == "members of") add_turns(turnover(before.model, after.model, {}, step.name), renamed, step);
  if (step.kind == "machines")
    for (const auto& change : step.changes) add_unit(change, step);
  if (step.kind == "app") add_scaling(step);
  if (step.kind != "service") return;
  const auto* service = find(after.model, schema::BlockType::service, step.name);
  if (service != nullptr && is_told_quorum(after.model, *service))
    add_turns_of_quorum(turnover(before.model, after.model, renamed, step.name), step);
  add_unheard(before, after, step);
  for (const auto& change : step.changes) add_directory(change, step);
}

}  // namespace herdc::plan
