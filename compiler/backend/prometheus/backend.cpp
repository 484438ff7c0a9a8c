#include "compiler/backend/prometheus/backend.h"

#include <fmt/format.h>

#include "compiler/backend/prometheus/cluster.h"
#include "compiler/linker/runtime.h"
#include "compiler/model/alerts.h"

namespace herdc::prometheus {
namespace {

// The largest number of simultaneous failures for which tests are generated.
constexpr std::size_t tested_failures = 2;

// The files of `config` in stdlib/prometheus/prometheus.herd.
constexpr std::string_view common_rules = "/etc/prometheus/herd-alerts.yml";
constexpr std::string_view cluster_rules = "/etc/prometheus/herd-cluster.yml";

class Emitter {
 public:
  Emitter(const Cluster& cluster, artifact::Tree& tree, DiagnosticSink& sink)
      : cluster_(cluster), model_(cluster.model), tree_(tree), sink_(sink) {}

  void run() {
    for (const auto kind : {schema::BlockType::machines, schema::BlockType::slaves}) {
      for (const auto id : model_.of_kind(kind)) add_report_script(model_[id]);
    }

    replace(cluster_.evaluator, cluster_rules, describe_cluster(cluster_));
    add_tests();
  }

 private:
  static std::string path_of(const model::Declaration& service, std::string_view file) {
    return fmt::format("core/{}{}", service.name, file);
  }

  void add(const Document& document, const std::string& path, const std::string& owner) {
    artifact::Lines lines(cluster_.alerts().span());
    lines.add(image::banner).append(artifact::print_yaml(document));
    tree_.add(std::move(lines).finish(path, owner, false));
  }

  /// Replaces the contents of a file in the `config` of a service.
  void replace(const model::Declaration& service, std::string_view file, const Document& document) {
    if (const auto found = tree_.artifacts.find(path_of(service, file)); found != tree_.artifacts.end()) {
      add(document, found->first, found->second.owner);
    } else if (!tree_.is_too_large() && !sink_.has_blocking_errors()) {
      sink_
          .report(catalog::invalid_alerts, cluster_.alerts().span(),
                  fmt::format("the `config` of `{}` lacks {}", service.name, file))
          .with_hint("declare the alerts with `std.prometheus.alerts`");
    }
  }

  void add_report_script(const model::Declaration& group) {
    auto lines = runtime::script_head(fmt::format("Publishes the report of a host of group {}.", group.name),
                                      group.span);
    runtime::add_import(lines, "prometheus/report", 2);
    lines.add("").add("group=" + runtime::literal(group.name)).add("").add("report_main \"$@\"");
    tree_.add(std::move(lines).finish("machines/" + group.name + "/report.sh", cluster_owner(), true));
    runtime::add_module(tree_, "prometheus/report", model_[model_.cluster]);
  }

  /// The tests need the deployed cluster. There are none if `herdc check --survive` cannot list the failures.
  void add_tests() {
    const auto losses = checks::find_losses(model_, tested_failures);
    if (!losses || !cluster_.deployment.unpinned.empty()) return;
    const std::vector rule_files = {"../" + path_of(cluster_.evaluator, cluster_rules),
                                    "../" + path_of(cluster_.evaluator, common_rules)};
    add(rule_tests(cluster_, *losses, rule_files), "alerts/tests.yml", cluster_owner());
  }

  std::string cluster_owner() const { return "cluster " + model_[model_.cluster].name; }

  const Cluster& cluster_;
  const model::Model& model_;
  artifact::Tree& tree_;
  DiagnosticSink& sink_;
};

}  // namespace

void emit(const backend::Input& input, artifact::Tree& tree, DiagnosticSink& sink) {
  const auto evaluator = model::evaluator_of(input.model);
  if (!evaluator) return;
  const Cluster cluster{input.model, input.sources, evaluator, backend::describe_without_ledger(input, tree),
                        checks::describe_failures(input.model)};
  Emitter(cluster, tree, sink).run();
}

}  // namespace herdc::prometheus
