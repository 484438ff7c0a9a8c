#include "compiler/frontend/lower/declarations.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>

#include "compiler/frontend/eval/fields.h"
#include "compiler/frontend/eval/hosts.h"
#include "compiler/frontend/eval/names.h"
#include "compiler/frontend/lower/edges.h"
#include "compiler/frontend/lower/secret_strings.h"
#include "compiler/model/apps.h"
#include "compiler/model/views.h"
#include "compiler/support/base/text.h"

namespace herdc::sema {
namespace {

using model::Declaration;
using schema::BlockType;
using FieldIds = std::vector<schema::FieldId>;

/// Formats a list such as "`image`, `on` and `memory`".
std::string field_list(const FieldIds& fields) {
  std::vector<std::string> names;
  for (const auto field : fields) names.push_back(fmt::format("`{}`", schema::info(field).name));
  return enumerate(names);
}

// Values that vary by host

std::string varying_hint(schema::BlockType owner_type) {
  if (owner_type == BlockType::port) return "only the `address` of a port can vary by host";
  const auto& owner = schema::info(owner_type);
  if (!owner.is_kind) return fmt::format("`{}` must be the same on all hosts", owner.name);
  FieldIds varying;
  std::ranges::copy_if(owner.fields, std::back_inserter(varying),
                       [](schema::FieldId field) { return schema::info(field).is(schema::varies); });
  return fmt::format(
      "only {} can vary by host; for other differences, declare a second block with its own hosts",
      field_list(varying));
}

bool check_host_table(const Value& value, BlockType owner, const schema::Field& field, DiagnosticSink& sink) {
  // Some hosts can have `none` where the others have a list or a map.
  const auto& values = value.get<model::PerHost>()->values;
  const bool is_collection = std::ranges::any_of(values, [](const std::pair<model::HostId, Value>& entry) {
    return entry.second.get<model::Map>() != nullptr || entry.second.get<model::List>() != nullptr;
  });
  if (is_collection && field.id != schema::field::slaves::flags) {
    sink.report(catalog::must_not_vary, value.span, field.name)
        .with_label("it has different entries on some hosts")
        .with_hint(
            "every host needs the same entries, and only their values can vary; use \"\" for an empty value");
    return false;
  }
  if (field.is(schema::varies)) return true;
  sink.report(catalog::must_not_vary, value.span, field.name).with_hint(varying_hint(owner));
  return false;
}

/// Checks that each part of `value` that varies by host is in a field that allows it. `owner` is the kind or
/// record that has `field`.
bool check_varying(const Value& value, BlockType owner, const schema::Field& field, DiagnosticSink& sink) {
  if (value.get<model::PerHost>() != nullptr) return check_host_table(value, owner, field, sink);
  bool ok = true;
  if (const auto* list = value.get<model::List>()) {
    for (const auto& item : *list) ok &= check_varying(item, owner, field, sink);
  }
  if (const auto* map = value.get<model::Map>()) {
    for (const auto& [key, item] : *map) ok &= check_varying(item, owner, field, sink);
  }
  if (const auto* record = value.get<model::Record>()) {
    for (const auto& [id, item] : record->fields) {
      // A host port that was copied from `listen` would repeat its error.
      const auto* listen =
          id == schema::field::port::host_port ? record->find(schema::field::port::listen) : nullptr;
      if (listen == nullptr || listen->span != item.span) {
        ok &= check_varying(item, record->shape, schema::info(id), sink);
      }
    }
  }
  return ok;
}

/// Appends the entries of `field` that are computed for each host, or that read `host.number`.
void add_host_readings(const Instance& instance, schema::FieldId field, Declaration& declaration) {
  std::map<std::string, Span> entries;  // the span of `host.number` by key; "" is the whole field
  const ThunkKey first{field, "", HostId{0}};
  for (auto thunk = instance.thunks.lower_bound(first);
       thunk != instance.thunks.end() && thunk->first.subject == first.subject; ++thunk) {
    const auto& key = thunk->first.entry;
    if (thunk->second.dependencies.varies) entries.emplace(key, Span{});
    for (const auto& read : thunk->second.dependencies.reads) {
      if (!read.target.valid() && !key.empty() && !entries[key].known()) entries[key] = read.span;
    }
  }
  if (entries.size() > 1) entries.erase("");  // The whole field varies only because its entries do.
  for (const auto& [key, span] : entries) declaration.host_readings.push_back({field, key, span});
}

// Missing fields

/// The missing required fields of each instance.
using MissingFields = std::map<DeclId, FieldIds>;

/// Returns the project's own components that `instance` is made from, base first.
std::vector<const BlockDecl*> project_components(const Instance& instance) {
  std::vector<const BlockDecl*> components;
  for (const auto& layer : instance.layers) {
    if (layer.decl->is_component() && !layer.decl->module->is_library()) components.push_back(layer.decl);
  }
  return components;
}

/// Reports missing fields. If most instances of a component lack the same ones, the error is reported once,
/// at the component.
void report_missing_fields(Evaluator& ev, const MissingFields& missing) {
  if (missing.empty()) return;
  std::map<const BlockDecl*, std::size_t> instance_counts;
  for (DeclId id{0}; id.index < ev.instances().declared_count(); ++id.index) {
    for (const auto* component : project_components(ev.instance(id))) ++instance_counts[component];
  }
  std::map<std::pair<const BlockDecl*, FieldIds>, std::size_t> missing_counts;
  for (const auto& [id, fields] : missing) {
    for (const auto* component : project_components(ev.instance(id))) ++missing_counts[{component, fields}];
  }

  std::set<std::pair<const BlockDecl*, FieldIds>> reported;
  for (const auto& entry : missing) {
    const auto& instance = ev.instance(entry.first);
    const auto& fields = entry.second;
    const auto components = project_components(instance);
    const auto shared = std::ranges::find_if(components, [&](const BlockDecl* component) {
      const auto count = missing_counts[{component, fields}];
      return count > 1 && 2 * count > instance_counts[component];
    });
    const auto* component = shared == components.end() ? nullptr : *shared;
    if (component != nullptr && !reported.emplace(component, fields).second) continue;
    auto& diagnostic = ev.sink().report(
        catalog::missing_field, (component != nullptr ? component : instance.decl)->name.span,
        component != nullptr ? fmt::format("component `{}`", component->name.text) : instance.title(),
        field_list(fields));
    if (component != nullptr) {
      diagnostic.with_label(fmt::format("also missing in {} of its {} instances",
                                        missing_counts[{component, fields}], instance_counts[component]));
    }
    for (const auto field : fields) {
      diagnostic.with_hint(
          fmt::format("add `{} = …`: {}", schema::info(field).name, schema::info(field).doc));
    }
  }
}

/// A builder for the declaration of one instance.
class DeclarationBuilder {
 public:
  DeclarationBuilder(Evaluator& ev, DeclId id, MissingFields& missing)
      : ev_(ev), id_(id), instance_(ev.instance(id)), missing_(missing) {}

