#pragma once

#include <array>

#include "compiler/backend/registry.h"

namespace herdc::marathon {

/// Apps as Marathon reads them, and the script that launches them.
void emit(const backend::Input& input, artifact::Tree& tree, DiagnosticSink& sink);

/// What `emit` would report of the sound ones, while others are not.
void check(const model::Model& model, DiagnosticSink& sink);

/// What the scripts bring about, for `herdc plan`.
void state(const backend::Input& input, const backend::Compared& compared, backend::State& state);

void launch_timeouts(const model::Model& model, DiagnosticSink& sink);
void places_of_tasks(const model::Model& model, DiagnosticSink& sink);
void crowded_slaves(const model::Model& model, DiagnosticSink& sink);
inline constexpr std::array model_rules = {
    domain::Rule{"launch-timeout", launch_timeouts},
    domain::Rule{"task-placement", places_of_tasks},
    domain::Rule{"agent-capacity", crowded_slaves},
};

namespace honoured {
namespace field = schema::field;
inline constexpr std::array fields = {
    field::app::name,     field::app::group,       field::app::image,        field::app::instances,
    field::app::cpus,     field::app::memory,      field::app::disk,         field::app::cmd,
    field::app::args,     field::app::network,     field::app::ports,        field::app::mounts,
    field::app::env,      field::app::labels,      field::app::user,         field::app::health,
    field::app::upgrade,  field::app::constraints, field::app::after,        field::app::on,
    field::app::log,      field::app::pids,        field::app::stop_timeout, field::app::stop_signal,
    field::app::ulimits,  field::app::shm_size,    field::app::capabilities, field::app::read_only,
    field::app::tmpfs,    field::app::init,        field::app::sysctls,      field::app::swap,
    field::app::marathon, field::volume::size,     field::secret::marathon,
};
}  // namespace honoured

inline constexpr backend::Backend backend = {
    .name = "marathon",
    .summary = "apps as JSON for Marathon",
    .honours = honoured::fields,
    .emit = &emit,
    .check = &check,
    .state = &state,
    .rules = model_rules,
};

}  // namespace herdc::marathon
