#include "compiler/plan/check_zookeeper.h"

#include <algorithm>
#include <set>

#include "compiler/diagnostics/catalog_plan.h"
#include "compiler/model/images.h"
#include "compiler/plan/by_name.h"

namespace herdc::plan {
namespace {

namespace field = schema::field;

/// Where a ZooKeeper has its /data on the machines; null for any other service.
const model::Value* data_of(const model::Model& model, const std::string& name) {
  const auto* service = find(model, schema::BlockType::service, name);
  if (service == nullptr || !is_zookeeper(model, *service)) return nullptr;
  const auto& mounts = model::map(*service, field::service::mounts);
  const auto mount = mounts.find("/data");
  if (mount == mounts.end()) return nullptr;
  const auto volume = *mount->second.get<model::Record>()->find(field::mount::volume)->get<model::DeclId>();
  return model[volume].find(field::volume::host_path);
}

bool keeps_data(const Side& before, const Side& after, const Step& step) {
  if (step.kind != "service") return false;
  const auto *old = data_of(before.model, step.name), *now = data_of(after.model, step.name);
  return old != nullptr && now != nullptr && same(*old, *now);
}

bool is_port(const Change& change) {
  return !change.before.empty() && !change.after.empty() &&
         (change.name == "env PORT_CLIENT" || change.name == "env PORT_PEER" ||
          change.name == "env PORT_ELECTION");
}

/// Of an entry of the service's `env` or `ports`; of the service when it has none.
Span place_of(const Side& side, const Step& step, schema::FieldId id, const std::string& key) {
  const auto& service = *find(side.model, schema::BlockType::service, step.name);
  const auto& entries = model::map(service, id);
  return side.origins.plain(entries.contains(key) ? entries.at(key).span : service.span);
}

void report_port(const Side& after, const Step& step, const Change& change, DiagnosticSink& sink) {
  const auto port = to_lower(change.name.substr(change.name.find('_') + 1));
  sink.report(catalog::stored_port, place_of(after, step, field::service::ports, port), step.name,
              change.before, change.after)
      .with_hint(
          "the members of an ensemble keep their ports beside their data: leave the port as it was, or "
          "declare "
          "another ensemble beside this one");
}

void report_number(const Side& after, const Step& step, const Change& change, DiagnosticSink& sink) {
  const auto old = parse_integer(change.before), now = parse_integer(change.after);
  if (!old || !now) return;
  sink.report(catalog::renumbered, place_of(after, step, field::service::env, "ZK_SERVER_ID"), step.host,
              step.name, *old, *now)
      .with_hint(
          "its number lies in /data/myid, and with another one it does not start: give each host the one it "
          "had");
}

}  // namespace

bool changes_stored_port(const Side& before, const Side& after, const Step& step) {
  return std::any_of(step.changes.begin(), step.changes.end(), is_port) && keeps_data(before, after, step);
}

void check_zookeeper(const Side& before, const Side& after, const std::vector<Step>& steps,
                     DiagnosticSink& sink) {
  const bool by_lock = sink.find(catalog::renumbered.code) != nullptr;
  std::set<std::pair<std::string, std::string>> said;  // one line does it on all hosts
  for (const auto& step : steps)
    for (const auto& change : step.changes) {
      const bool is_number = change.name == "env ZK_SERVER_ID" && !by_lock;
      if ((is_number || is_port(change)) && said.emplace(step.name, change.name).second &&
          keeps_data(before, after, step))
        (is_number ? report_number : report_port)(after, step, change, sink);
    }
}

}  // namespace herdc::plan