  Declaration build() && {
    set_identity();
    const auto mark = ev_.sink().mark();
    const auto assigned = assigned_fields(ev_, id_);
    result_.fields.reserve(assigned.size());
    for (const auto field : schema::info(result_.kind).fields) {
      if (schema::info(field).is(schema::required) || std::ranges::binary_search(assigned, field)) {
        result_.valid &= add_field(schema::info(field));
      }
    }
    qualify_name_with_group();
    if (ev_.provenance().enabled()) derive_from_removals();
    if (!result_.valid) ev_.sink().mark_skipped(result_.span);
    check_params(ev_, id_);
    add_outputs();
    if (!result_.library) ev_.budget().spend_edges(count_dependencies(ev_, id_), result_.span);
    for (auto& diagnostic : ev_.sink().take_since(mark)) {
      ev_.instances().note_instance(id_, diagnostic.span, diagnostic);
      ev_.sink().add(std::move(diagnostic));
    }
    return std::move(result_);
  }

 private:
  void set_identity() {
    result_.kind = instance_.kind();
    result_.name = emitted_name(ev_, id_);
    result_.path = instance_.path;
    result_.span = declaration_span(ev_, id_);
    result_.owner = instance_.owner;
    result_.library = instance_.decl->module->is_library();
    result_.valid = !instance_.is_broken();
    for (const auto& layer : instance_.layers) {
      if (layer.decl->is_component() && layer.decl != instance_.decl) {
        result_.made_from.push_back(layer.decl->body->span);
      }
      result_.valid &= layer.decl->broken_parts.empty();
    }
  }

  /// Returns false if the field has an error or is missing.
  bool add_field(const schema::Field& field) {
    auto value = evaluate_field_on_all_hosts(ev_, id_, field.id);
    add_host_readings(instance_, field.id, result_);
    if (!value) return is_retired_group(ev_, id_);  // It has no host to evaluate the field for.
    if (value->is_none()) return !field.is(schema::required) || check_absent_field(field.id);
    if (!check_varying(*value, result_.kind, field, ev_.sink()) || !check_records_complete(*value) ||
        !lower_secret_strings(*value, field.id, result_, ev_.sink())) {
      return false;
    }
    ev_.provenance().derive_from_keys(*value);
    // Capacity errors should point at the argument that the user can change, not into the component.
    if (value->get<model::Bytes>() != nullptr || value->get<Decimal>() != nullptr ||
        value->get<std::int64_t>() != nullptr) {
      if (const auto argument = argument_span(ev_, id_, field.id, value->span); argument.known()) {
        value->span = argument;
      }
    }
    result_.fields.set({field.id, std::move(*value), has_default_value(ev_, id_, field.id)});
    return true;
  }

