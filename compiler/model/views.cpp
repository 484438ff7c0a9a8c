#include "compiler/model/views.h"

#include <fmt/format.h>

#include "compiler/model/schedulers.h"
#include "compiler/support/base/assert.h"

namespace herdc::model {

void View::fail() const {
  const auto* field = field_ ? &schema::info(*field_) : nullptr;
  const auto subject =
      field == nullptr ? "a value" : fmt::format("`{}.{}`", schema::info(field->owner).name, field->name);
  HERDC_UNREACHABLE(fmt::format("{} must {}", subject, exists() ? "have its declared type" : "exist"));
}

void DeclarationView::fail() const {
  HERDC_ASSERT(declaration_ != nullptr, "the declaration of a view must exist");
  HERDC_UNREACHABLE(fmt::format("the view must match the kind of `{}`", declaration_->path));
}

ListView<Typed<HostId>> host_list(const Declaration& declaration) {
  const auto field = schema::hosts_field(declaration.kind);
  return ListView<Typed<HostId>>(field && !scheduler_of(declaration).valid() ? declaration.find(*field)
                                                                             : nullptr);
}

}  // namespace herdc::model
