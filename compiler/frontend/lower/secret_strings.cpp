#include "compiler/frontend/lower/secret_strings.h"

#include <fmt/format.h>

#include <algorithm>

namespace herdc::sema {
namespace {

/// Returns whether a field of a block of `kind`, or of a record in it, can hold a template.
bool takes_templates(schema::BlockType kind, schema::FieldId field) {
  using enum schema::BlockType;
  const auto& info = schema::info(field);
  return (kind == service || kind == app || kind == job) &&
         (field == schema::field::config::content ||
          (info.owner == kind && (info.name == "env" || info.name == "settings" || info.name == "args")));
}

bool has_secret_string(const model::Value& value) {
  const auto in_second = [](const auto& entry) { return has_secret_string(entry.second); };
  if (const auto* list = value.get<model::List>()) return std::ranges::any_of(*list, has_secret_string);
  if (const auto* map = value.get<model::Map>()) return std::ranges::any_of(*map, in_second);
  if (const auto* record = value.get<model::Record>()) return std::ranges::any_of(record->fields, in_second);
  if (const auto* table = value.get<model::PerHost>()) return std::ranges::any_of(table->values, in_second);
  return value.get<model::SecretString>() != nullptr;
}

/// Replaces the container in `value`, if it is a `T`, with a copy that `edit` has changed.
template <class T, class Edit>
void edit_container(model::Value& value, const Edit& edit) {
  if (value.get<T>() == nullptr) return;
  auto copy = *value.get<T>();
  edit(copy);
  value.data = std::make_shared<const T>(std::move(copy));
}

}  // namespace

bool lower_secret_strings(model::Value& value, schema::FieldId field, const model::Declaration& owner,
                          DiagnosticSink& sink) {
  if (!has_secret_string(value)) return true;
  if (const auto* text = value.get<model::SecretString>()) {
    if (!takes_templates(owner.kind, field)) {
      sink.report(catalog::misplaced_secret, value.span, fmt::format("`{}`", schema::info(field).name))
          .with_hint(
              "only `env`, `settings`, `config.content` and `args` of a service, an app or a job are "
              "assembled at delivery");
      return false;
    }
    value.data = std::string(text->text);
    value.has_secrets = true;
    return true;
  }
  bool ok = true;
  const auto lower = [&](model::Value& part, schema::FieldId id) {
    ok &= lower_secret_strings(part, id, owner, sink);
  };
  edit_container<model::List>(value, [&](auto& list) {
    for (auto& item : list) lower(item, field);
  });
  edit_container<model::Map>(value, [&](auto& map) {
    for (auto& [key, item] : map) lower(item, field);
  });
  edit_container<model::Record>(value, [&](auto& record) {
    for (auto& [id, item] : record.fields) lower(item, id);
  });
  edit_container<model::PerHost>(value, [&](auto& table) {
    for (auto& [host, item] : table.values) lower(item, field);
  });
  return ok;
}

}  // namespace herdc::sema
