#pragma once

#include <vector>

#include "compiler/model/views.h"

namespace herdc::topology {

/// Returns whether a service declares `provides = "marathon"`.
bool is_marathon(const model::Declaration& service);

/// Returns the services that provide Marathon, sorted by name.
std::vector<model::DeclId> marathons_of(const model::Model& model);

/// Returns the Marathon service that runs `app`: the one in its `on` field, or else the only one in `all`,
/// which is the result of `marathons_of`. Returns an invalid ID if there is none or the choice is ambiguous.
model::DeclId marathon_of(const model::Model& model, const std::vector<model::DeclId>& all,
                          model::DeclId app);

/// Returns the secret with the `user:password` that a Marathon or a Chronos requires, if any.
model::Typed<model::DeclId> api_password_of(const model::Model& model, model::DeclId scheduler);

/// Returns whether `port` is the HTTP port of a Marathon or a Chronos that requires a login.
bool requires_login(const model::Model& model, model::PortView port);

/// Returns the secret with which a proxy logs in to Marathon: its `marathon_credentials`, or else the
/// password of the first Marathon that it routes to or polls. The result is empty if there is none.
model::Typed<model::DeclId> marathon_login(const model::Model& model, model::ProxyView declaration);

/// Returns the first health check of an app that `service` runs itself, if it is a Marathon. It then connects
/// to the tasks by the names of their agents. Returns an unknown span if there is none.
Span first_own_check(const model::Model& model, const model::Declaration& service);

/// Returns the pools of Mesos agents.
std::vector<model::DeclId> mesos_pools(const model::Model& model);

}  // namespace herdc::topology
