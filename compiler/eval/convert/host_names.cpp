#include "compiler/eval/convert/host_names.h"

#include <fmt/format.h>

#include <algorithm>

#include "compiler/base/decimal.h"
#include "compiler/base/numbered_name.h"
#include "compiler/base/spelling.h"
#include "compiler/diagnostics/replacing.h"
#include "compiler/eval/convert/conversion.h"
#include "compiler/types/host_pattern.h"
#include "compiler/types/wording.h"

namespace herdc::sema {

using schema::Scalar;

namespace {

/// `[5..1]`: `[1..5]`.
diagnostics::Fix turned_around(std::string_view pattern, Span place) {
  const auto open = pattern.find('['), dots = pattern.find("..", open);
  if (open == std::string_view::npos || dots == std::string_view::npos) return {};
  const auto end = std::min(pattern.find_first_not_of("0123456789", dots + 2), pattern.size());
  const auto first = pattern.substr(open + 1, dots - open - 1),
             last = pattern.substr(dots + 2, end - dots - 2);
  const auto from = parse_integer(first), to = parse_integer(last);
  if (!from || !to || *from <= *to) return {};
  const auto right = fmt::format("[{}..{}", last, first);
  return {fmt::format("write `{}`", right),
          false,
          {{place, right, std::string(pattern.substr(open, end - open))}}};
}

void report_too_many(Budget& budget, Span place) {
  budget.exceed(place, fmt::format("{} hosts", budget.limits().hosts), "hosts");
}

/// Where the hosts end that are called like this one; "" when there are none.
std::string last_like(const std::string& name, const std::vector<std::string>& names) {
  std::string last;
  for (const auto& known : names)
    if (without_number(known) == without_number(name) && (last.empty() || natural_less(last, known)))
      last = known;
  return last.empty() ? "" : fmt::format("the machines that are called so end with `{}`", last);
}

}  // namespace

std::optional<std::vector<std::string>> pattern_names(Evaluator& evaluator, const std::string& pattern,
                                                      Span place, const Frame& frame) {
  const auto most = evaluator.budget().limits().hosts;
  auto names = expand_hosts(pattern, most);
  if (names && names->size() > most) return report_too_many(evaluator.budget(), place), std::nullopt;
  if (names) return std::move(*names);
  evaluator.report(frame, catalog::bad_text, place, pattern, "a host pattern", names.failure().message)
      .with_hint(pattern.find("${") != std::string::npos ? foreign_interpolation(pattern) : "")
      .with_fix(turned_around(pattern, place));
  return std::nullopt;
}

/// Machines define their hosts before anybody may name one.
std::optional<HostId> find_host(Evaluator& evaluator, const std::string& name, Span place, const Frame& frame,
                                bool listed) {
  const auto& hosts = evaluator.hosts();
  if (const auto found = hosts.find(name)) return found;
  const auto& entities = evaluator.entities();
  for (std::uint32_t i = 0; i < entities.size() && !evaluator.is_trial(DeclId{i}); ++i)
    if (schema::defines_hosts(entities[i].blueprint->kind) && evaluator.hosts_of(DeclId{i}).empty())
      return std::nullopt;  // reported
  if (const auto found = hosts.find(name)) return found;
  if (evaluator.outline().program->broken || evaluator.outline().project->lacks_hosts)
    return std::nullopt;  // it may be one of those
  std::vector<std::string> names;
  for (const auto& [known, id] : hosts.by_name()) names.push_back(known);
  const bool declared = evaluator.visible_member(name, frame) != nullptr;
  const auto last = listed ? last_like(name, names) : "";
  const auto near = last.empty() ? did_you_mean(name, names) : Suggestion(last);
  evaluator.report(frame, catalog::unknown_host, place, name)
      .with_hint(
          declared
              ? diagnostics::replacing(
                    fmt::format("`{0}` is the name of a declaration: write it without quotes: `{0}`", name),
                    fmt::format("\"{}\"", name), name)
          : near.empty() ? "hosts are declared by `machines`"
                         : near);
  return std::nullopt;
}

namespace {

/// The field `hosts` of one declaration.
class Definition {
 public:
  Definition(Evaluator& evaluator, DeclId machines, const Frame& frame)
      : evaluator_(evaluator), machines_(machines), frame_(frame) {}

