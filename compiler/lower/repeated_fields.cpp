#include "compiler/lower/repeated_fields.h"

#include <algorithm>

#include "compiler/eval/change_parts.h"
#include "compiler/eval/writes.h"

namespace herdc::sema {
namespace {

constexpr std::size_t places = 512;
constexpr std::size_t longest = 512;  // bytes of an item: it is read for each app that has it

bool is_long(const ast::Item& item) {
  return item.span.end - item.span.begin > longest;
}

bool has_no_name(const ast::Item& item) {
  const auto* block = std::get_if<ast::Block>(&item.node);
  if (block == nullptr) return is_constant(item);
  return !block->label && !block->for_clause && !block->condition && !block->from &&
         std::ranges::all_of(block->body.items, [](const ast::Item& inner) { return is_constant(inner); });
}

/// Makes a value of one item that of another one with the same text.
struct Transfer {
  Span from, to;
  DeclId app;

  /// Defaults of a record stand elsewhere, and stay there.
  void move(Span& place) const {
    if (!is_inside(place, from)) return;
    place = {to.file, place.begin - from.begin + to.begin, place.end - from.begin + to.begin};
  }
  void move(Value& value) const {
    move(value.span);
    move(value.key);
    const auto* record = value.get<model::Record>();
    if (record == nullptr || !record->owner.valid())
      return change_parts(value, [&](Value& part) { move(part); });
    auto own = std::make_shared<model::Record>(*record);
    own->owner = app;
    for (auto& [field, part] : own->fields) move(part);
    value.data = std::move(own);
  }
};

}  // namespace

RepeatedFields::Known& RepeatedFields::place_for(Span item) {
  known_.resize(places);  // not before there is an app
  return known_[std::hash<std::string_view>{}(sources_.text(item)) % places];
}

/// In the same file: a default is not what somebody wrote.
bool RepeatedFields::is_same(Span item, const Known& known) const {
  return item.file == known.item.file && sources_.text(item) == sources_.text(known.item);
}

std::optional<model::FieldValue> RepeatedFields::recall(const ast::Item& item, DeclId app) {
  if (is_long(item)) return std::nullopt;
  const auto& known = place_for(item.span);
  if (!known.field || !is_same(item.span, known) || !budget_.has_left(known.cost)) return std::nullopt;
  budget_.add(known.cost);
  auto field = known.field;
  Transfer{known.item, item.span, app}.move(field->value);
  return field;
}

/// The first one may have paid for defaults that all others get for nothing.
void RepeatedFields::remember(const ast::Item& item, const model::FieldValue& field,
                              const Budget::Spent& before) {
  const Budget::Spent cost{budget_.spent().steps - before.steps, budget_.spent().bytes - before.bytes};
  if (is_long(item) || !has_no_name(item) || cost.steps == 0) return;  // 0: a reader of it has paid
  auto& known = place_for(item.span);
  known = is_same(item.span, known) ? Known{item.span, field, cost} : Known{item.span};
}

}  // namespace herdc::sema
