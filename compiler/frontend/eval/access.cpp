#include "compiler/frontend/eval/access.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <ranges>

#include "compiler/frontend/eval/assignments.h"
#include "compiler/frontend/eval/describe.h"
#include "compiler/frontend/eval/expressions.h"
#include "compiler/frontend/eval/fields.h"
#include "compiler/frontend/eval/hosts.h"
#include "compiler/frontend/eval/names.h"
#include "compiler/frontend/eval/per_host.h"
#include "compiler/frontend/resolve/unknown_fields.h"
#include "compiler/model/validation/declared_names.h"
#include "compiler/model/validation/string_types.h"
#include "compiler/model/views.h"
#include "compiler/support/base/spelling.h"
#include "compiler/support/base/text.h"

namespace herdc::sema {
namespace {

/// Returns whether a user who reads the unknown member `name` probably wants a network address.
bool asks_for_address(std::string_view name) {
  constexpr std::array<std::string_view, 14> words = {
      "addr", "address",  "addresses", "dns_name", "endpoint", "endpoints", "fqdn",
      "host", "hostname", "hosts",     "ip",       "port",     "uri",       "url"};
  return std::ranges::count(words, name) > 0;
}

/// The members of a declaration or a record.
struct MemberNames {
  schema::BlockType type;
  std::vector<std::string> own;  ///< those that are not fields: outputs, params and computed ones
  std::string component = {};    ///< see `FieldOwner`
};

/// Reports that `value`, which `object` describes, has no member `name`.
EvalResult report_unknown_member_of(Evaluator& ev, const Value& value, std::string_view object,
                                    const MemberNames& members, const std::string& name, Span span,
                                    const Frame& frame) {
  auto& diagnostic = ev.report(frame, catalog::unknown_member, span, object, name);
  if (asks_for_address(name) && explain_address(ev, value, frame, diagnostic)) return std::nullopt;
  const auto fields = schema::field_names(members.type);
  auto names = members.own;
  names.insert(names.end(), fields.begin(), fields.end());
  if (const auto similar = did_you_mean(name, names); !similar.empty()) {
    diagnostic.with_hint(similar);
  } else {
    diagnostic.with_hint("its members include " + enumerate(likely_names(name, members.own, fields)))
        .with_hint(reference_pointer(members.type, members.component));
  }
  return std::nullopt;
}

/// Returns the value of a field, and marks it if it is `none`; see `check_field_is_set`.
EvalResult as_field(EvalResult value, Span read) {
  if (value && value->is_none()) {
    value->is_unset_field = true;
    value->span = read;
  }
  return value;
}

// Maps, lists and records

EvalResult map_element(Evaluator& ev, const model::Map& map, const std::string& key, Span span,
                       const Frame& frame) {
  if (const auto found = map.find(key); found != map.end()) return found->second;
  if (const auto* collection = ev.instances().find_collection_without(map, key)) {
    ev.report(frame, catalog::removed_block, span,
              fmt::format("{}[\"{}\"]", collection->decl->name.text, key))
        .with_note(collection->removed_elements.at(key), "removed here");
    return std::nullopt;
  }
  const auto suggestion = did_you_mean(key, key_list(map));
  const auto similar_key = suggestion.right.empty() ? Span{} : map.at(suggestion.right).key;
  const bool in_data = ev.files().is_data(similar_key);  // The typo may be in the data file, so offer no fix.
  auto& diagnostic = ev.report(frame, catalog::no_such_element, span, "this map", fmt::format("`{}`", key));
  if (in_data) diagnostic.with_note(similar_key, "a similar key is defined here");
  diagnostic.with_hint(in_data ? Suggestion(suggestion.text) : suggestion)
      .with_hint("use `get(map, key, default)` if the key is optional");
  return std::nullopt;
}

EvalResult subscript(Evaluator& ev, const Value& value, const Value& key, Span span, const Frame& frame) {
  if (const auto* map = value.get<model::Map>()) {
    if (const auto string = string_form(ev, key)) return map_element(ev, *map, *string, span, frame);
  }
  const auto* list = value.get<model::List>();
  const auto* index = list == nullptr ? nullptr : key.get<std::int64_t>();
  if (index != nullptr && *index >= 0 && *index < std::ssize(*list)) {
    return (*list)[static_cast<std::size_t>(*index)];
  }
  const auto element = index != nullptr ? fmt::format("[{}]", *index) : describe(ev, key);
  auto& diagnostic = ev.report(frame, catalog::no_such_element, span, describe(ev, value), element);
  if (list != nullptr) diagnostic.with_hint("list indexes start at 0");
  if (value.get<DeclId>() != nullptr && key.get<model::List>() != nullptr) {
    diagnostic.with_hint("a host pattern is a string: \"ops[1..3]\"");
  }
  if (index != nullptr && !list->empty()) {
    diagnostic.with_fix(
        {"use the last element", false, {{span, fmt::format("[{}]", list->size() - 1), element}}});
  }
  return std::nullopt;
}

/// Returns "host:port" for each host of the service that owns `port`.
EvalResult port_endpoints(Evaluator& ev, const model::Record& port, Span span) {
  const auto* number = port.find(schema::field::port::host_port);
  if (number == nullptr || !port.owner.valid()) return std::nullopt;
  model::List list;
  for (const auto id : read_hosts(ev, port.owner)) {
    const auto& host = ev.hosts()[id];
    list.push_back(Value{fmt::format("{}:{}", host.name, *number->get<std::int64_t>()),
                         ev.provenance().derive(number->span, {host.span})});
  }
  if (list.empty()) return std::nullopt;  // A service without hosts is reported at its `on` field.
  return model::make_shared_value(std::move(list), span);
}

/// Records the read of a private port's number as a use of its service's name, the only way to reach it.
/// Returns false after reporting a member `name` that needs a port on the host.
bool check_private_port(Evaluator& ev, model::PortView port, const std::string& name, Span span,
                        const Frame& frame) {
  if (port.publish() != false) return true;
  if (name == "listen") ev.record_read(port->owner, span, true);
  if (name != "endpoints" && name != "host_port") return true;
  const auto& path = ev.instance(port->owner).path;
  ev.report(frame, catalog::private_port, span, port->key, path, fmt::format("it has no `{}`", name))
      .with_note(port.publish().span(), "the port is not published on the host")
      .with_hint(fmt::format("on the same host, use `{}.ports.{}.{}`", path, port->key,
                             name == "endpoints" ? "endpoint" : "listen"))
      .with_hint("for clients on other hosts, replace `publish = false` with `allow_from = \"cluster\"`");
  return false;
}

/// Returns "name:port" for a port of a service.
EvalResult named_endpoint(Evaluator& ev, model::PortView port, Span span) {
  if (!port.listen()) return std::nullopt;  // reported by the Docker backend
  ev.record_read(port->owner, span, true);
  return Value{fmt::format("{}:{}", emitted_name(ev, port->owner), *port.listen()),
               ev.provenance().derive(span, {port.listen().span(), declaration_span(ev, port->owner)})};
}

/// Returns whether `frame` belongs to a service, an app or a job other than `id`.
bool is_other_container(Evaluator& ev, DeclId id, const Frame& frame) {
  return frame.instance.valid() && frame.instance != id &&
         schema::find_field(ev.instance(frame.instance).kind(), "mounts");
}

EvalResult record_attribute(Evaluator& ev, const Value& whole, const std::string& name, Span span,
                            const Frame& frame) {
  const auto& record = *whole.get<model::Record>();
  const bool is_port = record.shape == schema::BlockType::port;
  const bool has_name =
      is_port && record.owner.valid() && ev.instance(record.owner).kind() == schema::BlockType::service;
  const bool is_of_app =
      is_port && record.owner.valid() && ev.instance(record.owner).kind() == schema::BlockType::app;
  if (is_of_app && (name == "endpoint" || name == "endpoints")) {
    return app_endpoint(ev, model::PortView(whole), name == "endpoints", span, frame);
  }
  if (has_name && !check_private_port(ev, model::PortView(whole), name, span, frame)) return std::nullopt;
  // For other readers, the Docker backend reports this; it skips a service that has a missing value.
  if (has_name && name.starts_with("endpoint") && frame.instance == record.owner &&
      !model::PortView(whole).listen()) {
    ev.sink()
        .report(catalog::missing_field, whole.span, fmt::format("port `{}`", record.key), "`listen`")
        .with_hint(
            fmt::format("to change one field of an inherited port, omit the `=`: `{} {{ … }}`", record.key));
    return std::nullopt;
  }
  if (has_name && name == "endpoint") return named_endpoint(ev, model::PortView(whole), span);
  if (is_port && name == "endpoints") return port_endpoints(ev, record, span);
  if (const auto field = schema::find_field(record.shape, name)) {
    const auto* value = record.find(*field);
    if (value == nullptr && is_of_app && name == "address" && is_other_container(ev, record.owner, frame)) {
      // `none` would silently drop the variable that was meant to hold the address.
      explain_address(ev, whole, frame,
                      ev.report(frame, catalog::no_app_address, span, record.key,
                                ev.instance(record.owner).path, "the scheduler chooses its hosts"));
      return std::nullopt;
    }
    if (value == nullptr) return as_field(Value{}, span);
    if (value->get<model::PerHost>() == nullptr) return *value;
    ev.report(frame, catalog::varying_read, span, name, "another declaration");
    return std::nullopt;
  }
  MemberNames members{record.shape, {}};
  if (has_name || is_of_app) members.own.emplace_back("endpoint");
  if (is_port) members.own.emplace_back("endpoints");
  return report_unknown_member_of(ev, whole, describe(ev, whole), members, name, span, frame);
}

// Instances

/// Returns whether the current context may read `name` of `id`, and reports an error otherwise. A header
/// decides which instances exist, so it must not depend on their fields.
bool check_header_read(Evaluator& ev, DeclId id, std::string_view name, Span span, const Frame& frame) {
  if (!ev.context().in_header) return true;
  const auto& instance = ev.instance(id);
  if (name == "hosts" && schema::defines_hosts(instance.kind())) return true;
  const bool is_field = name == "name" || name == "hosts" || schema::find_field(instance.kind(), name);
  if (!is_field && (instance.members.contains(name) || id == frame.instance)) return true;
  ev.report(frame, catalog::header_reads, span, fmt::format("`{}.{}`", instance.path, name))
      .with_hint(
          "a header decides which declarations exist, so it can use only params, lets, loop variables, the "
          "hosts of machines and the existence of declarations");
  return false;
}

/// Wraps the path that ends at `span` in `at(…, "host")`.
diagnostics::Fix at_host_fix(const SourceMap& sources, Span span, const std::string& host) {
  const auto before = std::string_view(sources[span.file].text).substr(0, span.begin);
  const Span path{span.file, static_cast<std::uint32_t>(before.find_last_of(" \t\n([{,") + 1), span.end};
  return diagnostics::replacement_fix(path, fmt::format("at({}, \"{}\")", sources.text(path), host));
}

/// Reads a port on each host of the current host domain. A port whose address varies is still one port, which
/// a route can refer to. Returns an empty result for any other value.
EvalResult read_varying_port(Evaluator& ev, const Evaluator::Compute& read) {
  return on_each_host(ev, hosts_of(ev, ev.context().host_domain), [&]() -> EvalResult {
    auto value = read();
    const auto* record = value ? value->get<model::Record>() : nullptr;
    return record != nullptr && record->shape == schema::BlockType::port ? value : std::nullopt;
  });
}

/// Calls `read` to get the member `name` of another instance, in the host domain of that instance.
EvalResult read_other_instance(Evaluator& ev, DeclId id, const std::string& name, Span span,
                               const Frame& frame, const Evaluator::Compute& read) {
  if (name.starts_with('_')) {
    ev.report(frame, catalog::private_name, span, name, ev.instance(id).title());
    return std::nullopt;
  }
  ev.record_read(id, span, name == "name");
  const DeclId domain = ev.instances().host_domain_of(id);
  const bool same_hosts = domain == ev.context().host_domain;
  Dependencies dependencies;
  EvalResult value;
  {
    const ScopedContext scope(ev);
    auto& context = ev.context();
    context.dependencies = &dependencies;
    context.unordered = false;
    if (!same_hosts) {
      context.host_domain = domain;
      context.host = std::exchange(context.at_host, {});
    }
    value = read();
    if (dependencies.varies && !same_hosts) value = read_varying_port(ev, read);
  }
  ev.inherit_start_order(dependencies.reads);
  if (dependencies.varies && same_hosts) ev.record_varying();
  if (!dependencies.varies || same_hosts || value) return value;
  const auto hosts = hosts_of(ev, domain);
  if (hosts.empty()) return std::nullopt;  // reported at its `on` field
  const auto path = fmt::format("{}.{}", ev.instance(id).path, name);
  ev.report(frame, catalog::varying_read, span, path, "another declaration")
      .with_hint(fmt::format("use `at({}, \"HOST\")` to read the value on one host", path))
      .with_fix(at_host_fix(ev.sources(), span, ev.hosts()[hosts.front()].name));
  return std::nullopt;
}

/// Returns the output of `decl` that is called `name`, or null. With `include_lets` it also finds a `let`.
const ast::Binding* find_binding(const BlockDecl& decl, const std::string& name, bool include_lets) {
  for (const auto& item : decl.body->items) {
    if (const auto* binding = std::get_if<ast::Binding>(&item.node);
        binding != nullptr && binding->name.text == name && (binding->output || include_lets)) {
      return binding;
    }
  }
  return nullptr;
}

EvalResult report_unknown_attribute(Evaluator& ev, DeclId id, const std::string& name, Span span,
                                    const Frame& frame) {
  const auto& instance = ev.instance(id);
  if (instance.is_broken() || ev.symbols().program->broken) return std::nullopt;  // It may have been dropped.
  const auto object = fmt::format("the {}", instance.title());
  std::vector<std::string> candidates;
  for (const auto& layer : instance.layers) {
    if (const auto entry = layer.decl->names.find(name);
        entry != layer.decl->names.end() && entry->second.let != nullptr) {
      ev.report(frame, catalog::unknown_member, span, object, name)
          .with_hint(
              fmt::format("a `let` is private to its block; use `output {} = …` to export the value", name));
      return std::nullopt;
    }
    for (const auto& item : layer.decl->body->items) {
      if (const auto* binding = std::get_if<ast::Binding>(&item.node);
          binding != nullptr && binding->output) {
        candidates.push_back(binding->name.text);
      }
    }
    for (const auto& [param, entry] : layer.decl->names) {
      if (entry.kind == NameEntry::Kind::param) candidates.push_back(param);
    }
  }
  for (const auto& [owned, member] : instance.members) candidates.push_back(owned);
  for (auto& computed : computed_attributes(instance.kind())) candidates.push_back(std::move(computed));
  const MemberNames members{instance.kind(), candidates, standard_component_of(*instance.decl)};
  return report_unknown_member_of(ev, Value{id, span}, object, members, name, span, frame);
}

/// Reads a field, output, param or owned declaration of `id`. From inside the instance, lets are visible too.
EvalResult read_attribute(Evaluator& ev, DeclId id, const std::string& name, Span span, const Frame& frame) {
  const auto& instance = ev.instance(id);
  const bool inside = id == frame.instance;
  if (name == "name") {
    return Value{emitted_name(ev, id), ev.provenance().derive(span, {declaration_span(ev, id)})};
  }
  if (const auto field = schema::find_field(instance.kind(), name)) {
    auto value = evaluate_field(ev, id, *field, span);
    const bool missing =
        value && value->is_none() && (schema::info(*field).is(schema::required) || instance.is_broken());
    return missing ? std::nullopt
                   : as_field(std::move(value), span);  // reported by lowering or by the parser
  }
  if (name == "hosts" && schema::hosts_field(instance.kind())) {
    model::List list;
    for (const auto host : read_hosts(ev, id)) list.push_back(Value{host, span});
    if (list.empty() && !evaluate_field(ev, id, *schema::hosts_field(instance.kind()), span)) {
      return std::nullopt;  // reported at that field
    }
    return model::make_shared_value(std::move(list), span);
  }
  for (const auto& layer : instance.layers | std::views::reverse) {
    const auto scope = body_frame(*layer.decl, id);
    if (const auto* binding = find_binding(*layer.decl, name, inside)) {
      auto value = evaluate_binding(ev, *binding, scope, span);
      // An output that varies is reported at its definition, not at each reader.
      if (!inside && ev.context().dependencies != nullptr) ev.context().dependencies->varies = false;
      return value;
    }
    const auto entry = layer.decl->names.find(name);
    if (entry != layer.decl->names.end() && entry->second.kind == NameEntry::Kind::param) {
      return evaluate_param(ev, *entry->second.param, scope, span);
    }
  }
  if (auto* member = ev.instances().find_member(id, *instance.decl->module, name)) {
    return evaluate_member(ev, *member, span, frame);
  }
  if (name == "hosts" && instance.kind() == schema::BlockType::cluster) return cluster_hosts(ev, id, span);
  return report_unknown_attribute(ev, id, name, span, frame);
}

/// Records the read of the member `name`, or of its entry `key`, if that tells where `id` listens.
void record_address_use(Evaluator& ev, DeclId id, std::string_view name, const std::string& key, Span span) {
  constexpr std::array<std::string_view, 7> members = {"name",  "aliases", "hosts", "on",
                                                       "ports", "port",    "vip"};
  const auto kind = ev.instance(id).kind();
  if ((kind == schema::BlockType::service || kind == schema::BlockType::proxy) &&
      std::ranges::count(members, name) > 0) {
    ev.record_address_use(id, span, key);
  }
}

EvalResult instance_attribute(Evaluator& ev, DeclId id, const std::string& name, Span span,
                              const Frame& frame) {
  if (!check_header_read(ev, id, name, span, frame)) return std::nullopt;
  record_address_use(ev, id, name, "", span);
  const auto read = [&] { return read_attribute(ev, id, name, span, frame); };
  return id == frame.instance ? read() : read_other_instance(ev, id, name, span, frame, read);
}

void report_missing_entry(Evaluator& ev, DeclId id, const schema::Field& field, const model::Map& keys,
                          const std::string& key, Span span, const Frame& frame) {
  const auto& instance = ev.instance(id);
  const auto is_invalid = [&](const auto& entry) {
    return !validate_string_type(field.type.key, entry.first).empty();
  };
  // An invalid key, such as the port name `HTTP`, has been reported and may be the intended one.
  if (instance.is_broken() || (is_string_type(field.type.key) && std::ranges::any_of(keys, is_invalid))) {
    return;
  }
  for (const auto& assignment : assignments_to(ev, id, field.name)) {
    if (assignment.removes(key)) {
      ev.report(frame, catalog::removed_block, span,
                fmt::format("{}.{}[\"{}\"]", instance.path, field.name, key))
          .with_note(assignment.span(), "removed here");
      return;
    }
  }
  ev.report(frame, catalog::no_such_element, span,
            fmt::format("`{}` of the {}", field.name, instance.title()), fmt::format("`{}`", key))
      .with_hint(keys.empty() ? "" : suggest(key, key_list(keys), "the keys are"));
}

/// Reads one entry of a map field without evaluating the others, so that entries can refer to each other.
EvalResult read_entry(Evaluator& ev, DeclId id, const schema::Field& field, const std::string& key, Span span,
                      const Frame& frame) {
  const auto assignments = assignments_to(ev, id, field.name);
  const auto listed = evaluate_entry_keys(ev, id, field, assignments, span);
  if (!listed) return std::nullopt;
  const auto* keys = listed->get<model::Map>();
  if (keys == nullptr) {
    const auto whole = evaluate_field(ev, id, field.id);
    const auto* map = whole ? whole->get<model::Map>() : nullptr;
    return map != nullptr ? map_element(ev, *map, key, span, frame) : std::nullopt;
  }
  if (keys->contains(key)) return evaluate_entry(ev, id, field, assignments, key, span);
  report_missing_entry(ev, id, field, *keys, key, span, frame);
  return std::nullopt;
}

EvalResult instance_entry(Evaluator& ev, DeclId id, const schema::Field& field, const std::string& key,
                          Span span, const Frame& frame) {
  if (!check_header_read(ev, id, field.name, span, frame)) return std::nullopt;
  record_address_use(ev, id, field.name, key, span);
  const auto read = [&] { return read_entry(ev, id, field, key, span, frame); };
  if (id == frame.instance) return read();
  return read_other_instance(ev, id, fmt::format("{}[\"{}\"]", field.name, key), span, frame, read);
}

/// Moves the unknown-member errors since `mark` from library code to `argument`, the instance that the user
/// passed to the library.
void move_errors_to_argument(Evaluator& ev, const Value& argument, std::size_t mark) {
  for (auto& diagnostic : ev.sink().take_since(mark)) {
    if (diagnostic.code.number == catalog::unknown_member.code.number && argument.span.known() &&
        argument.span.file != diagnostic.span.file) {
      diagnostic.notes = {{diagnostic.span, "the library reads it here"}};
      diagnostic.span = argument.span;
      diagnostic.hints.clear();
    }
    ev.sink().add(std::move(diagnostic));
  }
}

// Libraries

std::vector<std::string> public_names(const Module& library) {
  std::vector<std::string> names;
  for (const auto& [name, entry] : library.names) {
    if (!name.starts_with('_') && entry.package == nullptr) names.push_back(name);
  }
  return names;
}

EvalResult library_member(Evaluator& ev, const Module& library, const std::string& title,
                          const ast::Name& name, const Frame& frame) {
  const auto entry = library.names.find(name.text);
  if (entry == library.names.end() || name.text.starts_with('_') || entry->second.package != nullptr) {
    return report_unknown_member(ev, title, name.text, public_names(library), name.span, frame);
  }
  return evaluate_symbol(ev, entry->second, name.text, {&library}, name.span, frame);
}

const ast::Name* step_name(const ast::Selector& step) {
  return std::get_if<ast::Name>(&step.value);
}

/// Evaluates `std.MODULE.NAME`.
EvalResult standard_library_member(Evaluator& ev, const ast::Access& access, const Frame& frame) {
  const auto* module_name = step_name(access.steps.front());
  if (module_name == nullptr) {
    return report_unknown_member(ev, "the standard library", "[…]", {}, access.steps.front().span, frame);
  }
  const auto& modules = ev.symbols().standard;
  const auto library = modules.find(module_name->text);
  if (library == modules.end()) {
    return report_unknown_member(ev, "the standard library", module_name->text,
                                 key_list(all_standard_modules(ev.symbols())), module_name->span, frame);
  }
  const auto title = fmt::format("`std.{}`", module_name->text);
  if (const auto* name = access.steps.size() > 1 ? step_name(access.steps[1]) : nullptr) {
    return library_member(ev, *library->second, title, *name, frame);
  }
  ev.report(frame, catalog::not_a_value, module_name->span, fmt::format("{} by itself", title))
      .with_hint(fmt::format("its members are {}", enumerate(public_names(*library->second))));
  return std::nullopt;
}

/// Returns the package that `name` is an alias of, or null.
const Module* aliased_package(const std::string& name, const Frame& frame) {
  if (frame.module == nullptr) return nullptr;
  const auto found = frame.module->names.find(name);
  return found == frame.module->names.end() ? nullptr : found->second.package;
}

// Access chains

/// Evaluates the start of `access`. `std`, `environment`, packages and `host.ordinal` are not ordinary
/// values, so their first steps are consumed here, and `next` is set to the first remaining step.
EvalResult access_root(Evaluator& ev, const ast::Access& access, std::size_t& next, const Frame& frame) {
  const auto* root = std::get_if<ast::NameRef>(&access.object->node);
  if (root == nullptr) return evaluate(ev, *access.object, frame);
  const auto* first = step_name(access.steps.front());
  if (root->name == "std") {
    next = std::min<std::size_t>(2, access.steps.size());
    return standard_library_member(ev, access, frame);
  }
  if (const auto* package = aliased_package(root->name, frame)) {
    next = 1;
    const auto title = fmt::format("the package `{}`", root->name);
    if (first != nullptr) return library_member(ev, *package, title, *first, frame);
    return report_unknown_member(ev, title, "[…]", {}, access.steps.front().span, frame);
  }
  if (first != nullptr && root->name == "host" && first->text == "ordinal") {
    next = 1;
    return host_ordinal(ev, access.steps.front().span, frame);
  }
  if (first != nullptr && root->name == "environment") {
    next = 1;
    if (first->text != "name") {
      return report_unknown_member(ev, "`environment`", first->text, {"name"}, first->span, frame);
    }
    return Value{ev.symbols().environment_name(),
                 ev.provenance().derive(first->span, {ev.symbols().environment_span()})};
  }
  return evaluate(ev, *access.object, frame);
}

/// Returns whether `value` is a string that one of the enclosing loop variables holds.
bool is_loop_key(const Value& value, const Frame& frame) {
  const auto* string = value.get<std::string>();
  for (const auto* local = frame.locals; local != nullptr && string != nullptr; local = local->outer) {
    if (const auto* other = local->value->get<std::string>(); other != nullptr && *other == *string) {
      return true;
    }
  }
  return false;
}

EvalResult value_attribute(Evaluator& ev, const Value& value, const std::string& name, Span span,
                           const Frame& frame) {
  if (const auto* id = value.get<DeclId>()) {
    const auto mark = ev.sink().mark();
    auto result = instance_attribute(ev, *id, name, span, frame);
    if (!result && frame.module != nullptr && frame.module->is_library()) {
      move_errors_to_argument(ev, value, mark);
    }
    return result;
  }
  if (const auto* host = value.get<HostId>()) {
    auto attribute = host_attribute(ev, *host, name, span, frame);
    // An empty cell of an inventory is a `none` that its author wrote.
    return ev.hosts()[*host].fields.contains(name) ? attribute : as_field(std::move(attribute), span);
  }
  if (const auto* map = value.get<model::Map>()) return map_element(ev, *map, name, span, frame);
  if (value.get<model::Record>() != nullptr) return record_attribute(ev, value, name, span, frame);
  auto& diagnostic = ev.report(frame, catalog::unknown_member, span, describe(ev, value), name);
  if (name == "length" || name == "size" || name == "count") {
    diagnostic.with_hint("use `count(x)` to get the length");
  } else if (is_loop_key(value, frame)) {
    diagnostic.with_hint(
        "a loop over a map yields its keys; use `for key, value in …` to get the values too");
  }
  return std::nullopt;
}

EvalResult apply_step(Evaluator& ev, const Value& value, const ast::Selector& step, const Frame& frame) {
  if (const auto* name = step_name(step)) return value_attribute(ev, value, name->text, name->span, frame);
  const auto key = evaluate(ev, *std::get<ast::Box<ast::Expr>>(step.value), frame);
  return key ? subscript(ev, value, *key, step.span, frame) : std::nullopt;
}

/// Applies the step that follows a map field, as in `x.env["A"]` or `x.ports.client`.
EvalResult apply_entry_step(Evaluator& ev, DeclId id, const schema::Field& field, const ast::Selector& step,
                            const Frame& frame) {
  if (const auto* name = step_name(step)) return instance_entry(ev, id, field, name->text, name->span, frame);
  const auto key = evaluate(ev, *std::get<ast::Box<ast::Expr>>(step.value), frame);
  if (!key) return std::nullopt;
  if (const auto string = string_form(ev, *key)) {
    return instance_entry(ev, id, field, *string, step.span, frame);
  }
  ev.report(frame, catalog::no_such_element, step.span, "a map", describe(ev, *key));
  return std::nullopt;
}

}  // namespace

EvalResult evaluate_access(Evaluator& ev, const ast::Access& access, const Frame& frame,
                           std::size_t max_steps) {
  const ScopedContext scope(ev);
  // In `unordered(x).y`, the read of `y` is unordered too.
  if (const auto* call = std::get_if<ast::Call>(&access.object->node)) {
    ev.context().unordered |= call->function.text == "unordered";
  }
  const auto steps = std::span(access.steps).first(std::min(max_steps, access.steps.size()));
  std::size_t next = 0;
  const auto mark = ev.provenance().mark();
  auto value = access_root(ev, access, next, frame);
  // An element has its own provenance, and does not derive from the rest of its container.
  if (value && next < steps.size() && is_container(*value)) ev.provenance().discard(mark);
  while (value && next < steps.size()) {
    const auto* id = value->get<DeclId>();
    const auto* name = id != nullptr && next + 1 < steps.size() ? step_name(steps[next]) : nullptr;
    const auto field =
        name != nullptr ? schema::find_field(ev.instance(*id).kind(), name->text) : std::nullopt;
    if (field && schema::info(*field).type.form == schema::Type::Form::map) {
      value = apply_entry_step(ev, *id, schema::info(*field), steps[next + 1], frame);
      next += 2;
    } else {
      value = apply_step(ev, *value, steps[next++], frame);
    }
  }
  return value;
}

EvalResult report_unknown_member(Evaluator& ev, std::string_view object, const std::string& name,
                                 const std::vector<std::string>& candidates, Span span, const Frame& frame) {
  ev.report(frame, catalog::unknown_member, span, object, name)
      .with_hint(suggest(name, candidates, "its members are"));
  return std::nullopt;
}

}  // namespace herdc::sema
