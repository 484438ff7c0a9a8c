#include <fmt/format.h>

#include <algorithm>
#include <tuple>

#include "compiler/base/text.h"
#include "compiler/plan/by_name.h"
#include "compiler/plan/reasons.h"

/// Why a value comes or goes whose own lines are as they were: another layer hides or removes it, or does not
/// any more.
namespace herdc::plan {
namespace {

using model::Declaration;

/// Whether it is written at this plain place, or a part of it is.
bool has_part_at(const model::Value& value, Span place, const Origins& origins) {
  const auto has = [&](const model::Value& part) { return has_part_at(part, place, origins); };
  const auto entry_has = [&](const auto& entry) { return has(entry.second); };
  if (origins.plain(value.span) == place) return true;
  if (const auto* list = value.get<model::List>()) return std::ranges::any_of(*list, has);
  if (const auto* map = value.get<model::Map>()) return std::ranges::any_of(*map, entry_has);
  if (const auto* record = value.get<model::Record>()) return std::ranges::any_of(record->fields, entry_has);
  const auto* table = value.get<model::PerHost>();
  return table != nullptr && std::ranges::any_of(table->values, entry_has);
}

/// What `removed` would take; null when the declaration has no such thing.
const model::Value* value_for(const model::RemovedField& removed, const Declaration& declaration) {
  const auto* value = declaration.find(removed.field);
  if (value == nullptr || removed.entry.empty()) return value;
  if (const auto* map = value->get<model::Map>())
    return map->contains(removed.entry) ? &map->at(removed.entry) : nullptr;
  const auto* record = value->get<model::Record>();
  const auto field = record == nullptr ? std::nullopt : schema::find_field(record->shape, removed.entry);
  return field ? record->find(*field) : nullptr;
}

/// What a component is known by on both sides: its name, or its place in a library.
std::string name_of_component(const Side& side, Span body) {
  for (const auto& [name, place] : side.names)
    if (is_inside(body, place)) return name;
  return side.sources.place(body);
}

/// The head of each `change` that these places come from, by the text of its body.
std::map<std::string_view, Span> changes_around(const Side& side, const std::vector<Span>& places) {
  if (side.changes.empty()) return {};
  const auto behind = side.origins.all_behind(places);
  std::map<std::string_view, Span> heads;
  for (const auto& change : side.changes)
    if (std::ranges::any_of(behind, [&](Span place) { return is_inside(place, change.body); }))
      heads.emplace(side.sources.text(change.body), change.head);
  return heads;
}

/// One declaration as one side has it.
struct Version {
  const Side& side;
  const Declaration& declaration;

  std::vector<schema::FieldId> fields_at(Span place) const {
    std::vector<schema::FieldId> found;
    for (const auto& field : declaration.fields)
      if (has_part_at(field.value, side.origins.plain(place), side.origins)) found.push_back(field.field);
    return found;
  }

  std::vector<Span> places_of(const std::vector<schema::FieldId>& fields) const {
    std::vector<Span> places;
    for (const auto field : fields)
      if (const auto* value = declaration.find(field)) places.push_back(value->span);
    return places;
  }

  /// From that component of the `other` side, be it with another name or with another body.
  bool is_made_from(Span component, const Side& other) const {
    return std::ranges::any_of(declaration.made_from, [&](Span body) {
      return side.sources.text(body) == other.sources.text(component) ||
             name_of_component(side, body) == name_of_component(other, component);
    });
  }

  /// Whether a component has a say in these places that the other version is not made from.
  bool has_own_component(const std::vector<Span>& places, const Version& other) const {
    const auto behind = side.origins.all_behind(places);
    return std::ranges::any_of(declaration.made_from, [&](Span body) {
      return std::ranges::any_of(behind, [&](Span place) { return is_inside(place, body); }) &&
             !other.is_made_from(body, side);
    });
  }

