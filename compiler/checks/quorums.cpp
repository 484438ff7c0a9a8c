#include <fmt/format.h>

#include "compiler/checks/reading.h"
#include "compiler/checks/rules.h"

namespace herdc::checks {
namespace {

using model::Declaration;

void check_quorum(const Declaration& masters, const model::Value& value, std::int64_t quorum,
                  std::int64_t members, DiagnosticSink& sink) {
  const auto majority = members / 2 + 1;
  if (quorum == majority) return;
  const auto hint =
      fmt::format("the majority of {} is {}; `quorum(self.hosts)` always says it", members, majority);
  if (quorum > members)
    sink.report(catalog::quorum_out_of_reach, value.span, masters.path, quorum, members)
        .with_note(model::place(masters, schema::field::service::on), "these are all")
        .with_hint(hint)
        .with_fix(diagnostics::replacement_fix(value.span, "quorum(self.hosts)"));
  else
    sink.report(catalog::no_majority, value.span, quorum, members, masters.path,
                quorum < majority ? "two halves of them can decide against each other"
                                  : "they stop although a majority works")
        .with_note(model::place(masters, schema::field::service::on), "these are all")
        .with_hint(hint)
        .with_fix(diagnostics::replacement_fix(value.span, "quorum(self.hosts)"));
}

}  // namespace

/// Mesos masters take the quorum of their log from a variable, and do not compare it with anything.
void quorums(const model::Model& model, DiagnosticSink& sink) {
  for (const auto id : model.of_kind(schema::BlockType::service)) {
    const auto* value =
        domain::is_mesos_master(model[id]) ? domain::env_value(model[id], "MESOS_QUORUM") : nullptr;
    if (value == nullptr) continue;
    const auto hosts = model.hosts_of(id);
    for (const auto host : hosts)
      if (const auto quorum = domain::integer_on(*value, host))
        check_quorum(model[id], model::for_host(*value, host), *quorum,
                     static_cast<std::int64_t>(hosts.size()), sink);
  }
}

}  // namespace herdc::checks
