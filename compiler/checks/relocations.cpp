// The rule about `previous` blocks that no deployment could carry out.

#include "compiler/model/relocations.h"

#include <algorithm>

#include "compiler/checks/model_diff.h"
#include "compiler/checks/queries.h"
#include "compiler/checks/rules.h"
#include "compiler/model/jobs.h"
#include "compiler/model/tables.h"
#include "compiler/model/topology/ensemble.h"
#include "compiler/model/workloads.h"
#include "compiler/support/base/regex.h"

namespace herdc::checks {
namespace {

void check_previous_locations(VolumeView volume, DiagnosticSink& sink) {
  static const Regex grammar("[A-Za-z0-9][A-Za-z0-9._-]*:[/A-Za-z0-9][^[:cntrl:]]*");
  const auto report = [&](Span span, std::string_view problem) {
    sink.report(catalog::bad_previous, span, volume->name, problem)
        .with_hint("write a location such as \"db1:/srv/data\"; `herdc plan` prints the whole block");
  };
  const auto locations = volume.previous().at();
  if (locations.empty()) report(locations.span(), "it has no location");
  for (const auto location : locations) {
    if (!grammar.matches(*location)) report(location.span(), "expected HOST:PATH or HOST:DOCKER_VOLUME");
  }
}

/// Returns whether a host can see the files of a volume without a container.
bool is_plain_storage(VolumeView volume) {
  const auto external = volume.external();
  return model::volume_type(*volume) == "directory" &&
         (!external || (external.driver() == "local" && external.options().empty()));
}

void check_previous_action(const Model& model, VolumeView volume, const model::Relocation& relocation,
                           DiagnosticSink& sink) {
  using enum model::Relocation::Action;
  if (relocation.action == leave) return;
  const auto id = model.id_of(*volume);
  bool has_restorer = false, has_members = false;
  for (const auto service : model::services_mounting(model, volume)) {  // a job writes what it restores
    for (const auto restored : model::job_of(model, *service).restores()) has_restorer |= *restored == id;
    if (!model::is_gated(service) && !topology::ensemble_of(model, service)) continue;
    for (const auto& [target, mount] : service.mounts()) has_members |= *mount.volume() == id;
  }

  const auto report = [&](std::string_view problem, const std::string& hint) {
    sink.report(catalog::bad_previous, volume.previous().data().span(), volume->name, problem)
        .with_hint(hint)
        .with_hint("if the `previous` block is from an earlier change, delete it");
  };
  const auto is_current = [&](const auto& location) { return relocation.to.contains(location); };
  if (relocation.to.empty()) {
    report("no service or job on a host writes to it",
           "mount it; for an app, copy the data yourself and write `data = \"leave\"`");
  } else if (!is_plain_storage(volume)) {
    report("it is a single file, or has a driver or options",
           "put the data in place, and write `data = \"leave\"`");
  } else if (has_members) {
    report("its service is an ensemble or has an `upgrade.gate`",
           "remove `previous`, and replace one member at a time");
  } else if (relocation.action == restore && !has_restorer) {
    report("no job restores it", "declare a backup of it, or a job with `restores`");
  } else if (relocation.action == restore && relocation.to.size() > 1) {
    report("a restore fills it on only one of its hosts",
           "restore it on one host, and add the others afterwards");
  } else if (relocation.action == move && std::ranges::any_of(relocation.from, is_current)) {
    report("the data would move from a location that is still in use",
           "name the location before this change");
  }
}

}  // namespace

void check_relocations(const Model& model, DiagnosticSink& sink) {
  for (const auto& relocation : model::relocations_of(model)) {
    const VolumeView volume(*find_by_name(model, schema::BlockType::volume, relocation.volume));
    check_previous_locations(volume, sink);
    check_previous_action(model, volume, relocation, sink);
  }
}

}  // namespace herdc::checks
