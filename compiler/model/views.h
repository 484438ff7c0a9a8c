#pragma once

#include <herdc/generated_views.h>

#include <vector>

#include "compiler/model/view_types.h"

/// Typed, read-only access to the model.
///
/// The build generates one class for each KIND and RECORD in schema/blocks.def (`ServiceView`, `PortView`),
/// with one accessor for each field. `Workload` has the fields that services and apps share, and is the base
/// class of their views.
///
///     for (const auto service : all<ServiceView>(model))
///       for (const auto& [name, port] : service.ports())
///         if (port.protocol() == "udp" && port.listen()) use(service->name, *port.listen(), port.span());
///
/// Required fields and fields with a default exist only if the declaration is valid. Code that also runs on
/// invalid declarations, as most checks do, must test a field before it applies `*`.
namespace herdc::model {

/// Returns a view of `declaration`, which is absent if the declaration is of another kind.
template <class KindView>
KindView as(const Declaration& declaration) {
  return KindView::accepts(declaration.kind) ? KindView(declaration) : KindView();
}

/// Follows a reference. The result is absent if the reference is absent or leads to another kind.
template <class KindView>
KindView as(const Model& model, Typed<DeclId> reference) {
  return reference ? as<KindView>(model[*reference]) : KindView();
}

/// Returns the declarations in use that `KindView` accepts, including invalid ones. They are sorted by kind
/// (services before apps) and then by name.
template <class KindView>
std::vector<KindView> all(const Model& model) {
  std::vector<KindView> views;
  for (const auto kind : KindView::kinds) {
    const auto ids = model.of_kind(kind);
    views.reserve(views.size() + ids.size());
    for (const auto id : ids) views.emplace_back(model[id]);
  }
  return views;
}

/// Returns the `on` of a service or proxy, or the `hosts` of machines or agents. It is absent for other
/// kinds.
ListView<Typed<HostId>> host_list(const Declaration& declaration);

}  // namespace herdc::model
