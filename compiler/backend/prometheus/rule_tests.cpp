// The tests of the rules. Their expectations come from the analysis of `herdc check --survive`, and not from
// the series that the rules read.

#include <fmt/format.h>

#include <algorithm>

#include "compiler/backend/prometheus/cluster.h"
#include "compiler/model/topology/ensemble.h"
#include "compiler/support/base/text.h"

namespace herdc::prometheus {
namespace {

// In intervals. The rules record the series of the cluster, the hosts fail, and the alerts fire.
constexpr int failure_time = 3, end_time = 14;
constexpr std::size_t max_listed_hosts = 10;

/// Joins the parts of a message, as stdlib/prometheus/alerts.yml does.
std::string clauses(std::vector<std::string> parts) {
  if (parts.size() > 1) parts.back().insert(0, "and ");
  return join(parts, ", ");
}

class TestBuilder {
 public:
  TestBuilder(const Cluster& cluster, const checks::Loss& loss)
      : cluster_(cluster), model_(cluster.model), loss_(loss) {
    for (const auto id : model_.hosts_of(*cluster.alerts().exporter())) {
      const auto& host = model_.hosts[id];
      if (std::ranges::count(loss.machines, host.name) > 0 || std::ranges::count(loss.racks, host.rack) > 0) {
        down_[host.name] = id;
      }
    }
  }

  Document build() const {
    auto names = loss_.machines;
    for (const auto& rack : loss_.racks) names.push_back("rack " + rack);
    auto test = members({{"name", "the failure of " + enumerate(names)}, {"interval", time(1)}}, span_);
    test.put("input_series", input_series());

    auto& checks = test.put("alert_rule_test", Document::array(span_));
    checks.add(expect_alerts(failure_time - 1, Document::array(span_)));
    checks.add(expect_alerts(end_time, host_alerts()));
    return test;
  }

 private:
  std::string time(int intervals) const {
    return fmt::format("{}s", intervals * cluster_.deployment.alerts.value().interval_seconds);
  }

  Document expect_alerts(int intervals, Document alerts) const {
    auto check = members({{"alertname", "Failure"}, {"eval_time", time(intervals)}}, span_);
    check.put("exp_alerts", std::move(alerts));
    return check;
  }

  Document input_series() const {
    auto series = Document::array(span_);
    for (const auto id : model_.hosts_of(*cluster_.alerts().exporter())) {
      const auto& host = model_.hosts[id].name;
      const auto add = [&](std::string_view name, std::string_view labels, const std::string& ending) {
        series.add(
            members({{"series", fmt::format("{}{{job=\"node\", instance=\"{}\"{}}}", name, host, labels)},
                     {"values", down_.contains(host) ? fmt::format("1x{} {}", failure_time - 1, ending)
                                                     : fmt::format("1x{}", end_time)}},
                    span_));
      };
      add("up", "", fmt::format("0x{}", end_time - failure_time));
      add("node_time_seconds", "", "stale");
      add("herd_report_time_seconds", "", "stale");
      for (const auto& service : cluster_.deployment.services) {
        if (service.runs_on(host)) {
          add("herd_healthy", fmt::format(", service=\"{}\"", service.name), "stale");
        }
      }
    }
    return series;
  }

  /// All failed hosts have one cause, and therefore one message.
  Document host_alerts() const {
    auto alerts = Document::array(span_);
    const auto exporter = cluster_.alerts().exporter();
    const auto text = summary();
    // The rules sort the alerts by their IDs.
    const auto first =
        std::ranges::min_element(down_, {}, [](const auto& entry) { return entry.first + "/"; });
    for (const auto& [host, id] : down_) {
      const auto& environment = model_.environment;
      auto alert = Document::object(span_);
      alert.put("exp_labels", members({{"id", fmt::format("{}/{}//host//", host, model_[*exporter].name)},
                                       {"instance", host},
                                       {"service", model_[*exporter].name},
                                       {"kind", "host"},
                                       {"cause", "hosts"}},
                                      span_));
      alert.put("exp_annotations",
                members({{"summary", text},
                         {"source", cluster_.source_of(model_.hosts[first->second].machines)},
                         {"next", fmt::format("herdc status --limit {}{}", first->first,
                                              environment.empty() ? "" : " --env " + environment)}},
                        span_));
      alerts.add(std::move(alert));
    }
    return alerts;
  }

  std::string summary() const {
    std::vector<std::string> causes;
    for (const auto& [host, id] : down_) causes.push_back(host + " is down");
    if (causes.size() > max_listed_hosts) {
      causes.resize(max_listed_hosts);
      causes.emplace_back("more");
    }
    const auto all = effects();
    return clauses(causes) + (all.empty() ? "" : ": " + clauses(all));
  }

  /// Returns the worst effect on each workload, the worst ones first.
  std::vector<std::string> effects() const {
    Names fragile, degraded;
    for (const auto& service : cluster_.deployment.services) {
      const std::size_t left =
          std::ranges::count_if(service.hosts, [&](auto& host) { return !down_.contains(host); });
      if (service.job || left == service.hosts.size()) continue;
      if (service.is_ensemble && left == topology::quorum_of(service.hosts.size())) {
        fragile.insert(service.name);
      }
      if (!cluster_.is_monitor(service.id)) degraded.insert(service.name);
    }

    std::vector<std::string> parts;
    Names listed;
    const auto add = [&](const Names& names, std::string_view effect) {
      for (const auto& name : names) {
        if (listed.insert(name).second) parts.push_back(fmt::format("{} {}", name, effect));
      }
    };
    add(names_of(loss_.lost), "has stopped");
    add(names_of(loss_.no_majority), "has no quorum");
    add(names_of(loss_.cut_off), "is cut off");
    add(fragile, "tolerates no further failure");
    add(degraded, "is degraded");
    return parts;
  }

  Names names_of(const std::vector<std::string>& paths) const {
    Names names;
    for (const auto& declaration : model_.declarations) {
      if (model::Workload::accepts(declaration.kind) && std::ranges::count(paths, declaration.path) > 0) {
        names.insert(declaration.name);
      }
    }
    return names;
  }

  const Cluster& cluster_;
  const model::Model& model_;
  const checks::Loss& loss_;
  const Span span_ = cluster_.alerts().span();
  std::map<std::string, model::HostId> down_;
};

}  // namespace

Document rule_tests(const Cluster& cluster, const std::vector<checks::Loss>& losses,
                    const std::vector<std::string>& rule_files) {
  const auto span = cluster.alerts().span();
  auto file = members(
      {{"evaluation_interval", fmt::format("{}s", cluster.deployment.alerts.value().interval_seconds)}},
      span);
  file.put("rule_files", strings(rule_files, span));
  auto& tests = file.put("tests", Document::array(span));
  for (const auto& loss : losses) tests.add(TestBuilder(cluster, loss).build());
  return file;
}

}  // namespace herdc::prometheus
