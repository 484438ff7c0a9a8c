#include <fmt/format.h>

#include <algorithm>

#include "compiler/plan/by_name.h"
#include "compiler/plan/reasons.h"

/// Why a value comes or goes whose own lines are as they were: another layer hides it, or does not any more.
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

/// What a component is known by on both sides: its name, or its place in a library.
std::string name_of_component(const Side& side, Span body) {
  for (const auto& [name, place] : side.names)
    if (is_inside(body, place)) return name;
  return side.sources.place(body);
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
  const auto kind = schema::find_kind(step.kind);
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

}  // namespace herdc::plan
