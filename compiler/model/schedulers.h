#pragma once

#include <string_view>
#include <vector>

#include "compiler/model/schema/engines.h"
#include "compiler/model/views.h"

/// Schedulers, and the apps, jobs and agent pools that belong to them.
///
/// A scheduler is a declaration, such as a service from `std.nomad.server`. Its engine is the name of the
/// program and of the backend for it; schema/engines.h lists them.
///
/// Lowering sets a missing `on` to the only scheduler, except for Marathon: an app without `on` runs on
/// Marathon, even if the cluster declares none. Jobs on a scheduler keep the kind `job`, so `of_kind(job)`
/// lists them, and their `JobView::on` has a span but no hosts.
namespace herdc::model {

/// Returns the engine of a scheduler, or "" if `declaration` is not a scheduler.
std::string_view engine_of(const Declaration& declaration);

/// Returns the declaration that a job's `on` names, or an invalid ID if `declaration` is not a job on a
/// scheduler.
DeclId scheduler_of(const Declaration& declaration);

/// Returns the declarations that the `on` of an app or a job, or the `masters` of a pool, name.
std::vector<DeclId> schedulers_of(const Declaration& declaration);

/// Returns the entry of `schedulers_of` that has `engine`, or an invalid ID if there is none.
DeclId scheduler_on(const Model& model, const Declaration& declaration, std::string_view engine);

/// Returns whether an app, a job or a pool belongs to `engine`. Mesos agents belong to "marathon".
bool runs_on(const Model& model, const Declaration& declaration, std::string_view engine);

/// Returns the first engine of an app, a job or a pool whose `trait` has `value`, or null.
const schema::EngineTraits* engine_with(const Model& model, const Declaration& declaration,
                                        bool schema::EngineTraits::* trait, bool value = true);

/// Returns the elements of `ids` that belong to `engine`, in the same order.
std::vector<DeclId> only_on(const Model& model, std::vector<DeclId> ids, std::string_view engine);

/// Works like `Model::of_kind`, but returns only the apps, jobs or pools that belong to `engine`.
inline std::vector<DeclId> of_kind_on(const Model& model, schema::BlockType kind, std::string_view engine) {
  return only_on(model, model.of_kind(kind), engine);
}

/// Works like `all`, but returns only the apps, jobs or pools that belong to `engine`.
template <class KindView>
std::vector<KindView> all_on(const Model& model, std::string_view engine) {
  auto views = all<KindView>(model);
  std::erase_if(views, [&](const KindView& view) { return !runs_on(model, *view, engine); });
  return views;
}

/// Returns the attributes of one host of a pool: its `attributes` and its rack.
Map host_attributes(const Model& model, SlavesView pool, HostId host);

/// Returns a copy of `job` as a service, with only the fields that both kinds have. It is not part of the
/// model.
Declaration as_service(Declaration job);

}  // namespace herdc::model