  /// Returns whether a required field may be absent, and records it as missing otherwise.
  bool check_absent_field(schema::FieldId field) {
    const auto has_address = [&](HostId host) { return !ev_.hosts()[host].address.empty(); };
    if (field == schema::field::machines::address && std::ranges::all_of(hosts_of(ev_, id_), has_address)) {
      return true;
    }
    // After another error, the field may be in the dropped code, or the tag in the invalid repository.
    const bool maybe_written = instance_.is_broken() || ev_.symbols().program->broken ||
                               (field == schema::field::base::tag && !model::BaseView(result_).repository());
    if (!maybe_written) missing_[id_].push_back(field);
    return false;
  }

  /// Checks that each record in `value` has its required fields, now that all layers are merged.
  bool check_records_complete(const Value& value) {
    bool ok = true;
    if (const auto* list = value.get<model::List>()) {
      for (const auto& item : *list) ok &= check_records_complete(item);
    }
    if (const auto* map = value.get<model::Map>()) {
      for (const auto& [key, item] : *map) ok &= check_records_complete(item);
    }
    const auto* record = value.get<model::Record>();
    if (record == nullptr) return ok;
    for (const auto& [field, member] : record->fields) ok &= check_records_complete(member);
    FieldIds missing;
    for (const auto field : schema::info(record->shape).fields) {
      if (schema::info(field).is(schema::required) && record->find(field) == nullptr) {
        missing.push_back(field);
      }
    }
    if (!missing.empty() && !is_in_broken_sub_block(value.span)) {  // The field may be misspelled there.
      ev_.sink().report(catalog::missing_field, value.span,
                        fmt::format("this {}", schema::info(record->shape).name), field_list(missing));
    }
    return ok && missing.empty();
  }

  bool is_in_broken_sub_block(Span span) const {
    return std::ranges::any_of(instance_.layers, [&](const Layer& layer) {
      return std::ranges::any_of(layer.decl->broken_parts, [&](Span part) { return is_inside(span, part); });
    });
  }

  /// Adds an app's group to its emitted name, because apps in different groups may have the same `name`.
  void qualify_name_with_group() {
    const auto group = model::as<model::AppView>(result_).group();
    if (!group) return;
    result_.name = model::qualified_app_name(*group, result_.name);
    result_.span = ev_.provenance().derive(result_.span, {group.span()});
  }

  /// Derives what remains of a field, even its default, from each `remove` that affected it.
  void derive_from_removals() {
    for (const auto& removed : removed_fields(instance_)) {
      if (result_.find(removed.field) == nullptr) continue;
      auto& span = result_.fields.at(removed.field).span;
      span = ev_.provenance().derive(span, {removed.span});
    }
  }

  void add_outputs() {
    if (result_.kind == BlockType::policy) return;  // A policy is evaluated once the model is complete.
    instance_.for_each_item<ast::Binding>(id_, [&](const ast::Binding& binding, const Frame& scope) {
      auto value = check_binding(ev_, binding, scope);
      if (binding.output && value) result_.outputs[binding.name.text] = std::move(*value);
    });
  }

  Evaluator& ev_;
  DeclId id_;
  const Instance& instance_;
  MissingFields& missing_;
  Declaration result_;
};

}  // namespace

IdVector<DeclId, Declaration> lower_declarations(Evaluator& ev) {
  IdVector<DeclId, Declaration> declarations;
  MissingFields missing;
  declarations.reserve(ev.instances().declared_count());
  for (DeclId id{0}; id.index < ev.instances().declared_count(); ++id.index) {
    declarations.push(DeclarationBuilder(ev, id, missing).build());
  }
  report_missing_fields(ev, missing);
  return declarations;
}

std::vector<model::RemovedField> removed_fields(const Instance& instance) {
  std::vector<model::RemovedField> removed;
  for (const auto& layer : instance.layers) {
    for (const auto& removal : layer.decl->removals) {
      if (const auto field = schema::find_field(instance.kind(), removal.target.field)) {
        removed.push_back({instance.path, *field, removal.target.entry, removal.written->target.span});
      }
    }
  }
  return removed;
}

}  // namespace herdc::sema
