// Answers for herdc in twins.py. Each line of the input describes a deployment in JSON, and each line of the
// output has the record after it, and the conflicts of its ledger.

#include <iostream>

#include "compiler/model/ledger/conflicts.h"
#include "compiler/support/base/assert.h"
#include "compiler/support/base/json.h"
#include "tools/deploy/planner/planner.h"

namespace herdc::deploy {
namespace {

using ledger::Kind;

void add_workload(const ledger::Entry& workload, Deployment& cluster) {
  Names volumes;
  for (const auto& entry : ledger::entries_of(cluster.ledger, workload.workload, Kind::data)) {
    volumes.insert(entry.name);
  }
  if (workload.subject == "app") {
    cluster.launchers.front().workloads[workload.workload].volumes = volumes;
    return;
  }
  Deployment::Service service{.name = workload.workload, .volumes = volumes};
  for (const auto& entry : ledger::entries_of(cluster.ledger, service.name, Kind::host)) {
    service.hosts.push_back(entry.host);
  }
  cluster.services.push_back(service);
}

/// Returns the cluster of situation.py with this ledger.
Deployment cluster_of(const std::vector<std::string>& lines) {
  using enum model::Relocation::Action;
  Deployment cluster;
  for (const auto* name : {"a", "b", "c"}) cluster.hosts.push_back({.name = name, .group = "ops"});
  cluster.launchers.push_back({.name = "grid", .engine = "nomad", .hosts = {"a"}});
  for (const auto& line : lines) {
    const auto entry = ledger::parse_entry(line);
    HERDC_ASSERT(entry.has_value(), "the ledger is valid");
    if (entry) cluster.ledger.insert(*entry);
  }
  for (const auto& entry : cluster.ledger) {
    if (entry.kind == Kind::workload) add_workload(entry, cluster);
    if (entry.kind != Kind::previous) continue;
    cluster.intent.relocations.push_back({.volume = entry.workload,
                                          .action = entry.subject == "leave" ? leave : move,
                                          .from = {entry.location()}});
  }
  return cluster;
}

json::Value answer(const json::Value& deployment) {
  const auto cluster = cluster_of(deployment.texts_at("ledger"));
  const auto selected = deployment.texts_at("selected");
  const Scope scope{.cluster = cluster, .hosts = {selected.begin(), selected.end()}};
  std::map<std::string, Record> records;
  for (const auto& copy : deployment.items_at("records")) {
    records[copy.text_at("host")] = parse_record(copy.text_at("text")).value();
  }

  Plan plan;
  auto& steps = plan.stages.emplace_back();
  for (const auto& step : deployment.items_at("steps")) {
    const auto* service = cluster.find_service(step.text_at("name"));
    const auto work =
        service != nullptr ? Work(UpdateService{service}) : Work(Launch{&cluster.launchers.front()});
    steps.push_back({.work = work, .host = step.text_at("host"), .action = "update"});
  }
  for (const auto& leftover : deployment.items_at("leftovers")) {
    plan.leftovers.emplace(leftover.text_at("name"), leftover.text_at("host"));
  }
  const auto merged = merge_records(records, cluster.ledger);
  auto record = prepare_record(merged, scope, plan);
  for (std::size_t i = 0; i < steps.size(); ++i) {
    steps[i].is_done = deployment.items_at("steps")[i].is_true_at("is_done");
  }
  for (const auto& host : selected) record.secrets[host].insert("new");

  json::Value::Array conflicts;
  for (const auto& conflict : ledger::conflicts(merged.ledger, cluster.ledger)) {
    conflicts.emplace_back(conflict.expected.workload);
  }
  return json::Value::Object{{"record", write_record(update_record(record, scope, plan))},
                             {"conflicts", conflicts}};
}

}  // namespace
}  // namespace herdc::deploy

int main() {
  for (std::string line; std::getline(std::cin, line);) {
    std::cout << herdc::json::write_line(herdc::deploy::answer(herdc::json::parse(line).value()));
  }
}
