#include "compiler/plan/check_app_ports.h"

#include <fmt/format.h>

#include <set>

#include "compiler/diagnostics/catalog_plan.h"
#include "compiler/plan/by_name.h"

namespace herdc::plan {
namespace {

namespace field = schema::field;

bool is_variable(const Change& change) {
  return change.name.starts_with("$PORT");
}

/// Nobody asked for it, and the port that was meant is still there.
bool is_displaced(const Change& change, const model::Declaration& app) {
  const bool is_unnamed_check =
      change.name == "health.port" &&
      model::record(app, field::app::health)->find(field::app_health::port) == nullptr;
  return (is_variable(change) || is_unnamed_check) &&
         model::map(app, field::app::ports).contains(change.before);
}

void report(const Change& change, const model::Declaration& app, Span place, DiagnosticSink& sink) {
  sink.report(catalog::displaced_port, place, is_variable(change) ? change.name : "the health check",
              app.name, change.before, change.after)
      .with_hint(
          is_variable(change)
              ? "ports are numbered in the order in which they are written: add new ports at the end"
              : fmt::format("a check without `port` uses the first port: set `port = \"{}\"` in `health`",
                            change.before));
}

}  // namespace

void check_app_ports(const Side& after, const std::vector<Step>& steps, DiagnosticSink& sink) {
  std::set<std::pair<Span, bool>> said;  // once for all apps of a component
  for (const auto& step : steps) {
    if (step.kind != "app" || step.action != Action::replace) continue;
    const auto& app = *find(after.model, schema::BlockType::app, step.name);
    for (const auto& change : step.changes) {
      if (!is_displaced(change, app)) continue;
      const auto place = after.origins.plain(model::map(app, field::app::ports).at(change.after).span);
      if (said.emplace(place, is_variable(change)).second) report(change, app, place, sink);
    }
  }
}

}  // namespace herdc::plan
