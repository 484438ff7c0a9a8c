#include "compiler/base/text.h"
#include "compiler/checks/reading.h"
#include "compiler/checks/rules.h"

namespace herdc::checks {
namespace {

/// A program of its own tells the ensemble who joins, while it runs.
bool is_told(const model::Declaration& service) {
  const auto* roll = model::record(service, schema::field::service::roll);
  return roll != nullptr && roll->find(schema::field::roll::members) != nullptr;
}

/// Hosts that herd.lock does not know; none for an ensemble that is new as a whole.
std::vector<std::string> joining(const model::Model& model, const std::string& service) {
  std::vector<std::string> hosts;
  const auto earlier = model.earlier_ordinals.find(service);
  if (earlier == model.earlier_ordinals.end() || earlier->second.empty()) return hosts;
  for (const auto& [host, number] : model.ordinals.at(service))
    if (!earlier->second.contains(host)) hosts.push_back(host);
  return hosts;
}

}  // namespace

/// Some start with the old list, some with the new one, and each side counts its majority by its own. Lists
/// that differ by one host always share somebody; by two they need not.
void joining_members(const model::Model& model, DiagnosticSink& sink) {
  for (const auto id : model.of_kind(schema::BlockType::service)) {
    const auto& service = model[id];
    if (!model.ordinals.contains(service.name) || is_told(service) || !is_ensemble(model, service)) continue;
    const auto hosts = joining(model, service.name);
    if (hosts.size() > 1)
      sink.report(catalog::members_at_once, model::place(service, schema::field::service::on), service.name,
                  enumerate(hosts))
          .with_hint(
              "add one host, build, run the scripts on all of them, then the next; or give the service "
              "`rolling_update { members = … }`, a program that changes the ensemble while it runs")
          .with_hint("where no machine runs it yet, take its rows out of herd.lock");
  }
}

}  // namespace herdc::checks
