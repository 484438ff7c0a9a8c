#pragma once

#include <array>

#include "compiler/backend/api/backend.h"
#include "compiler/backend/api/engine.h"

namespace herdc::marathon {

/// Generates a JSON definition for each app, and the script that launches the apps.
void emit(const backend::Input& input, artifact::Tree& tree, DiagnosticSink& sink);

/// Reports what `emit` would report for the valid apps of a model that has errors.
void check(const model::Model& model, const backend::Engines& engines, DiagnosticSink& sink);

/// Returns whether `declaration` is an app on Marathon.
bool claims(const model::Model& model, const model::Declaration& declaration);

/// Appends a resource for each app, for `herdc plan`.
void state(const backend::Input& input, const backend::TreeDiff& compared, backend::State& state);

/// Warns if Marathon's launch timeout is shorter than the time that agents allow for pulling an image.
/// Marathon would then kill and relaunch such a task indefinitely.
void check_launch_timeouts(const model::Model& model, DiagnosticSink& sink);

/// Warns if the agents have no room for the tasks of an app or for its upgrade. Marathon reports no error in
/// that case, and the deployment never finishes.
void check_task_placement(const model::Model& model, DiagnosticSink& sink);

/// Warns if an app with several instances behind a proxy has no check. Marathon then stops the old tasks as
/// soon as the new ones have started.
void check_routed_apps(const model::Model& model, DiagnosticSink& sink);

/// Warns if all apps together request more CPUs or memory than all agents offer.
void check_agent_capacity(const model::Model& model, DiagnosticSink& sink);

/// The kinds of the resources that `state` produces.
extern const std::array<backend::ResourceKind, 1> resource_kinds;

/// Reports changes that Marathon refuses for an app with a persistent volume, and the removal of such an app.
void check_persistent_volumes(const backend::PlanContext& context);

/// Warns if a `$PORTn` variable or a health check without `port` would refer to another port because the
/// ports were reordered.
void check_port_indexes(const backend::PlanContext& context);

inline constexpr std::array<backend::PlanCheck, 2> plan_checks = {&check_persistent_volumes,
                                                                  &check_port_indexes};

inline constexpr std::array model_rules = {
    checks::Rule{"launch-timeout", check_launch_timeouts},
    checks::Rule{"routed-app", check_routed_apps},
    checks::Rule{"task-placement", check_task_placement},
    checks::Rule{"agent-capacity", check_agent_capacity},
};

extern const backend::Engine engine;

namespace honoured {
namespace field = schema::field;
inline constexpr std::array fields = {field::volume::size, field::volume::disk, field::volume::max_size,
                                      field::volume::external, field::secret::marathon};
}  // namespace honoured

inline constexpr backend::Backend backend = {
    .name = "marathon",
    .summary = "Marathon app definitions and a script that launches them",
    .honours = honoured::fields,
    .emit = &emit,
    .check = &check,
    .state = &state,
    .claims = &claims,
    .resource_kinds = resource_kinds,
    .plan_checks = plan_checks,
    .rules = model_rules,
    .engine = &engine,
};

}  // namespace herdc::marathon
