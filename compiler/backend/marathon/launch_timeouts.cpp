#include <fmt/format.h>

#include "compiler/backend/marathon/backend.h"
#include "compiler/base/decimal.h"
#include "compiler/domain/agents.h"
#include "compiler/domain/environment.h"
#include "compiler/model/units.h"

namespace herdc::marathon {
namespace {

using model::Model;

constexpr std::int64_t marathons_own = 300'000;  // also what the standard library sets

struct Timeout {
  std::int64_t milliseconds;
  Span span;       ///< unknown when nobody chose it
  Span scheduler;  ///< who has it
  bool variable;   ///< written as a variable of the service, and not as a component's `launch_timeout`
};

/// Marathon gives up on a task that is not staged by then. Several of them: the most impatient one.
std::optional<Timeout> launch_timeout(const Model& model, model::DeclId masters, std::string& marathon) {
  std::optional<Timeout> least;
  for (const auto id : model.of_kind(schema::BlockType::service)) {
    const auto* provides = model::find_text(model[id], schema::field::service::provides);
    const auto* value = domain::env_value(model[id], "MARATHON_TASK_LAUNCH_TIMEOUT");
    if (provides == nullptr || *provides != "marathon" || value == nullptr) continue;
    const bool serves = std::any_of(model.edges.begin(), model.edges.end(), [&](const model::Edge& edge) {
      return edge.from == id && edge.to == masters;
    });
    const auto number = domain::integer_on(*value, model.hosts_of(id).front());
    if (!serves || !number || (least && least->milliseconds <= *number)) continue;
    const bool own = value->span.file == model[id].span.file;
    least = {*number,
             own                        ? value->span
             : *number == marathons_own ? Span{}
                                        : model[id].span,
             model[id].span, own};
    marathon = model[id].path;
  }
  return least;
}

}  // namespace

/// A slave still pulls the image when Marathon kills the task, which starts again elsewhere, without end.
void launch_timeouts(const Model& model, DiagnosticSink& sink) {
  for (const auto id : model.of_kind(schema::BlockType::slaves)) {
    const auto& pool = model[id];
    std::string marathon;
    const auto launch =
        launch_timeout(model, model::reference(pool, schema::field::slaves::masters), marathon);
    const auto* value = domain::agent_flag(pool, "executor_registration_timeout", model.hosts_of(id).front());
    const auto* patience = value == nullptr ? nullptr : value->get<model::Duration>();
    if (!launch || patience == nullptr || patience->milliseconds <= launch->milliseconds) continue;
    sink.report(catalog::short_launch, launch->span.known() ? launch->span : value->span, marathon,
                to_text(model::Duration{launch->milliseconds}), pool.path, to_text(*patience))
        .with_note(value->span, "slaves wait this long for a task that pulls its image")
        .with_hint(launch->variable
                       ? fmt::format("write {}, which are milliseconds, or more", patience->milliseconds)
                       : fmt::format("`launch_timeout = {}` in `{}`, or more", to_text(*patience), marathon))
        .with_fix(launch->variable
                      ? diagnostics::replacement_fix(launch->span, std::to_string(patience->milliseconds))
                      : diagnostics::insertion_fix(launch->scheduler,
                                                   fmt::format("launch_timeout = {}", to_text(*patience))));
  }
}

}  // namespace herdc::marathon
