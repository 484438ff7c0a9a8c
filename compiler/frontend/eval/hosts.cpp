#include "compiler/frontend/eval/hosts.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "compiler/frontend/eval/access.h"
#include "compiler/frontend/eval/conversion.h"
#include "compiler/frontend/eval/data_values.h"
#include "compiler/frontend/eval/describe.h"
#include "compiler/frontend/eval/fields.h"
#include "compiler/frontend/eval/instantiate.h"
#include "compiler/model/validation/host_pattern.h"
#include "compiler/model/validation/string_types.h"
#include "compiler/model/validation/type_names.h"
#include "compiler/model/view_types.h"
#include "compiler/support/base/decimal.h"
#include "compiler/support/base/numbered_name.h"
#include "compiler/support/base/spelling.h"
#include "compiler/support/diagnostics/replacing.h"

namespace herdc::sema {
namespace {

/// Turns a descending range such as `[5..1]` into `[1..5]`.
diagnostics::Fix reversed_range_fix(std::string_view pattern, Span span) {
  const auto open = pattern.find('['), dots = pattern.find("..", open);
  if (open == std::string_view::npos || dots == std::string_view::npos) return {};
  const auto end = std::min(pattern.find_first_not_of("0123456789", dots + 2), pattern.size());
  const auto first = pattern.substr(open + 1, dots - open - 1),
             last = pattern.substr(dots + 2, end - dots - 2);
  const auto from = parse_integer(first), to = parse_integer(last);
  if (!from || !to || *from <= *to) return {};
  const auto reversed = fmt::format("[{}..{}", last, first);
  return {fmt::format("write `{}`", reversed),
          false,
          {{span, reversed, std::string(pattern.substr(open, end - open))}}};
}

void report_host_limit(Budget& budget, Span span) {
  budget.exceed(span, fmt::format("{} hosts", budget.limits().hosts), "hosts");
}

/// Returns whether the selected environment changes the `hosts` of `group`.
bool has_changed_hosts(Evaluator& ev, DeclId group) {
  const auto sets_hosts = [](const ast::Item& item) {
    const auto* field = std::get_if<ast::Field>(&item.node);
    const auto* name = field == nullptr ? nullptr : std::get_if<ast::Name>(&field->key.value);
    return name != nullptr && name->text == "hosts";
  };
  return std::ranges::any_of(ev.symbols().environment->changes, [&](const BlockDecl* change) {
    return change->target.block_decl == ev.instance(group).decl &&
           std::ranges::any_of(change->body->items, sets_hosts);
  });
}

/// Returns the hint for source that all environments share, if `similar` is a host only in the selected one.
/// Writing that name would break the others. Returns "" in any other case.
std::string environment_hint(Evaluator& ev, const std::string& similar, const Frame& frame, bool in_range) {
  const auto* environment = ev.symbols().environment;
  const auto host = ev.hosts().find(similar);
  if (environment == nullptr || !host || !has_changed_hosts(ev, ev.hosts()[*host].machines)) return "";
  for (const auto* block = frame.decl; block != nullptr; block = block->parent) {
    if (block == environment) return "";
  }
  const auto group = ev.hosts()[*host].machines;
  const auto& path = ev.instance(group).path;
  const auto hosts = hosts_of(ev, group);
  const auto portable =
      in_range ? path : fmt::format("{}.hosts[{}]", path, std::ranges::find(hosts, *host) - hosts.begin());
  auto hint = fmt::format("environment `{}` changes the hosts of `{}`; write `{}`", environment->name.text,
                          path, portable);
  if (frame.instance.valid() && schema::find_field(ev.instance(frame.instance).kind(), "on")) {
    hint += fmt::format(", or add `change {} {{ on = \"{}\" }}` to the environment",
                        ev.instance(frame.instance).path, similar);
  }
  return hint;
}

Suggestion unknown_host_hint(Evaluator& ev, const std::string& name, const Frame& frame, bool in_range) {
  if (ev.instances().visible_member(name, frame) != nullptr) {
    return diagnostics::replacing(fmt::format("`{}` is a declaration; refer to it without quotes", name),
                                  fmt::format("\"{}\"", name), name);
  }
  const auto names = key_list(ev.hosts().by_name());
  for (const auto& known : names) {
    if (known.starts_with(name + ".")) return fmt::format("use the name as it is declared: `{}`", known);
  }
  std::string last;
  for (const auto& known : names) {
    if (in_range && strip_trailing_digits(known) == strip_trailing_digits(name) &&
        (last.empty() || natural_less(last, known))) {
      last = known;
    }
  }
  if (!last.empty()) return fmt::format("the last host with this prefix is `{}`", last);
  const auto similar = did_you_mean(name, names);
  if (auto hint = environment_hint(ev, similar.right, frame, in_range); !hint.empty()) return hint;
  return similar.empty() ? "declare hosts in a `machines` block" : similar;
}

Value with_span(Value value, Span span) {
  value.span = span;
  return value;
}

/// A builder for the hosts of one `machines` or `slaves` block.
class HostDefiner {
 public:
  HostDefiner(Evaluator& ev, DeclId machines, const Frame& frame)
      : ev_(ev), machines_(machines), frame_(frame) {}

