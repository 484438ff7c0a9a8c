#include "compiler/plan/reasons.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <limits>
#include <set>

#include "compiler/base/text.h"
#include "compiler/base/utf8.h"
#include "compiler/plan/by_name.h"

namespace herdc::plan {
namespace {

std::map<std::string, model::DeclId, std::less<>> by_path(const model::Model& model) {
  std::map<std::string, model::DeclId, std::less<>> declarations;
  for (std::uint32_t i = 0; i < model.declarations.size(); ++i) {
    const model::DeclId id{i};
    if (model[id].in_use) declarations.emplace(model[id].path, id);
  }
  return declarations;
}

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

/// What says where it runs, or which machines there are.
Span place_of_hosts(const model::Declaration& declaration) {
  namespace field = schema::field;
  const auto kind = declaration.kind;
  return model::place(declaration, kind == schema::Shape::machines ? field::machines::hosts
                                   : kind == schema::Shape::slaves ? field::slaves::hosts
                                   : kind == schema::Shape::proxy  ? field::proxy::on
                                                                   : field::service::on);
}

/// Where it runs is said by the declaration of this name, whatever cluster or component that is in.
const model::Declaration* placed(const model::Model& model, const backend::Resource& resource) {
  using schema::Shape;
  for (const auto kind : {Shape::service, Shape::machines, Shape::slaves})
    for (const auto id : model.of_kind(kind))
      if (model[id].name == resource.name && (resource.kind == "service") == (kind == Shape::service))
        return &model[id];
  return nullptr;
}

/// The service or app that a resource is; null for any other.
const model::Declaration* declaration_of(const model::Model& model, const backend::Resource& resource) {
  if (resource.kind != "service" && resource.kind != "app") return nullptr;
  return find(model, *schema::find_kind(resource.kind), resource.name);
}

/// All that a line of a property comes from; empty when nobody knows.
std::span<const Span> origins_of_line(const Side& side, const backend::Property* property,
                                      std::size_t number) {
  if (property == nullptr) return {};
  const auto file = side.tree.artifacts.find(property->name);
  const auto* origins = property->origins != nullptr        ? property->origins.get()
                        : file != side.tree.artifacts.end() ? &file->second.origins
                                                            : nullptr;
  return origins == nullptr || number >= origins->size() ? std::span<const Span>() : (*origins)[number];
}

/// The value, and those of the lines that this side has.
std::string text_of(const backend::Property& property, const std::vector<ChangedLine>& lines, bool is_new) {
  auto text = property.value;
  for (const auto& line : lines)
    if (line.is_in(is_new)) text += "\n" + line.text;
  return text;
}

/// What differs from host to host comes from the machine, as the address that a port is published on.
using Fields = std::array<schema::FieldId, 2>;
constexpr Fields addresses = {schema::field::machines::address, schema::field::slaves::address};
constexpr Fields hosts = {schema::field::machines::hosts, schema::field::slaves::hosts};
std::vector<Span> origins_of_machine(const Side& side, const std::string& host, const Fields& fields) {
  std::vector<Span> places;
  for (const auto& machine : side.model.hosts)
    if (machine.name == host)
      for (const auto id : fields)
        if (const auto* value = side.model[machine.machines].find(id)) places.push_back(value->span);
  return places;
}

/// What the source has to say about an image that it does not declare; not known for that of proxies.
Span place_of_user(const model::Model& model, const std::string& image) {
  for (const auto& edge : model.edges)
    if (edge.kind == model::EdgeKind::builds && model[edge.to].kind == schema::Shape::image &&
        model[edge.to].name == image)
      return model[edge.from].library ? place_of_user(model, model[edge.from].name) : model[edge.from].span;
  return {};
}

}  // namespace

Reasons::Reasons(const Side& before, const Side& after)
    : before_(before),
      after_(after),
      old_(by_path(before.model)),
      now_(by_path(after.model)),
      gone_(before, after),
      new_(after, before),
      old_images_(before, after),
      new_images_(after, before),
      new_removals_(removals(after, before, old_)),
      gone_removals_(removals(before, after, now_)) {}

/// Of a list the first line that differs says where, since each may stand somewhere else.
Reasons::Written Reasons::written(const backend::Property* before, const backend::Property* after,
                                  const std::vector<ChangedLine>& lines) const {
  for (const char sign : {'+', '-', '~'})
    for (const auto& line : lines) {
      if (line.sign != sign) continue;
      const bool is_new = line.is_in(true);
      const auto& side = is_new ? after_ : before_;
      if (const auto places = origins_of_line(side, is_new ? after : before, line.number(is_new));
          !places.empty())
        return {side, places.front()};
    }
  return after != nullptr ? Written{after_, after->origin} : Written{before_, before->origin};
}

std::string Reasons::place_in(const Side& side, Span span) const {
  const auto plain = side.origins.plain(span);
  const auto text = side.sources.place(plain);
  const bool is_old = &side == &before_ && plain.known() && !text.starts_with(standard_prefix);
  return is_old ? text + std::string(in_earlier_sources) : text;
}

std::string Reasons::place(const backend::Property* before, const backend::Property* after,
                           const std::vector<ChangedLine>& lines) const {
  const auto [side, span] = written(before, after, lines);
  return place_in(side, span);
}

std::vector<Span> Reasons::origins_of(const backend::Property* property,
                                      const std::vector<ChangedLine>& lines, bool is_new) const {
  if (property == nullptr) return {};
  const auto& side = is_new ? after_ : before_;
  const auto& images = is_new ? new_images_ : old_images_;
  const auto text = text_of(*property, lines, is_new);
  std::vector<Span> places;
  images.add_recorded(text, places);
  if (lines.empty() && property->origins != nullptr) {
    const auto of_value = (*property->origins)[0];
    places.insert(places.end(), of_value.begin(), of_value.end());
  }
  const bool is_empty = property->lines != nullptr && property->lines->empty();
  bool has_lines = lines.empty() || is_empty;
  std::size_t count = 0;
  for (const auto& line : lines) {
    if (!line.is_in(is_new)) continue;
    if (++count > enough_lines) break;
    has_lines = true;
    const auto origins = origins_of_line(side, property, line.number(is_new));
    places.insert(places.end(), origins.begin(), origins.end());
  }
  if (places.empty() && has_lines) places.push_back(property->origin);
  images.add_behind(text, places);
  return places;
}

std::string Reasons::why(const Step& step, const backend::Property* before, const backend::Property* after,
                         const std::vector<ChangedLine>& lines) const {
  if (before != nullptr && after != nullptr && after->name == "start order")
    return why_in_order(before->value, after->value);
  const auto at = written(before, after, lines);
  if (lines.empty() && &at.side == &after_ && new_.is_new(at.span)) return "";
  const auto old = origins_of(before, lines, false), now = origins_of(after, lines, true);
  auto found = removed_or_changed(step.name, old, now);
  if (found.empty())
    if (auto change = by_change(old, now); !change.empty()) return change;
  if (found.empty() && after != nullptr) found = by_machine(step.host);
  if (found.empty()) found = by_layers(step, at);
  if (found.empty() && after != nullptr) return new_images_.in_words(text_of(*after, lines, true));
  std::erase_if(found, [&](const Reason& reason) { return reason.place == place(before, after, lines); });
  return in_words(found);
}

std::string Reasons::declared(const backend::Resource& resource, bool is_new) const {
  const auto& side = is_new ? after_ : before_;
  const auto place = side.origins.plain(resource.place);
  const bool is_ours = !place.known() || !side.sources[place.file].path.starts_with(standard_prefix);
  return side.sources.place(is_ours ? place : place_of_user(side.model, resource.name));
}

/// Characters of a line that are shown.
constexpr std::size_t longest_line = 300;

std::vector<std::string> Reasons::with_places(const backend::Property* before, const backend::Property* after,
                                              const std::vector<ChangedLine>& lines) const {
  std::vector<std::string> texts;
  std::string_view section;
  for (const auto& line : lines) {
    const bool is_new = line.is_in(true);
    const auto& side = is_new ? after_ : before_;
    const auto places = origins_of_line(side, is_new ? after : before, line.number(is_new));
    if (line.section != section && !line.section.empty()) texts.push_back("  " + line.section);
    section = line.section;
    texts.push_back(fmt::format("{} {}", line.sign, utf8::shortened(line.text, longest_line)));
    std::vector<std::string> remarks;
    if (!places.empty()) remarks.push_back(place_in(side, places.front()));
    if (line.renames) remarks.push_back("only renamed");
    if (!remarks.empty()) texts.back() += fmt::format("  ({})", join(remarks, ", "));
  }
  return texts;
}

std::string Reasons::why_here(const backend::Resource& resource, bool is_new) const {
  const auto *old = placed(before_.model, resource), *now = placed(after_.model, resource);
  if (!resource.host.empty() && old != nullptr && now != nullptr)
    return in_words(changes_behind({place_of_hosts(*old)}, {place_of_hosts(*now)}));
  if ((is_new ? new_ : gone_).is_new(resource.place)) return by_use(resource.place, is_new);
  const auto proxy = resource.name.substr(0, resource.name.rfind('-'));  // whose `vip` it may hold
  if (const auto found = by_removed_field(proxy, {resource.place}, is_new); !found.empty())
    return in_words(found);
  const auto* declaration = declaration_of((is_new ? after_ : before_).model, resource);
  if (declaration == nullptr) return "";
  if (auto removal = by_removal(declaration->path, is_new); !removal.empty()) return removal;
  // What says the name, such as a row of a `for`; then what its `if` reads.
  const auto name = model::place(*declaration, *schema::find_field(declaration->kind, "name"));
  for (const auto place : {name, declaration->span})
    if (const auto found = is_new ? changes_behind({}, {place}) : changes_behind({place}, {}); !found.empty())
      return in_words(found);
  return "";
}

std::vector<Reasons::Reason> Reasons::by_machine(const std::string& host) const {
  const auto machine = std::ranges::find(after_.model.hosts, host, &model::Host::name);
  if (machine == after_.model.hosts.end() || has_same_hosts(after_.model[machine->machines].path)) return {};
  for (const auto& fields : {addresses, hosts}) {
    auto now = origins_of_machine(after_, host, fields);
    for (auto& place : now)
      if (new_.is_new(place)) place = after_.origins.plain(place);  // which says all
    if (auto found = changes_behind(origins_of_machine(before_, host, fields), now); !found.empty())
      return found;
  }
  return {};
}

bool Reasons::is_renamed(const std::string& old, const std::string& now) const {
  return old_.contains(old) && !now_.contains(old) && now_.contains(now) && !old_.contains(now);
}

std::vector<Reasons::Reason> Reasons::changes_behind(const std::vector<Span>& old,
                                                     const std::vector<Span>& now) const {
  const auto changed = new_.find(now);
  const bool is_there = !changed.empty();
  const auto& side = is_there ? after_ : before_;
  std::vector<Reason> reasons;
  for (const auto cause : is_there ? changed : gone_.find(old)) {
    const auto [known, is_first] = reasons_.emplace(std::pair(is_there, cause), Reason{});
    if (is_first) known->second = describe(side, cause);
    reasons.push_back(known->second);
  }
  const auto is_respelt = [](const Reason& reason) { return reason.respelt; };
  if (!std::all_of(reasons.begin(), reasons.end(), is_respelt)) std::erase_if(reasons, is_respelt);
  return reasons;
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
  const auto& elsewhere = is_gone ? now_ : old_;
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
    const bool is_there = declaration.kind == schema::Shape::cluster || !declaration.in_use ||
                          elsewhere.contains(declaration.path);
    return is_there ? nullptr : &declaration;
  };
  for (const auto id : by_place_.try_emplace(&side, side).first->second.around(cause)) {
    const auto& declaration = side.model[id];
    const auto& path = declaration.kind == schema::Shape::cluster ? "cluster" : declaration.path;
    if (look_at(path, side.origins.plain(declaration.span))) only_here = if_only_here(declaration);
    for (const auto& field : declaration.fields) {
      const auto around = side.origins.plain(field.value.span);
      if (!is_inside(cause, around)) continue;  // nearly all of them, which need no name
      if (look_at(fmt::format("{}.{}", path, schema::info(field.field).name), around)) {
        hosts = field.value.span == place_of_hosts(declaration) ? change_of_hosts(path) : "";
        respelt = field.field == schema::hosts_field(declaration.kind) && has_same_hosts(path);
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

bool Reasons::has_same_hosts(const std::string& path) const {
  if (!old_.contains(path) || !now_.contains(path)) return false;
  const auto same = [&](model::HostId old, model::HostId now) {
    const auto &a = before_.model.hosts[old], &b = after_.model.hosts[now];
    return a.name == b.name && a.address == b.address && a.rack == b.rack && a.mac == b.mac;
  };
  return std::ranges::equal(before_.model.hosts_of(old_.at(path)), after_.model.hosts_of(now_.at(path)),
                            same);
}

/// "ops130 and ops140", "200 machines from cow00201 to cow00400"
std::string few_words(const std::vector<std::string>& hosts) {
  constexpr std::size_t few = 6;
  if (hosts.size() <= few) return enumerate(hosts);
  return fmt::format("{} machines from {} to {}", hosts.size(), hosts.front(), hosts.back());
}

/// "zookeeper gained ops130"
std::string Reasons::change_of_hosts(const std::string& path) const {
  const auto before = old_.find(path), after = now_.find(path);
  if (before == old_.end() || after == now_.end()) return "";
  const auto old = hosts_of(before_.model, before->second), now = hosts_of(after_.model, after->second);
  std::vector<std::string> parts;
  if (const auto gained = without(now, old); !gained.empty()) parts.push_back("gained " + few_words(gained));
  if (const auto lost = without(old, now); !lost.empty()) parts.push_back("lost " + few_words(lost));
  return parts.empty() ? "" : fmt::format("{} {}", path, enumerate(parts));
}

}  // namespace herdc::plan
