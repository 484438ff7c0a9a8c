#include "compiler/backend/registry.h"

#include <array>

#include "compiler/backend/docker/backend.h"
#include "compiler/backend/haproxy/backend.h"
#include "compiler/backend/marathon/backend.h"
#include "compiler/backend/mesos/backend.h"
#include "compiler/backend/runbook/backend.h"

namespace herdc::backend {
namespace {

constexpr std::array backends = {
    docker::backend, mesos::backend, marathon::backend, haproxy::backend, runbook::backend,
};

bool is_honoured(schema::FieldId field) {
  static const auto by_id = [] {
    std::vector<bool> honoured(schema::all_fields().size());
    for (const auto& backend : backends)
      for (const auto id : backend.honours) honoured[static_cast<std::size_t>(id)] = true;
    return honoured;
  }();
  return by_id[static_cast<std::size_t>(field)];
}

/// Nothing is dropped in silence.
void report_dropped(const model::Declaration& declaration, DiagnosticSink& sink) {
  for (const auto& entry : declaration.fields) {
    const auto& row = schema::info(entry.field);
    if (entry.is_default || row.is(schema::compiled) || is_honoured(entry.field)) continue;
    sink.report(catalog::not_honoured, entry.value.span, row.name, declaration.name)
        .with_hint("leave it out, or make sure that it is not needed")
        .with_fix(diagnostics::removal_fix(entry.value.span));
  }
}

}  // namespace

std::span<const Backend> all() {
  return backends;
}

artifact::Tree emit(const Input& input, DiagnosticSink& sink) {
  artifact::Tree tree;
  tree.name = input.tree;
  tree.max_size = input.max_size;
  for (const auto& shape : schema::all_block_types())
    for (const auto id : input.model.of_kind(shape.shape)) report_dropped(input.model[id], sink);
  for (const auto& backend : backends) backend.emit(input, tree, sink);
  return tree;
}

State state(const Input& input, const Compared& compared) {
  State all;
  for (const auto& backend : backends)
    if (backend.state != nullptr) backend.state(input, compared, all);
  return all;
}

void check(const model::Model& model, DiagnosticSink& sink) {
  if (!model.cluster.valid()) return;
  for (const auto& backend : backends)
    if (backend.check != nullptr) backend.check(model, sink);
}

}  // namespace herdc::backend
