#include <fmt/format.h>

#include <algorithm>
#include <limits>
#include <set>

#include "compiler/base/text.h"
#include "compiler/plan/reasons.h"

/// What a changed place of the source is called in a reason.
namespace herdc::plan {
namespace {

std::set<std::string, NaturalLess> hosts_of(const model::Model& model, model::DeclId id) {
  std::set<std::string, NaturalLess> names;
  for (const auto host : model.hosts_of(id)) names.insert(model.hosts[host].name);
  return names;
}

template <class Names>
std::vector<std::string> without(const Names& names, const Names& others) {
  std::vector<std::string> left;
  for (const auto& name : names)
    if (!others.contains(name)) left.push_back(name);
  return left;
}

}  // namespace

Span place_of_hosts(const model::Declaration& declaration) {
  namespace field = schema::field;
  const auto kind = declaration.kind;
  return model::place(declaration, kind == schema::BlockType::machines ? field::machines::hosts
                                   : kind == schema::BlockType::slaves ? field::slaves::hosts
                                   : kind == schema::BlockType::proxy  ? field::proxy::on
                                                                       : field::service::on);
}

/// Each once, with its first place; of many the first ones.
std::string Reasons::in_words(const std::vector<Reason>& reasons) {
  constexpr std::size_t most = 3;
  std::set<std::string> said;
  std::vector<std::string> texts;
  for (const auto& [place, what, text, respelt] : reasons)
    if (said.insert(what.empty() ? text : what).second)
      texts.push_back(what.empty() ? text : fmt::format("{}, {}", what, text));
  const auto more = texts.size() > most ? texts.size() - most : 0;
  texts.resize(texts.size() - more);
  return join(texts, "; ") +
         (more > 0 ? (more + most < enough_lines ? fmt::format("; and {} more", more) : "; and many more")
                   : "");
}

/// By the smallest thing with a name around it. What several have from one component has none.
Reasons::Reason Reasons::describe(const Side& side, Span cause) const {
  const bool is_gone = &side == &before_;
  const auto& paths = is_gone ? new_paths_ : old_paths_;
  auto smallest = std::numeric_limits<std::uint32_t>::max();
  std::string name, hosts;
  bool respelt = false;
  const model::Declaration* only_here = nullptr;
  const auto look_at = [&](const std::string& other, Span around) {
    const auto size = around.end - around.begin;
    if (!is_inside(cause, around) || size > smallest) return false;
    name = size < smallest || name == other ? other : "";
    smallest = size;
    return true;
  };
  for (const auto& [other, place] : side.names) look_at(other, place);
  const auto if_only_here = [&](const model::Declaration& declaration) {
    const bool is_there = declaration.kind == schema::BlockType::cluster || !declaration.in_use ||
                          both_versions(declaration.path);
    return is_there ? nullptr : &declaration;
  };
  for (const auto id : by_place_.try_emplace(&side, side).first->second.around(cause)) {
    const auto& declaration = side.model[id];
    const auto& path = declaration.kind == schema::BlockType::cluster ? "cluster" : declaration.path;
    if (look_at(path, side.origins.plain(declaration.span))) {
      respelt = paths.contains(path);
      only_here = if_only_here(declaration);
    }
    for (const auto& field : declaration.fields) {
      const auto around = side.origins.plain(field.value.span);
      if (!is_inside(cause, around)) continue;  // nearly all of them, which need no name
      if (look_at(fmt::format("{}.{}", path, schema::info(field.field).name), around)) {
        hosts = field.value.span == place_of_hosts(declaration) ? change_of_hosts(path) : "";
        respelt = field.field == schema::hosts_field(declaration.kind)
                      ? has_same_hosts(path)
                      : schema::info(field.field).name == "name" && paths.contains(path);
        only_here = if_only_here(declaration);
      }
    }
  }
  const auto place = place_in(side, cause);
  if (name.empty()) return describe_line(side, cause);
  if (only_here != nullptr)
    return {place, only_here->path + (is_gone ? " is gone" : " is new"), place_in(side, only_here->span)};
  return {place, hosts.empty() ? name + " changed" : hosts, place, respelt};
}

/// Of a line that nothing with a name is around, such as a row of a data file.
Reasons::Reason Reasons::describe_line(const Side& side, Span cause) const {
  const auto now = &side == &after_ ? cause : gone_.counterpart(cause);
  const auto place = place_in(side, cause);
  return {place, "", now.known() ? place_in(after_, now) + " changed" : "a line is gone, " + place};
}

std::optional<std::pair<model::DeclId, model::DeclId>> Reasons::both_versions(const std::string& path) const {
  const auto old = old_.find(old_paths_.contains(path) ? old_paths_.at(path) : path);
  const auto now = now_.find(new_paths_.contains(path) ? new_paths_.at(path) : path);
  if (old == old_.end() || now == now_.end()) return std::nullopt;
  return std::pair(old->second, now->second);
}

bool Reasons::has_same_hosts(const std::string& path) const {
  const auto ids = both_versions(path);
  if (!ids) return false;
  const auto same = [&](model::HostId old, model::HostId now) {
    const auto &a = before_.model.hosts[old], &b = after_.model.hosts[now];
    return a.name == b.name && a.address == b.address && a.rack == b.rack && a.mac == b.mac;
  };
  return std::ranges::equal(before_.model.hosts_of(ids->first), after_.model.hosts_of(ids->second), same);
}

/// "ops130 and ops140", "200 machines from cow00201 to cow00400"
std::string few_words(const std::vector<std::string>& hosts) {
  constexpr std::size_t few = 6;
  if (hosts.size() <= few) return enumerate(hosts);
  return fmt::format("{} machines from {} to {}", hosts.size(), hosts.front(), hosts.back());
}

/// "zookeeper gained ops130"
std::string Reasons::change_of_hosts(const std::string& path) const {
  const auto ids = both_versions(path);
  if (!ids) return "";
  const auto old = hosts_of(before_.model, ids->first), now = hosts_of(after_.model, ids->second);
  std::vector<std::string> parts;
  if (const auto gained = without(now, old); !gained.empty()) parts.push_back("gained " + few_words(gained));
  if (const auto lost = without(old, now); !lost.empty()) parts.push_back("lost " + few_words(lost));
  return parts.empty() ? "" : fmt::format("{} {}", path, enumerate(parts));
}

}  // namespace herdc::plan