  /// Defines the hosts that `value` names, as copies of `attributes`. Returns false after an error.
  bool add(const Value& value, const model::Host& attributes, Span outer) {
    const auto span = value.span.known() ? value.span : outer;
    if (const auto* list = value.get<model::List>()) {
      return std::ranges::all_of(*list,
                                 [&](const Value& item) { return add_element(item, attributes, span); });
    }
    if (const auto* map = value.get<model::Map>()) {
      return std::ranges::all_of(*map, [&](const auto& entry) {
        const auto& [pattern, row] = entry;
        const auto row_attributes = parse_attributes(row, span);
        const auto pattern_span =
            ev_.provenance().derive(row.key.known() ? row.key : span, {row.key, row.span});
        return row_attributes && add(Value{pattern, pattern_span}, *row_attributes, span);
      });
    }
    const auto* pattern = value.get<std::string>();
    if (pattern == nullptr) {
      Conversion(ev_, "hosts", outer, frame_)
          .report_wrong_type(value, "a host pattern, or a list or map of patterns");
      return false;
    }
    const auto names = expand_pattern(ev_, *pattern, span, frame_);
    return names && std::ranges::all_of(
                        *names, [&](const std::string& name) { return add_host(name, attributes, span); });
  }

  /// Reads `retired`, before any host is added. Returns false after an error.
  bool read_retired() {
    const auto patterns =
        evaluate_field(ev_, machines_, *schema::find_field(ev_.instance(machines_).kind(), "retired"));
    if (!patterns) return false;
    for (const auto pattern : model::ListView<model::Typed<std::string>>(*patterns)) {
      const auto names = expand_pattern(ev_, *pattern, pattern.span(), frame_);
      if (!names) return false;
      for (const auto& name : *names) retired_.emplace(name, pattern.span());
    }
    return true;
  }

  /// Returns the hosts that are not retired. Reports a name in `retired` that was not added, unless other
  /// environments share it. `checks::check_retired_hosts` then looks for it in those.
  std::vector<HostId> take_hosts() {
    const auto& symbols = ev_.symbols();
    const bool has_others = symbols.environment != nullptr && symbols.project->environments.size() > 1;
    for (const auto& [name, span] : retired_) {
      if (has_others && !is_inside(span, symbols.environment->body->span)) {
        ev_.features().retired_elsewhere.emplace(name, span);
      } else {
        ev_.report(frame_, catalog::unknown_host, span, name).with_hint(model::unknown_retired_host_hint);
      }
    }
    return std::move(hosts_);
  }

 private:
  static bool is_per_host(const schema::Field& field) {
    return field.is(schema::varies) && field.type.form != schema::Type::Form::map;
  }

  /// Defines the hosts of one element of a list, which may be a row with a `name`.
  bool add_element(Value item, const model::Host& attributes, Span span) {
    if (item.get<model::Map>() == nullptr) return add(item, attributes, span);
    auto matched = match_columns(*item.get<model::Map>(), ev_.files(), [&](const std::string& name) {
      const auto id = schema::find_field(ev_.instance(machines_).kind(), name);
      return name == "name" || name == "rack" || (id && is_per_host(schema::info(*id)));
    });
    if (matched) item = model::make_shared_value(std::move(*matched), item.span);
    const auto& row = *item.get<model::Map>();
    if (!row.contains("name")) return check_columns(row) && add(item, attributes, span);
    const auto& name = row.at("name");
    if (name.is_none() && is_column(name, ev_.files())) {
      ev_.report(frame_, catalog::bad_data_file, name.span, ev_.sources()[name.key.file].path,
                 "a list of hosts", "this row has no `name`")
          .with_hint("name the host, or remove the row if it is a total or a note");
      return false;
    }
    const auto row_attributes = parse_attributes(item, span);
    return row_attributes &&
           add(with_span(name, ev_.provenance().derive(name.span, {item.span})), *row_attributes, span);
  }

