#include "compiler/backend/ledger/backend.h"

#include <iterator>
#include <map>

#include "compiler/formats/artifact/lines.h"
#include "compiler/model/ledger/ledger.h"
#include "compiler/model/tables.h"
#include "compiler/model/topology/engines/launchers.h"
#include "compiler/model/views.h"
#include "compiler/support/base/text.h"

namespace herdc::ledger {
namespace {

using SpansByName = std::map<std::string, Span, std::less<>>;

/// Returns the sources of an entry. If it names hosts, they include the declarations of those hosts, and the
/// `on` field of its service.
std::vector<Span> origins_of(const Entry& entry, const SpansByName& host_spans, const SpansByName& on_spans) {
  std::vector origins{entry.span};
  origins.insert(origins.end(), entry.location_spans.begin(), entry.location_spans.end());
  const auto& hosts = entry.kind == Kind::members ? entry.value : entry.host;
  if (hosts.empty()) return origins;
  if (const auto on = on_spans.find(entry.workload); on != on_spans.end()) origins.push_back(on->second);
  for (const auto& name : split(hosts, ",")) {
    if (const auto host = host_spans.find(name); host != host_spans.end()) origins.push_back(host->second);
  }
  return origins;
}

/// Returns whether an entry declares an app, and is its only one.
bool is_in_manifest(const Ledger& ledger, Ledger::const_iterator entry) {
  const auto next = std::next(entry);  // `Kind::workload` sorts first
  return entry->kind == Kind::workload && entry->subject == "app" &&
         (next == ledger.end() || next->workload != entry->workload);
}

}  // namespace

std::map<std::string, std::string> manifest_lines(const model::Model& model) {
  std::map<std::string, std::string> lines;
  if (model.of_kind(schema::BlockType::app).empty() || !topology::is_deployable(model)) return lines;
  const auto ledger = model::derived(model, ledger_of);
  for (auto entry = ledger->begin(); entry != ledger->end(); ++entry) {
    if (is_in_manifest(*ledger, entry)) {
      lines.emplace_hint(lines.end(), "app " + entry->workload, to_text(*entry));
    }
  }
  return lines;
}

void emit(const backend::Input& input, artifact::Tree& tree, DiagnosticSink&) {
  if (!topology::is_deployable(input.model) || tree.is_too_large()) return;
  const auto& cluster = input.model[input.model.cluster];
  SpansByName host_spans, on_spans;
  for (const auto& host : input.model.hosts) host_spans.emplace(host.name, host.span);
  for (const auto service : model::all<model::ServiceView>(input.model)) {
    on_spans.emplace(service->name, service.on().span());
  }
  std::map<std::string, std::map<std::string, std::vector<Span>>> lines;  // by workload, and sorted as text
  const auto ledger = model::derived(input.model, ledger_of);
  for (auto entry = ledger->begin(); entry != ledger->end(); ++entry) {
    if (is_in_manifest(*ledger, entry)) continue;
    lines[entry->workload].emplace(to_text(*entry), origins_of(*entry, host_spans, on_spans));
  }
  for (const auto& [workload, own] : lines) {
    auto file = artifact::Lines(cluster.span).add(image::banner);
    for (const auto& [text, origins] : own) file.add(text, origins);
    // Each file has its own owner, so that two new workloads merge in the manifest.
    tree.add(file.finish(std::string(directory) + workload + ".tsv", "ledger " + workload, false));
  }
}

}  // namespace herdc::ledger
