#include "compiler/support/base/assert.h"
#include "tests/fuzz/targets.h"
#include "tests/unit/shop.h"
#include "tools/deploy/planner/history.h"
#include "tools/deploy/planner/record.h"

namespace herdc::fuzz {

void host_report(std::string_view input) {
  using namespace deploy;
  merge_logs({std::string(input)});
  const auto record = parse_record(input);
  if (record) HERDC_ASSERT(parse_record(write_record(*record)).ok(), "a record must survive being written");
  const auto report = parse_report(input);

  Shop shop;
  shop.cluster.launchers.push_back({.name = "nomad", .engine = "nomad", .hosts = {"h1"}});
  shop.cluster.launchers.back().workloads["api"] = {};
  shop.cluster.hosts.back().scheduler = "nomad";
  for (const auto& host : shop.cluster.hosts) {
    shop.add<IdentityReport>(host.name);
    if (report && host.name != "h2") shop.reports.at(host.name).append(*report);
  }
  shop.scope.prune = true;
  auto plan = shop.plan(record ? *record : Record{});
  for (auto& stage : plan.stages) next_round(stage, false);
  using enum Maintenance::Kind;
  for (const auto kind : {restart, drain, undrain, reboot, reinstall}) {
    plan_maintenance(shop.scope, shop.reports, {kind, {"h1", "h3"}});
  }
}

}  // namespace herdc::fuzz