  /// With what is known of all of them. False after a diagnostic.
  bool add(const Value& value, const model::Host& facts, Span place) {
    const auto here = value.span.known() ? value.span : place;
    if (const auto* list = value.get<model::List>())
      return std::all_of(list->begin(), list->end(),
                         [&](const Value& item) { return add(item, facts, here); });
    if (const auto* map = value.get<model::Map>())
      return std::all_of(map->begin(), map->end(), [&](const auto& row) {
        const auto row_facts = facts_of(row.second, here);
        const auto written = row.second.key.known() ? row.second.key : here;
        const Value pattern{row.first,
                            evaluator_.readings().derive(written, {row.second.key, row.second.span})};
        return row_facts && add(pattern, *row_facts, here);
      });
    const auto* text = value.get<std::string>();
    if (text == nullptr) return refuse(value, "a host pattern, a list or a map of them", place), false;
    const auto names = pattern_names(evaluator_, *text, here, frame_);
    return names && std::all_of(names->begin(), names->end(),
                                [&](const std::string& name) { return add_host(name, facts, here); });
  }
  std::vector<HostId>& hosts() { return hosts_; }

 private:
  void refuse(const Value& value, std::string_view wanted, Span place) {
    Conversion(evaluator_, "hosts", place, frame_).report_wrong_type(value, wanted);
  }

  bool add_host(const std::string& name, const model::Host& facts, Span place) {
    auto& known = evaluator_.hosts();
    if (const auto same = known.find(name)) {
      const auto& first = known[*same];
      const bool other_cluster =
          evaluator_.cluster_around(first.machines) != evaluator_.cluster_around(machines_);
      evaluator_.report(frame_, catalog::duplicate_host, place, name)
          .with_note(first.span, other_cluster ? fmt::format("it is declared here for {}",
                                                             evaluator_.title_of(first.machines))
                                               : "it is declared here first")
          .with_hint(other_cluster ? "machines of all clusters have one set of names: let a param make them "
                                     "differ, as in \"\\(prefix)core[1..3]\""
                                   : "");
      return false;
    }
    if (name == "esac") {  // the tables of run scripts are written as `case`
      evaluator_.report(frame_, catalog::bad_text, place, name, "a host name",
                        "the shell ends a `case` with this word");
      return false;
    }
    if (known.all().size() >= evaluator_.budget().limits().hosts)
      return report_too_many(evaluator_.budget(), place), false;
    auto host = facts;
    host.name = name;
    host.machines = machines_;
    host.span = place;
    hosts_.push_back(known.add(std::move(host)));
    return true;
  }

  /// `{ rack = "a", address = "10.0.0.1", mac = "…" }`
  std::optional<model::Host> facts_of(const Value& value, Span place) {
    const auto* map = value.get<model::Map>();
    if (map == nullptr)
      return refuse(value, "a map with rack, address or mac behind each pattern", place), std::nullopt;
    model::Host facts;
    for (const auto& [key, item] : *map) {
      std::string* target = key == "rack"      ? &facts.rack
                            : key == "address" ? &facts.address
                            : key == "mac"     ? &facts.mac
                                               : nullptr;
      if (target == nullptr) {
        evaluator_.report(frame_, catalog::unknown_field, item.span, "a host", key)
            .with_hint(did_you_mean(key, {"rack", "address", "mac"}));
        return std::nullopt;
      }
      const auto type = key == "address" ? Scalar::address : key == "mac" ? Scalar::mac : Scalar::text;
      const auto text = Conversion(evaluator_, key, item.span, frame_).convert_scalar(item, type);
      if (!text) return std::nullopt;
      *target = *text->get<std::string>();
    }
    return facts;
  }

  Evaluator& evaluator_;
  DeclId machines_;
  const Frame& frame_;
  std::vector<HostId> hosts_;
};

}  // namespace

EvalResult define_hosts(Evaluator& evaluator, DeclId machines, const Value& value, Span place,
                        const Frame& frame) {
  Definition definition(evaluator, machines, frame);
  if (!definition.add(value, {}, place)) return std::nullopt;
  const auto& hosts = evaluator.hosts();
  auto& defined = definition.hosts();
  if (value.get<model::Map>() != nullptr)
    std::sort(defined.begin(), defined.end(),
              [&](HostId a, HostId b) { return natural_less(hosts[a].name, hosts[b].name); });
  model::List list;
  for (const auto host : defined)
    list.push_back(Value{host, evaluator.readings().derive(place, {hosts[host].span})});
  return model::make_shared_value(std::move(list), place);
}

}  // namespace herdc::sema
