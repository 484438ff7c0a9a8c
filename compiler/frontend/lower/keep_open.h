#pragma once

#include <string>

#include "compiler/frontend/eval/evaluator.h"
#include "compiler/model/views.h"

/// The fixes that write into a source what an earlier release assumed: that everyone may connect.
///
/// A fix has no edits if the project has no place for it, or if it could override the clients that another
/// environment names.
namespace herdc::sema {

diagnostics::Fix keep_port_open(const Evaluator& ev, DeclId service, const std::string& name,
                                model::PortView port);

/// `selection` is the span of the value of the proxy's `service_ports`.
diagnostics::Fix keep_service_ports_open(const Evaluator& ev, DeclId proxy, Span selection);

diagnostics::Fix keep_tasks_open(const Evaluator& ev, DeclId pool);

}  // namespace herdc::sema