  /// Its own `from` and those of its components, as far as the other side does not have them.
  std::vector<Side::From> own_froms(const Causes& causes) const {
    std::vector keys{side.origins.plain(declaration.span)};
    keys.insert(keys.end(), declaration.made_from.rbegin(), declaration.made_from.rend());
    std::vector<Side::From> froms;
    for (const auto key : keys)
      if (const auto from = side.froms.find(key);
          from != side.froms.end() && causes.is_new(from->second.component))
        froms.push_back(from->second);
    return froms;
  }
};

}  // namespace

std::vector<Reasons::Reason> Reasons::by_layers(const Step& step, const Written& at) const {
  const bool is_proxy =
      step.kind == "service" && find(after_.model, schema::BlockType::proxy, step.name) != nullptr;
  const auto kind = is_proxy ? schema::BlockType::proxy : schema::find_kind(step.kind);
  if (!kind || !at.span.known()) return {};
  const auto *before = find(before_.model, *kind, step.name), *after = find(after_.model, *kind, step.name);
  if (before == nullptr || after == nullptr) return {};
  const Version old{before_, *before}, now{after_, *after};
  const auto fields = (&at.side == &after_ ? now : old).fields_at(at.span);
  const auto old_places = old.places_of(fields), places = now.places_of(fields);
  std::vector<Reason> found;
  if (old.has_own_component(old_places, now) || now.has_own_component(places, old)) {
    for (const auto& from : now.own_froms(new_)) found.push_back(describe(after_, from));
    if (found.empty())
      for (const auto& from : old.own_froms(gone_)) found.push_back(describe(before_, from));
  }
  if (found.empty()) found = changes_behind(old_places, places);
  if (!found.empty()) return found;
  const auto line = new_.on_another_line(places);  // `env { … }` for `env = { … }`
  if (!line.known()) return {};
  return {describe_line(after_, line)};
}

Reasons::Reason Reasons::describe(const Side& side, const Side::From& from) const {
  const auto name = side.sources.text(from.name), component = side.sources.text(from.component);
  const auto place = place_in(side, from.component);
  return {place,
          &side == &after_ ? fmt::format("{} is made from {} now", name, component)
                           : fmt::format("{} is not made from {} any more", name, component),
          place};
}

Reasons::Removals Reasons::removals(const Side& side, const Side& other, const Declarations& of_other) const {
  std::set<std::tuple<std::string, schema::FieldId, std::string>> there;
  for (const auto& removed : other.removed) there.emplace(removed.declaration, removed.field, removed.entry);
  Removals found;
  for (const auto& removed : side.removed) {
    if (there.contains({removed.declaration, removed.field, removed.entry}) ||
        !of_other.contains(removed.declaration))
      continue;
    const auto& declaration = other.model[of_other.at(removed.declaration)];
    const auto place = place_in(side, removed.span);
    const auto what = fmt::format("remove {} is {}", printable(side.sources.text(removed.span)),
                                  &side == &after_ ? "new" : "gone");
    if (const auto* value = value_for(removed, declaration))
      found[declaration.name].push_back({value, {place, what, place}});
  }
  return found;
}

std::vector<Reasons::Reason> Reasons::by_removed_field(const std::string& name,
                                                       const std::vector<Span>& places, bool is_new) const {
  const auto& removals = is_new ? gone_removals_ : new_removals_;
  const auto& origins = (is_new ? after_ : before_).origins;
  std::vector<Reason> reasons;
  if (!removals.contains(name)) return reasons;
  for (const auto& removal : removals.at(name))
    if (std::ranges::any_of(
            places, [&](Span place) { return has_part_at(*removal.value, origins.plain(place), origins); }))
      reasons.push_back(removal.reason);
  return reasons;
}

std::string Reasons::by_use(Span place, bool is_new) const {
  const auto &side = is_new ? after_ : before_, &other = is_new ? before_ : after_;
  const auto& file = side.sources[place.file].path;
  if (other.sources.find(file)) return "";
  for (const auto& [path, use] : side.uses)
    if ((file == path || file.starts_with(path + "/")) && !other.uses.contains(path))
      return fmt::format("{} is {}, {}", printable(side.sources.text(use)), is_new ? "new" : "gone",
                         place_in(side, use));
  return "";
}

std::string Reasons::by_change(const std::vector<Span>& old, const std::vector<Span>& now) const {
  const auto before = changes_around(before_, old), after = changes_around(after_, now);
  for (const bool is_new : {true, false}) {
    const auto& side = is_new ? after_ : before_;
    for (const auto& [body, head] : is_new ? after : before)
      if (!(is_new ? before : after).contains(body) && (is_new ? new_ : gone_).is_new(head))
        return fmt::format("{} is {}, {}", printable(side.sources.text(head)), is_new ? "new" : "gone",
                           place_in(side, head));
  }
  return "";
}

std::string Reasons::by_removal(std::string_view path, bool is_new) const {
  const auto& side = is_new ? before_ : after_;
  std::vector<Span> found;
  for (const auto place : side.removals) {
    const std::string target(side.sources.text(place));
    const bool names_it = path == target || path.ends_with("." + target) || path.starts_with(target + "[");
    if (names_it && (is_new ? gone_ : new_).is_new(place)) found.push_back(place);
  }
  if (found.empty()) return "";
  const auto where = found.size() == 1 ? place_in(side, found.front())  // its words do not tell whose it is
                                       : fmt::format("in {} places", found.size());
  return fmt::format("remove {} is {}, {}", printable(side.sources.text(found.front())),
                     is_new ? "gone" : "new", where);
}

std::vector<Reasons::Reason> Reasons::removed_or_changed(const std::string& name,
                                                         const std::vector<Span>& old,
                                                         const std::vector<Span>& now) const {
  auto found = by_removed_field(name, old, false);
  std::ranges::move(by_removed_field(name, now, true), std::back_inserter(found));
  auto changed = changes_behind(found.empty() ? old : std::vector<Span>(), now);
  std::erase_if(changed,
                [&](const Reason& one) { return std::ranges::count(found, one.place, &Reason::place) > 0; });
  std::ranges::move(changed, std::back_inserter(found));
  return found;
}

}  // namespace herdc::plan
