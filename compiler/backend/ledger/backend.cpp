#include "compiler/backend/ledger/backend.h"

#include <map>

#include "compiler/formats/artifact/lines.h"
#include "compiler/model/topology/launchers.h"
#include "compiler/model/topology/ledger/ledger.h"
#include "compiler/support/base/text.h"

namespace herdc::ledger {
namespace {

/// The source of each host, by its name.
using HostSpans = std::map<std::string, Span, std::less<>>;

/// Returns the sources of an entry, which include those of the hosts that it names.
std::vector<Span> origins_of(const Entry& entry, const HostSpans& host_spans) {
  std::vector origins{entry.span, entry.place_span};
  const auto& hosts = entry.kind == Kind::members ? entry.value : entry.host;
  for (const auto& name : split(hosts, ",")) {
    if (const auto host = host_spans.find(name); host != host_spans.end()) origins.push_back(host->second);
  }
  return origins;
}

}  // namespace

void emit(const backend::Input& input, artifact::Tree& tree, DiagnosticSink&) {
  if (!topology::is_deployable(input.model) || tree.is_too_large()) return;
  const auto& cluster = input.model[input.model.cluster];
  HostSpans host_spans;
  for (const auto& host : input.model.hosts) host_spans.emplace(host.name, host.span);
  std::map<std::string, std::map<std::string, std::vector<Span>>> lines;  // by workload, and sorted as text
  for (const auto& entry : ledger_of(input.model)) {
    lines[entry.workload].emplace(to_text(entry), origins_of(entry, host_spans));
  }
  for (const auto& [workload, own] : lines) {
    auto file = artifact::Lines(cluster.span).add(image::banner);
    for (const auto& [text, origins] : own) file.add(text, origins);
    // Each file has its own owner, so that two new workloads merge in the manifest.
    tree.add(file.finish(std::string(directory) + workload + ".tsv", "ledger " + workload, false));
  }
}

}  // namespace herdc::ledger
