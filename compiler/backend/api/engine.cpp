#include "compiler/backend/api/engine.h"

#include <fmt/format.h>

#include <algorithm>

#include "compiler/backend/api/backend.h"
#include "compiler/model/instances.h"
#include "compiler/model/schedulers.h"
#include "compiler/model/secret_strings.h"
#include "compiler/support/base/text.h"

namespace herdc::backend {
namespace {

using schema::BlockType;

/// The fields that are unsupported unless the table of an engine lists them.
constexpr schema::FieldId host_only_fields[] = {
    schema::field::job::after_start, schema::field::job::host_links, schema::field::secret::mount_as,
    schema::field::secret::owner, schema::field::secret::mode};

/// The fields of `config` that no scheduler can honour, because it starts new tasks for changed files.
constexpr FieldSupport unsupported_config_fields[] = {
    {schema::field::config::validate, Fidelity::unsupported,
     "remove the field, and let the program fail at startup if its files are invalid"},
    {schema::field::config::reload, Fidelity::unsupported, "remove the field; a change replaces the tasks"},
    {schema::field::config::reloaded_secrets, Fidelity::unsupported,
     "remove the field; a change replaces the tasks"}};

/// Searches apps and jobs for the fields that one engine does not support.
class SupportCheck {
 public:
  SupportCheck(const Backend& backend, const model::Model& model, DiagnosticSink& sink)
      : engine_(*backend.engine), title_(schema::traits_of(backend.name).title), model_(model), sink_(sink) {
    for (const auto& field : schema::all_fields()) table_.push_back(support_of(engine_, field.id));
  }

  void run(const model::Declaration& workload) {
    workload_ = &workload;
    const auto mark = sink_.mark();
    check_fields(workload);
    model::attach_owner(workload, mark, sink_);
  }

 private:
  void check_fields(const model::Declaration& declaration) {
    for (const auto& entry : declaration.fields) {
      if (!entry.is_default && !model::runs_on(model_, declaration, schema::info(entry.field).name)) {
        check_field(entry.field, entry.value);
      }
    }
  }

  void check_field(schema::FieldId id, const model::Value& value) {
    const auto& support = table_[static_cast<std::size_t>(id)];
    if (value.is_none()) return;
    if (support.fidelity != Fidelity::unsupported) return check_value(value);
    const auto& field = schema::info(id);
    const auto name = field.owner == workload_->kind
                          ? std::string(field.name)
                          : std::string(schema::info(field.owner).name) + "." + std::string(field.name);
    sink_
        .report(catalog::unsupported_by_engine, value.span, workload_->path, title_,
                fmt::format("`{}`", printable(name)))
        .with_hint(support.note.empty() ? "remove the field, or choose another scheduler with `on`"
                                        : std::string(support.note));
  }

  void check_value(const model::Value& value) {
    if (value.has_secrets && !engine_.assembles_secrets) {
      sink_.report(catalog::unsupported_by_engine, value.span, workload_->path, title_, "`\\(SECRET)`")
          .with_hint("store the whole string as a secret, or choose another scheduler with `on`");
    } else if (value.has_secrets) {
      for (const auto secret : model::secrets_in(model_, model::View(value))) check_fields(*secret);
    }
    if (const auto* list = value.get<model::List>()) {
      for (const auto& item : *list) check_value(item);
    }
    if (const auto* map = value.get<model::Map>()) {
      for (const auto& [key, item] : *map) check_value(item);
    }
    if (const auto* record = value.get<model::Record>()) {
      for (const auto& [id, member] : record->fields) check_field(id, member);
    }
    if (const auto* id = value.get<model::DeclId>();
        id != nullptr && (model_[*id].kind == BlockType::volume || model_[*id].kind == BlockType::secret)) {
      check_fields(model_[*id]);
    }
  }

  const Engine& engine_;
  std::string_view title_;
  const model::Model& model_;
  DiagnosticSink& sink_;
  std::vector<FieldSupport> table_;  ///< indexed by `FieldId`
  const model::Declaration* workload_ = nullptr;
};

}  // namespace

FieldSupport support_of(const Engine& engine, schema::FieldId id) {
  if (const auto found = std::ranges::find(engine.support, id, &FieldSupport::field);
      found != engine.support.end()) {
    return *found;
  }
  for (const auto& entry : unsupported_config_fields) {
    if (entry.field == id) return entry;
  }
  if (std::ranges::count(host_only_fields, id) > 0) {
    return {id, Fidelity::unsupported, "remove the field; only services and jobs on hosts support it"};
  }
  const auto& field = schema::info(id);
  const bool must_be_listed = (field.owner == BlockType::app || field.owner == BlockType::job) &&
                              !field.is(schema::compiled) && id != schema::field::job::on;
  return {id, must_be_listed ? Fidelity::unsupported : Fidelity::exact};
}

void report_unsupported_fields(std::span<const Backend> backends, const model::Model& model,
                               DiagnosticSink& sink) {
  for (const auto& backend : backends) {
    if (backend.engine == nullptr) continue;
    SupportCheck check(backend, model, sink);
    for (const auto kind : {BlockType::app, BlockType::job}) {
      for (const auto id : model::of_kind_on(model, kind, backend.name)) {
        if (model[id].valid) check.run(model[id]);
      }
    }
  }
}

}  // namespace herdc::backend