  /// Returns false after reporting that `row`, which has no `name`, comes from a CSV file.
  bool check_columns(const model::Map& row) {
    const auto columns = model::in_written_order(row);
    if (columns.empty() || !is_column(columns.front()->second, ev_.files())) return true;
    const auto first = columns.front()->second.key;
    ev_.report(frame_, catalog::bad_data_file, first, ev_.sources()[first.file].path, "a list of hosts",
               "the first line needs one column `name`")
        .with_hint("if this line is a title, remove it")
        .with_hint(
            "otherwise rename a column, or map the rows: `[for row in csv(…): { name = row.hostname }]`");
    return false;
  }

  bool add_host(const std::string& name, model::Host host, Span span) {
    if (const auto existing = ev_.hosts().find(name)) {
      report_duplicate(ev_.hosts()[*existing], span);
      return false;
    }
    if (name == "esac") {  // The generated scripts select hosts with a `case` statement.
      ev_.report(frame_, catalog::bad_text, span, name, "a valid host name", "it is a shell keyword");
      return false;
    }
    if (ev_.hosts().all().size() >= ev_.budget().limits().hosts) {
      report_host_limit(ev_.budget(), span);
      return false;
    }
    host.name = name;
    host.machines = machines_;
    host.span = span;
    host.is_retired = retired_.erase(name) > 0;
    if (const auto id = ev_.hosts().add(std::move(host)); !ev_.hosts()[id].is_retired) hosts_.push_back(id);
    return true;
  }

  void report_duplicate(const model::Host& first, Span span) {
    auto& diagnostic = ev_.report(frame_, catalog::duplicate_host, span, first.name);
    if (ev_.instances().cluster_of(first.machines) == ev_.instances().cluster_of(machines_)) {
      diagnostic.with_note(first.span, "first declared here");
    } else {
      diagnostic
          .with_note(first.span,
                     fmt::format("first declared here, for {}", ev_.instance(first.machines).title()))
          .with_hint(
              "host names must be unique across all clusters; add a prefix from a param, as in "
              "\"\\(prefix)core[1..3]\"");
    }
  }

  /// Parses `{ rack = "a", address = "10.0.0.1", firmware = "uefi", serial = "…" }`.
  std::optional<model::Host> parse_attributes(const Value& value, Span span) {
    const auto* map = value.get<model::Map>();
    if (map == nullptr && !value.is_none()) {
      Conversion(ev_, "hosts", span, frame_)
          .report_wrong_type(value, "a map with `rack`, `address` or `mac` for each pattern");
      return std::nullopt;
    }
    model::Host host;
    if (map == nullptr) return host;
    for (const auto& [key, item] : *map) {
      if (key == "name") continue;
      const auto converted = convert_attribute(key, item);
      if (!converted) return std::nullopt;
      host.fields[key] = *converted;
      if (auto* own = key == "rack"      ? &host.rack
                      : key == "address" ? &host.address
                      : key == "mac"     ? &host.mac
                                         : nullptr) {
        *own = model::AnyView(*converted).text().value_or("");
      }
    }
    return host;
  }

  /// Converts an attribute that overrides a field of the group. Any other attribute is the user's own, unless
  /// its name looks like a misspelling.
  EvalResult convert_attribute(const std::string& key, const Value& item) {
    const auto kind = ev_.instance(machines_).kind();
    Conversion conversion(ev_, key, item.span, frame_);
    if (const auto id = schema::find_field(kind, key)) {
      if (!is_per_host(schema::info(*id))) {
        return report_unknown_attribute(
            key, item, fmt::format("`{}` is the same for all hosts; set it in the block", key));
      }
      return item.is_none() ? item : conversion.convert(item, schema::info(*id).type);
    }
    if (key == "rack") return item.is_none() ? item : conversion.convert_scalar(item, schema::Scalar::scalar);
    if (key == "number" || key == "ordinal") {
      return report_unknown_attribute(key, item,
                                      fmt::format("herdc computes `host.{}`; choose another name", key));
    }
    if (own_attributes_.insert(key).second) {
      std::vector<std::string> known{"rack"};
      for (const auto id : schema::info(kind).fields) {
        if (is_per_host(schema::info(id))) known.emplace_back(schema::info(id).name);
      }
      if (auto similar = did_you_mean(key, known); !similar.empty()) {
        return report_unknown_attribute(key, item, similar);
      }
    }
    return item;
  }

