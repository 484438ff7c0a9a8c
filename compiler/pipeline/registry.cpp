#include "compiler/pipeline/registry.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "compiler/backend/ansible/backend.h"
#include "compiler/backend/api/engine.h"
#include "compiler/backend/api/image_state.h"
#include "compiler/backend/api/secret_state.h"
#include "compiler/backend/chronos/backend.h"
#include "compiler/backend/dhcp/backend.h"
#include "compiler/backend/dns/backend.h"
#include "compiler/backend/docker/backend.h"
#include "compiler/backend/haproxy/backend.h"
#include "compiler/backend/kubernetes/backend.h"
#include "compiler/backend/ledger/backend.h"
#include "compiler/backend/marathon/backend.h"
#include "compiler/backend/mesos/backend.h"
#include "compiler/backend/nomad/backend.h"
#include "compiler/backend/prometheus/backend.h"
#include "compiler/backend/pxe/backend.h"
#include "compiler/support/base/assert.h"

namespace herdc::backend {
namespace {

constexpr std::array registered = {
    docker::backend,     mesos::backend,   marathon::backend, chronos::backend, nomad::backend,
    kubernetes::backend, haproxy::backend, dns::backend,      dhcp::backend,    pxe::backend,
    prometheus::backend, ledger::backend,  ansible::backend,
};

/// Returns the subject of the sentence "… ignores this field", or "" if the field is honoured.
std::string ignored_by(std::span<const Backend> backends, const model::Model& model,
                       const model::Declaration& declaration, schema::FieldId field) {
  const auto is_field_of = [&](const Backend& backend) {
    return std::ranges::find(backend.honours, field) != backend.honours.end();
  };
  // Several backends configure a host: one installs it, and another one provisions it.
  const bool is_shared = schema::defines_hosts(declaration.kind);
  const auto provisioner = std::ranges::find_if(backends, [&](const Backend& backend) {
    return is_shared && backend.provisions_agents && backend.claims(model, declaration);
  });
  for (const auto& backend : backends) {
    if (!is_shared || !is_field_of(backend)) continue;
    if (backend.needs_block && model.of_kind(*backend.needs_block).empty()) {
      return fmt::format("a cluster without a `{}` block", schema::info(*backend.needs_block).name);
    }
    if (backend.provisions_agents && provisioner != backends.end() && !is_field_of(*provisioner)) {
      return fmt::format("the {} backend", provisioner->name);
    }
  }
  bool is_honoured = false;
  for (const auto& backend : backends) {
    if (is_field_of(backend)) {
      is_honoured = true;
    } else if (backend.claims != nullptr && backend.claims(model, declaration) && !is_shared) {
      return fmt::format("the {} backend", backend.name);
    }
  }
  return is_honoured ? "" : "every backend";
}

}  // namespace

std::span<const Backend> all() {
  return registered;
}

const Engines& engines() {
  static const auto by_name = [] {
    Engines result;
    for (const auto& backend : all()) {
      if (backend.engine != nullptr) result.emplace(backend.name, *backend.engine);
    }
    return result;
  }();
  return by_name;
}

void expand(model::Model& model, ProvenanceGraph* provenance) {
  for (const auto& backend : all()) {
    if (backend.expand != nullptr) backend.expand(model, engines(), provenance);
  }
}

NodePorts assign_node_ports(const model::Model& model, const std::string& tree, LockedPorts& locked,
                            DiagnosticSink& sink) {
  NodePorts ports;
  for (const auto& backend : all()) {
    if (backend.assign_ports != nullptr) ports.merge(backend.assign_ports(model, tree, locked, sink));
  }
  return ports;
}

artifact::Tree emit(const Input& input, DiagnosticSink& sink) {
  artifact::Tree tree;
  tree.name = input.tree;
  tree.max_size = input.max_size;
  report_ignored_fields(all(), input.model, sink);
  report_unsupported_fields(all(), input.model, sink);
  for (const auto& backend : all()) backend.emit(input, tree, sink);
  return tree;
}

void check(const model::Model& model, DiagnosticSink& sink) {
  if (!model.cluster.valid()) return;
  report_unsupported_fields(all(), model, sink);
  for (const auto& backend : all()) {
    if (backend.check != nullptr) backend.check(model, engines(), sink);
  }
}

void report_ignored_fields(std::span<const Backend> backends, const model::Model& model,
                           DiagnosticSink& sink) {
  for (const auto& declaration : model.declarations) {
    // The support tables of the engines cover apps and jobs.
    if (!declaration.in_use || declaration.kind == schema::BlockType::app ||
        declaration.kind == schema::BlockType::job) {
      continue;
    }
    for (const auto& entry : declaration.fields) {
      const auto& field = schema::info(entry.field);
      if (entry.is_default || field.is(schema::compiled)) continue;
      if (const auto who = ignored_by(backends, model, declaration, entry.field); !who.empty()) {
        sink.report(catalog::not_honoured, entry.value.span, who, field.name, declaration.name)
            .with_hint("remove the field; it has no effect on the generated files")
            .with_fix(diagnostics::removal_fix(entry.value.span));
      }
    }
  }
}

State state(const Input& input, const TreeDiff& compared) {
  State resources;
  for (const auto& backend : all()) {
    if (backend.state != nullptr) backend.state(input, compared, resources);
  }
  const SecretVersions versions(input.model);
  const ScheduledImages images(input.model, input.images);
  for (auto& resource : resources) {
    const auto& types = kind_of(resource).declared_by;
    if (types.empty()) continue;
    versions.add_scheduled(types.front(), resource);
    images.add(types.front(), resource);
  }
  return resources;
}

const std::vector<const ResourceKind*>& resource_kinds() {
  static const auto kinds = [] {
    std::vector<const ResourceKind*> result;
    for (const auto& backend : all()) {
      for (const auto& kind : backend.resource_kinds) result.push_back(&kind);
    }
    std::ranges::stable_sort(result, {}, &ResourceKind::summary_rank);
    return result;
  }();
  return kinds;
}

const ResourceKind& kind_of(const Resource& resource) {
  const auto found = std::ranges::find(resource_kinds(), resource.kind, &ResourceKind::name);
  HERDC_ASSERT(found != resource_kinds().end(), "a backend must declare the kinds of its resources");
  return **found;
}

bool is_checksum_line(std::string_view line) {
  return std::ranges::any_of(all(), [&](const Backend& backend) {
    return !backend.checksum_line.empty() && line.starts_with(backend.checksum_line);
  });
}

}  // namespace herdc::backend
