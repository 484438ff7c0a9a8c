#include <algorithm>
#include <set>

#include "compiler/diagnostics/replacing.h"
#include "compiler/eval/convert/conversion.h"
#include "compiler/eval/convert/host_names.h"

namespace herdc::sema {
namespace {

/// Of a written list the last element that says `text`.
diagnostics::Fix without_last(const Value& list, const std::string& text, const SourceMap& sources) {
  const auto* items = list.get<model::List>();
  if (items == nullptr) return {};
  const auto same = [&](const Value& item) { return item.span.known() && sources.text(item.span) == text; };
  const auto found = std::find_if(items->rbegin(), items->rend(), same);
  return found == items->rend() ? diagnostics::Fix{} : diagnostics::removal_fix(found->span);
}

}  // namespace

/// Patterns, hosts, machines, and lists of them. A param may hold a pattern before any machine has that name,
/// so there the value stays as it was written.
EvalResult Conversion::convert_hosts(const Value& value) {
  if (!evaluator_.resolves_hosts()) return value;
  std::vector<HostId> found;
  if (!collect_hosts(value, found)) return std::nullopt;
  const auto& hosts = evaluator_.hosts();
  model::List list;
  std::set<HostId> seen;
  for (const auto host : found) {
    if (!seen.insert(host).second) {
      report(catalog::duplicate_host, place_, hosts[host].name)
          .with_fix(without_last(value, "\"" + hosts[host].name + "\"", evaluator_.sources()));
      return std::nullopt;
    }
    list.push_back(Value{host, evaluator_.readings().derive(place_, {hosts[host].span, value.span})});
  }
  return model::make_shared_value(std::move(list), place_);
}

bool Conversion::collect_hosts(const Value& value, std::vector<HostId>& found) {
  const auto here = value.span.known() ? value.span : place_;
  if (const auto* host = value.get<HostId>()) return found.push_back(*host), true;
  if (const auto* list = value.get<model::List>())
    return std::all_of(list->begin(), list->end(),
                       [&](const Value& item) { return at(what_, here).collect_hosts(item, found); });
  if (const auto* id = value.get<DeclId>();
      id != nullptr && schema::defines_hosts(evaluator_.entity(*id).blueprint->kind)) {
    evaluator_.record_read(*id, place_);
    const auto hosts = evaluator_.hosts_of(*id, true);
    const auto hosts_field = *schema::hosts_field(evaluator_.entity(*id).blueprint->kind);
    if (const auto known = evaluator_.field(*id, hosts_field); !known || known->is_none())
      return false;  // reported
    found.insert(found.end(), hosts.begin(), hosts.end());
    return true;
  }
  const auto* text = value.get<std::string>();
  if (text == nullptr)
    return at("on", place_).report_wrong_type(value, "machines, hosts or a host pattern"), false;
  const auto names = pattern_names(evaluator_, *text, here, frame_);
  if (!names) return false;
  return std::all_of(names->begin(), names->end(), [&](const std::string& name) {
    const auto host = find_host(evaluator_, name, here, frame_, names->size() > 1);
    if (host) found.push_back(*host);
    return host.has_value();
  });
}

}  // namespace herdc::sema
