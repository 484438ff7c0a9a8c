#include "tools/deploy/checkout/deployed_version.h"

#include <algorithm>

#include "compiler/support/base/text.h"
#include "compiler/support/platform/git.h"
#include "tools/deploy/checkout/ancestry.h"
#include "tools/deploy/checkout/earlier_version.h"
#include "tools/deploy/planner/record.h"
#include "tools/plan/preview.h"

namespace herdc::deploy {
namespace {

/// Returns the commit that runs according to a revision, or "".
std::string named_commit(const std::string& revision) {
  constexpr std::string_view key = "running ";
  for (const auto& line : split(revision, "\n")) {
    if (line.starts_with(key)) return line.substr(key.size());
  }
  return "";
}

/// Returns the last deployment in the histories, or std::nullopt if the playbook has deployed another commit
/// since. The playbook writes a revision, but no history.
std::optional<HistoryEntry> running_entry(const DeployedVersion& deployed, const History& own) {
  const auto* last = last_deployment(deployed.history);
  const auto* last_own = last_deployment(own);
  if (last == nullptr || (last_own != nullptr && last_own->id >= last->id)) last = last_own;
  if (last == nullptr) return std::nullopt;

  const auto& revisions = deployed.revisions;
  const bool is_running = revisions.empty() || std::ranges::count(revisions, last->commit, named_commit) > 0;
  return is_running ? std::optional(*last) : std::nullopt;
}

/// Returns the commit that has the deployed files, or "" if this clone has none.
std::string running_commit(const std::optional<HistoryEntry>& entry, const DeployedVersion& deployed,
                           const std::string& root, Environment& environment) {
  if (entry && !entry->is_modified) {
    const auto commit = platform::commit_id(root, entry->commit, environment);
    if (!commit.empty()) return commit;
  }
  // The revision of a rollback describes the checkout, and not the copy that was deployed.
  if (entry && !entry->restores.empty()) return "";
  return find_deployed_commit(root, deployed.revisions, environment);
}

/// Compiles the deployed `files` with the entry and the choices of `sources`.
Result<pipeline::Compilation> compile_again(const FileSystem& files, const Sources& sources,
                                            const Checkout& checkout) {
  return compile_deployed({.project = files,
                           .standard = pipeline::standard_library(),
                           .entry = sources.entry,
                           .choices = sources.choices,
                           .limits = checkout.settings().compile.limits});
}

/// Runs the checks against the deployed `files`, which were compiled with the entry and choices of `sources`.
Result<std::vector<Finding>> compare_with(const FileSystem& files, const Sources& sources,
                                          const NewVersion& next) {
  const auto& target = next.target;
  auto old = compile_again(files, sources, next.checkout);
  if (!old) return Failure{"the deployed version does not compile: " + old.failure().message};
  const auto cluster = std::ranges::find(old->clusters, target.cluster.tree.name,
                                         [](const auto& one) { return one.tree.name; });
  if (cluster == old->clusters.end()) return Failure{"the deployed version has no cluster of this name"};
  trust_recorded_builds(*cluster);

  // The hosts explain the changes, so these revisions need no provenance.
  const ProvenanceGraph no_origins;
  const std::map<std::string, Span> no_names;
  const auto revision = [&](const pipeline::Cluster& one, const SourceMap& map) {
    return diff::Revision{{one.model, one.graph, one.images, one.tree, map}, no_origins, no_names};
  };
  const auto& overrides = next.scope.overrides;
  const auto names = deployed_names(next.scope);
  const backend::PlanScope scope{.includes = [&](const std::string& name) { return names.contains(name); },
                                 .changeable_volumes = overrides.changeable_volumes};
  DiagnosticSink sink, old_sink;
  diff::check_without_ledgers(revision(*cluster, old->sources),
                              revision(target.cluster, target.compilation.sources), scope, sink, old_sink);
  std::vector<Finding> findings;
  add_findings(sink, target.compilation, target, overrides, findings);
  add_findings(old_sink, *old, target, overrides, findings);
  return findings;
}

/// Runs the checks against the local copy of `entry`, or else against the deployed commit.
Result<std::vector<Finding>> compare_with_running(const std::optional<HistoryEntry>& entry,
                                                  const NewVersion& next, const DeployedVersion& deployed,
                                                  const LocalHistory& local, Environment& environment) {
  if (const auto copy = entry ? local.sources(*entry) : Result<Snapshot>(Failure{})) {
    if (copy->sources == next.sources.sources) return std::vector<Finding>();
    return compare_with(*open_sources(copy->sources), copy->sources, next);
  }
  const auto& root = next.checkout.project().root;
  const auto commit = running_commit(entry, deployed, root, environment);
  if (commit.empty()) return Failure{"this machine has neither a copy nor a commit of the deployed version"};
  std::vector<std::string> notes;
  const auto version = open_commit(root, commit, next.sources, notes, environment);
  if (!version) return version.failure();
  return compare_with(*version->files, next.sources.sources, next);
}

}  // namespace

std::vector<Finding> check_change(const NewVersion& next, const DeployedVersion& deployed,
                                  const LocalHistory& local, Environment& environment) {
  const auto entry = running_entry(deployed, local.entries());
  auto findings = compare_with_running(entry, next, deployed, local, environment);
  if (!findings) {
    const auto reason = printable(findings.failure().message);
    return {{.text = "note: the warnings of `herdc plan` are left out, because " + reason + "\n"}};
  }
  // Parts of that version may never have run, so undoing them must not be refused. A launcher still refuses
  // what its scheduler would reject.
  if (entry && (entry->is_partial || !entry->has_succeeded())) {
    std::erase_if(*findings, std::mem_fn(&Finding::is_error));
  }
  return std::move(*findings);
}

std::string find_own_record(const Checkout& checkout, const LocalHistory& local) {
  if (auto record = local.record(); !record.empty()) return record;
  auto entries = local.entries();
  std::erase_if(entries, [](const auto& entry) { return entry.is_partial || !entry.has_succeeded(); });
  const auto* last = last_deployment(entries);
  if (last == nullptr) return "";
  const auto copy = local.sources(*last);
  if (!copy) return "";
  const auto files = open_sources(copy->sources);
  const auto old = compile_again(*files, copy->sources, checkout);
  if (!old) return "";
  for (const auto& cluster : old->clusters) {
    if (cluster.tree.name != checkout.cluster().tree.name) continue;
    return write_record({.serial = 1, .ledger = ledger::ledger_of(cluster.model)});
  }
  return "";
}

}  // namespace herdc::deploy
