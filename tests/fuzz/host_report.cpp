#include "compiler/deploy/planner/history.h"
#include "compiler/deploy/planner/record.h"
#include "compiler/support/base/assert.h"
#include "tests/fuzz/targets.h"
#include "tests/unit/shop.h"

namespace herdc::fuzz {

void host_report(std::string_view input) {
  using namespace deploy;
  merge_logs({std::string(input)});
  (void)parse_snapshot(input);
  const auto record = parse_record(input);
  if (record) HERDC_ASSERT(parse_record(write_record(*record)).ok(), "a record must survive being written");
  const auto report = parse_report(input);

  Shop shop;
  shop.cluster.launchers.push_back({.name = "nomad", .engine = "nomad", .hosts = {"h1"}});
  shop.cluster.launchers.back().workloads["api"] = {};
  shop.cluster.hosts.back().scheduler = "nomad";
  for (const auto& host : shop.cluster.hosts) {
    shop.report(host.name, {.kind = Report::Kind::host});
    if (report && host.name != "h2") {
      for (const auto& line : report->lines) shop.report(host.name, line);
    }
  }
  shop.scope.prune = true;
  auto plan = shop.plan(record ? *record : Record{});
  for (auto& stage : plan.stages) next_round(shop.cluster, stage, false);
  using enum Maintenance::Kind;
  for (const auto kind : {restart, drain, undrain, reboot, reinstall}) {
    plan_maintenance(shop.scope, shop.reports, {kind, {"h1", "h3"}});
  }
}

}  // namespace herdc::fuzz
