#include "compiler/plan/reasons.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <ranges>
#include <set>

#include "compiler/base/text.h"
#include "compiler/base/utf8.h"
#include "compiler/plan/by_name.h"

namespace herdc::plan {
namespace {

/// Where it runs is said by the declaration of this name, whatever cluster or component that is in.
const model::Declaration* placed(const model::Model& model, const backend::Resource& resource) {
  using schema::BlockType;
  for (const auto kind : {BlockType::service, BlockType::machines, BlockType::slaves})
    for (const auto id : model.of_kind(kind))
      if (model[id].name == resource.name && (resource.kind == "service") == (kind == BlockType::service))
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
    if (edge.kind == model::EdgeKind::builds && model[edge.to].kind == schema::BlockType::image &&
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
      new_paths_(other_paths(before.model, old_, after.model, now_)),
      old_paths_(other_paths(after.model, now_, before.model, old_)),
      gone_(before, after, new_paths_),
      new_(after, before, old_paths_),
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
  const auto old = origins_of(before, lines, false), now = origins_of(after, lines, true);
  if (lines.empty() && &at.side == &after_ && new_.is_new(at.span)) return why_besides(old, now, at.span);
  auto found = removed_or_changed(step.name, old, now);
  if (found.empty())
    if (auto change = by_change(old, now); !change.empty()) return change;
  if (found.empty() && after != nullptr) found = by_machine(step.host);
  if (found.empty()) found = by_layers(step, at);
  if (found.empty() && after != nullptr) return new_images_.in_words(text_of(*after, lines, true));
  std::set<std::string> shown;  // beside the lines themselves
  for (const auto& line : lines | std::views::take(enough_lines))
    if (const auto places = origins_of_line(after_, after, line.after); line.is_in(true) && !places.empty())
      shown.insert(place_in(after_, places.front()));
  std::erase_if(found, [&](const Reason& reason) {
    return reason.place == place(before, after, lines) ||
           (reason.what.empty() && shown.contains(reason.place));
  });
  return in_words(found);
}

std::string Reasons::why_besides(const std::vector<Span>& old, const std::vector<Span>& now, Span own) const {
  const auto place = place_in(after_, own);
  std::set<std::string> read_before;
  for (const auto cause : gone_.find(old))
    read_before.insert(gone_.in_other_words(reason_of(before_, cause).what));
  auto found = changes_behind({}, now);
  std::erase_if(found, [&](const Reason& one) {
    return one.place == place || one.respelt || one.what.empty() || !read_before.contains(one.what);
  });
  if (!found.empty() && !new_.has_other_paths_only(own)) found.push_back({place, "", place + " changed"});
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
      if (new_.is_new(place)) place = place.without_provenance();  // which says all
    if (auto found = changes_behind(origins_of_machine(before_, host, fields), now); !found.empty())
      return found;
  }
  return {};
}

bool Reasons::is_renamed(const std::string& old, const std::string& now) const {
  const auto has = [](const Side& side, const std::string& name) {
    return find(side.model, schema::BlockType::service, name) != nullptr;
  };
  return has(before_, old) && !has(after_, old) && has(after_, now) && !has(before_, now);
}

std::vector<Reasons::Reason> Reasons::changes_behind(const std::vector<Span>& old,
                                                     const std::vector<Span>& now) const {
  const auto changed = new_.find(now);
  const bool is_there = !changed.empty();
  const auto& side = is_there ? after_ : before_;
  std::vector<Reason> reasons;
  for (const auto cause : is_there ? changed : gone_.find(old)) reasons.push_back(reason_of(side, cause));
  const auto is_respelt = [](const Reason& reason) { return reason.respelt; };
  if (!std::all_of(reasons.begin(), reasons.end(), is_respelt)) std::erase_if(reasons, is_respelt);
  return reasons;
}

const Reasons::Reason& Reasons::reason_of(const Side& side, Span cause) const {
  const bool is_there = &side == &after_;
  const auto [known, is_first] = reasons_.emplace(std::pair(is_there, cause), Reason{});
  if (is_first) {
    known->second = describe(side, cause);
    known->second.respelt |= (is_there ? new_ : gone_).has_other_paths_only(cause);
  }
  return known->second;
}

}  // namespace herdc::plan
