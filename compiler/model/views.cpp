#include "compiler/model/views.h"

#include <fmt/format.h>

#include "compiler/model/schedulers.h"
#include "compiler/support/base/assert.h"

namespace herdc::model {

View View::child(const Value* value) const {
  View view = *this;
  view.value_ = value == nullptr || value->is_none() ? nullptr : value;
  if (value != nullptr && value->span.known()) view.span_ = value->span;
  return view;
}

View View::member(schema::FieldId field) const {
  auto view = child(exists() ? checked<Record>().find(field) : nullptr);
  view.field_ = field;
  return view;
}

void View::fail() const {
  const auto* field = field_ ? &schema::info(*field_) : nullptr;
  const auto subject =
      field == nullptr ? "a value" : fmt::format("`{}.{}`", schema::info(field->owner).name, field->name);
  HERDC_UNREACHABLE(fmt::format("{} must {}", subject, exists() ? "have its declared type" : "exist"));
}

DeclarationView::DeclarationView(const Declaration& declaration, bool accepted) : declaration_(&declaration) {
  HERDC_ASSERT(accepted, fmt::format("the view must match the kind of `{}`", declaration.path));
}

const Declaration& DeclarationView::operator*() const {
  HERDC_ASSERT(declaration_ != nullptr, "the declaration of a view must exist");
  return *declaration_;
}

View DeclarationView::member(schema::FieldId field) const {
  View view;
  view.field_ = field;
  if (declaration_ == nullptr) return view;
  view.span_ = declaration_->span;
  const auto* entry = declaration_->fields.find(field);
  if (entry == nullptr) return view;
  view.is_default_ = entry->is_default;
  return view.child(&entry->value);
}

View DeclarationView::member(schema::FieldId of_service, schema::FieldId of_app) const {
  const bool is_app = declaration_ != nullptr && declaration_->kind == schema::BlockType::app;
  return member(is_app ? of_app : of_service);
}

ListView<Typed<HostId>> host_list(const Declaration& declaration) {
  const auto field = schema::hosts_field(declaration.kind);
  return ListView<Typed<HostId>>(field && !scheduler_of(declaration).valid() ? declaration.find(*field)
                                                                             : nullptr);
}

}  // namespace herdc::model