  std::nullopt_t report_unknown_attribute(const std::string& key, const Value& item, const Suggestion& hint) {
    ev_.report(frame_, catalog::unknown_field, item.span, "a host", key).with_hint(hint);
    return std::nullopt;
  }

  std::set<std::string> own_attributes_;
  std::map<std::string, Span> retired_;  ///< the names that have not been added yet
  Evaluator& ev_;
  DeclId machines_;
  const Frame& frame_;
  std::vector<HostId> hosts_;
};

std::vector<HostId> evaluate_host_list(Evaluator& ev, DeclId id, Dependencies& dependencies) {
  const auto field = schema::hosts_field(ev.instance(id).kind());
  if (!field) return {};
  const ScopedContext scope(ev);
  ev.context().dependencies = &dependencies;
  ev.context().host = {};
  const auto value = evaluate_field(ev, id, *field);
  std::vector<HostId> hosts;
  if (const auto* list = value ? value->get<model::List>() : nullptr) {
    for (const auto& item : *list) {
      if (const auto* host = item.get<HostId>()) hosts.push_back(*host);
    }
  }
  return hosts;
}

/// Returns whether `id` is a job whose `on` names a scheduler, which chooses the host of each run.
bool runs_on_scheduler(Evaluator& ev, DeclId id) {
  if (ev.instance(id).kind() != schema::BlockType::job || !hosts_of(ev, id).empty()) return false;
  const auto on = evaluate_field(ev, id, schema::field::job::on);
  return on && on->get<DeclId>() != nullptr;
}

/// Evaluates a field of the block that defines `host`, for that host.
EvalResult machine_field(Evaluator& ev, HostId host, std::string_view name) {
  const auto machines = ev.hosts()[host].machines;
  Dependencies dependencies;
  EvalResult value;
  {
    const ScopedContext scope(ev);
    ev.context().dependencies = &dependencies;
    ev.context().host_domain = machines;
    ev.context().host = host;
    value = evaluate_field(ev, machines, *schema::find_field(ev.instance(machines).kind(), name));
  }
  ev.inherit_start_order(dependencies.reads);
  return value;
}

/// Returns the address that herd.lock records for a DNS name. Reports the first name for which it has none.
EvalResult locked_address(Evaluator& ev, const std::string& name, bool needs_ipv4, Span span) {
  ev.features().dns_names.insert(name);
  const auto found = ev.lock().addresses.find(name);
  const bool is_locked = found != ev.lock().addresses.end();
  if (is_locked && !is_dns_name(found->second) &&
      validate_string_type(needs_ipv4 ? schema::Scalar::address : schema::Scalar::public_address,
                           found->second)
          .empty()) {
    return Value{found->second, span};
  }
  if (ev.lock().usable && ev.sink().find(catalog::unresolved_host.code) == nullptr) {
    ev.sink()
        .report(catalog::unresolved_host, span, needs_ipv4 ? "IPv4" : "IP", name)
        .with_hint(fmt::format("run `herdc lock{}`, which resolves the name",
                               is_locked ? " --refresh " + name : ""));
  }
  return std::nullopt;
}

/// Returns the number that the first label of `name` ends with, if any.
std::optional<std::int64_t> trailing_number(std::string_view name) {
  name = name.substr(0, name.find('.'));
  const auto digits = name.substr(name.find_last_not_of("0123456789") + 1);
  if (digits.empty()) return std::nullopt;
  return parse_integer(digits.substr(std::min(digits.find_first_not_of('0'), digits.size() - 1)));
}

/// Returns the ordinals that herd.lock records for `service`, also if it or its cluster has been renamed.
model::Ordinals locked_ordinals(Evaluator& ev, DeclId service) {
  const auto cluster = ev.instances().cluster_of(service);
  if (!cluster.valid()) return {};
  const auto tree = tree_name(emitted_name(ev, cluster), ev.symbols().environment_name());
  const auto name = emitted_name(ev, service);
  if (const auto* ordinals = ev.lock().find(tree, name)) return *ordinals;
  if (ev.lock().ordinals.empty()) return {};
  std::set<std::string> hosts;
  for (const auto host : hosts_of(ev, service)) hosts.insert(ev.hosts()[host].name);
  CurrentNames present{tree_names(ev), {}};
  for (DeclId id{0}; id.index < ev.instances().declared_count(); ++id.index) {
    if (ev.instance(id).kind() == schema::BlockType::service) present.services.insert(emitted_name(ev, id));
  }
  return earlier_ordinals(ev.lock(), tree, name, hosts, present);
}

/// Records the other hosts and the entries in herd.lock as inputs, because they decide which number is free.
void record_ordinal_inputs(Evaluator& ev, DeclId service) {
  hosts_of(ev, service);
  const auto lock = ev.sources().find("herd.lock");
  const auto cluster = ev.instances().cluster_of(service);
  if (!lock || !cluster.valid()) return;
  auto& spans = ev.features().ordinal_spans;
  if (!spans) spans = ordinal_spans(ev.sources()[*lock].text, *lock);
  const auto cluster_name = emitted_name(ev, cluster), name = emitted_name(ev, service);
  const auto tree = tree_name(cluster_name, ev.symbols().environment_name());
  for (const auto& [row, span] : *spans) {
    if (row[1] == name && (row[0] == tree || row[0] == cluster_name)) ev.provenance().read(span);
  }
}

}  // namespace

EvalResult define_hosts(Evaluator& ev, DeclId machines, const Value& value, Span span, const Frame& frame) {
  HostDefiner definer(ev, machines, frame);
  if (!definer.read_retired() || !definer.add(value, {}, span)) return std::nullopt;
  auto hosts = definer.take_hosts();
  if (value.get<model::Map>() != nullptr) {
    std::ranges::sort(
        hosts, [&](HostId a, HostId b) { return natural_less(ev.hosts()[a].name, ev.hosts()[b].name); });
  }
  model::List list;
  for (const auto host : hosts) {
    list.push_back(Value{host, ev.provenance().derive(span, {ev.hosts()[host].span})});
  }
  return model::make_shared_value(std::move(list), span);
}

std::optional<std::vector<std::string>> expand_pattern(Evaluator& ev, const std::string& pattern, Span span,
                                                       const Frame& frame) {
  const auto limit = ev.budget().limits().hosts;
  auto names = expand_hosts(pattern, limit);
  if (names && names->size() <= limit) return std::move(*names);
  if (names) {
    report_host_limit(ev.budget(), span);
  } else {
    ev.report(frame, catalog::bad_text, span, pattern, "a host pattern", names.failure().message)
        .with_hint(pattern.find("${") != std::string::npos ? foreign_interpolation(pattern) : "")
        .with_fix(reversed_range_fix(pattern, span));
  }
  return std::nullopt;
}

std::optional<HostId> find_host(Evaluator& ev, const std::string& name, Span span, const Frame& frame,
                                bool in_range) {
  if (const auto found = ev.hosts().find(name)) return found;
  for (DeclId id{0}; id.index < ev.instances().declared_count(); ++id.index) {
    if (schema::defines_hosts(ev.instance(id).kind()) && hosts_of(ev, id).empty() &&
        !is_retired_group(ev, id)) {
      return std::nullopt;  // reported
    }
  }
  if (const auto found = ev.hosts().find(name)) return found;
  // After a syntax error, the host may be in a block that was dropped.
  if (!ev.symbols().program->broken && !ev.symbols().project->lacks_hosts) {
    ev.report(frame, catalog::unknown_host, span, name)
        .with_hint(unknown_host_hint(ev, name, frame, in_range));
  }
  return std::nullopt;
}

std::vector<HostId> hosts_of(Evaluator& ev, DeclId id) {
  Dependencies ignored;
  return evaluate_host_list(ev, id, ignored);
}

bool is_retired_group(Evaluator& ev, DeclId id) {
  return schema::defines_hosts(ev.instance(id).kind()) && hosts_of(ev, id).empty() &&
         std::ranges::any_of(ev.hosts().all(),
                             [&](const auto& host) { return host.machines == id && host.is_retired; });
}

std::vector<HostId> read_hosts(Evaluator& ev, DeclId id) {
  Dependencies dependencies;
  auto hosts = evaluate_host_list(ev, id, dependencies);
  // A service that only runs on the hosts of another one does not lead its clients to that one.
  std::erase_if(dependencies.reads, [](const Read& read) { return read.port.has_value(); });
  ev.inherit_start_order(dependencies.reads);
  return hosts;
}

EvalResult cluster_hosts(Evaluator& ev, DeclId cluster, Span span) {
  std::map<std::string, HostId, NaturalLess> by_name;
  for (DeclId id{0}; id.index < ev.instances().declared_count(); ++id.index) {
    if (schema::defines_hosts(ev.instance(id).kind()) && ev.instances().cluster_of(id) == cluster) {
      for (const auto host : read_hosts(ev, id)) by_name.emplace(ev.hosts()[host].name, host);
    }
  }
  model::List list;
  for (const auto& [name, host] : by_name) {
    list.push_back(Value{host, ev.provenance().derive(span, {ev.hosts()[host].span})});
  }
  return model::make_shared_value(std::move(list), span);
}

EvalResult current_host(Evaluator& ev, Span span, const Frame& frame) {
  if (const auto domain = ev.context().host_domain;
      !domain.valid() || (!ev.context().host.valid() && runs_on_scheduler(ev, domain))) {
    ev.report(frame, catalog::host_unavailable, span)
        .with_hint(
            "`host` is the current machine in the fields of `service`, `machines` and `slaves`; a task of an "
            "app can read the environment variables HOST and PORT0 instead");
    return std::nullopt;
  }
  if (const auto host = ev.context().host; host.valid()) {
    return Value{host, ev.provenance().derive(span, {ev.hosts()[host].span})};
  }
  ev.record_varying();
  return std::nullopt;
}

std::vector<std::string> host_attributes() {
  return {"name", "address", "public_address", "rack", "number", "mac", "ordinal"};
}

EvalResult host_attribute(Evaluator& ev, HostId id, const std::string& name, Span span, const Frame& frame) {
  const auto& host = ev.hosts()[id];
  ev.provenance().read(host.span);
  if (name == "name") return Value{host.name, span};
  if (name == "rack") return Value{host.rack, span};
  if (name == "address") return host_address(ev, id);
  if (name == "public_address") {
    const auto address = host_address(ev, id, name);
    return address && address->is_none() ? host_address(ev, id) : address;
  }
  if (name == "mac") return host.mac.empty() ? machine_field(ev, id, "mac") : Value{host.mac, span};
  if (name == "number") {
    ev.record_read({}, span);
    if (const auto number = trailing_number(host.name)) return Value{*number, span};
  }
  if (const auto own = host.fields.find(name); own != host.fields.end()) {
    ev.provenance().read(own->second.span);
    return own->second;
  }
  const auto object = describe(ev, Value{id, span});
  if (name != "ordinal") return report_unknown_member(ev, object, name, host_attributes(), span, frame);
  ev.report(frame, catalog::unknown_member, span, object, name)
      .with_hint("only the current host of a service has an ordinal: write `host.ordinal`");
  return std::nullopt;
}

EvalResult host_field(Evaluator& ev, HostId id, const std::string& name) {
  const auto& host = ev.hosts()[id];
  if (const auto own = host.fields.find(name); own != host.fields.end() && !own->second.is_none()) {
    return with_span(own->second, host.span);
  }
  return machine_field(ev, id, name);
}

EvalResult host_address(Evaluator& ev, HostId id, const std::string& field) {
  const bool is_private = field == "address";
  const auto address = host_field(ev, id, field);
  if (!address) return address;
  if (const auto* text = address->get<std::string>()) {
    return is_dns_name(*text) ? locked_address(ev, *text, is_private, address->span) : address;
  }
  const bool required =
      is_private && ev.instance(ev.hosts()[id].machines).kind() == schema::BlockType::machines;
  return required ? EvalResult{} : address;  // Lowering reports the missing field.
}

EvalResult host_ordinal(Evaluator& ev, Span span, const Frame& frame) {
  const DeclId service = ev.context().host_domain;
  if (!service.valid() || ev.instance(service).kind() != schema::BlockType::service) {
    ev.report(frame, catalog::host_unavailable, span)
        .with_hint("`host.ordinal` is available only in the fields of a `service`");
    return std::nullopt;
  }
  const auto host = current_host(ev, span, frame);
  if (!host) return std::nullopt;
  auto& assigned = ev.features().ordinals;
  if (!assigned.contains(service)) {
    std::vector<std::string> names;
    for (const auto id : hosts_of(ev, service)) names.push_back(ev.hosts()[id].name);
    assigned.emplace(service, assign_ordinals(locked_ordinals(ev, service), names));
  }
  if (ev.provenance().enabled()) record_ordinal_inputs(ev, service);
  const auto& ordinals = assigned.at(service);
  const auto found = ordinals.find(ev.hosts()[*host->get<HostId>()].name);
  return found == ordinals.end() ? std::nullopt : EvalResult(Value{found->second, span});
}

}  // namespace herdc::sema
