#include <algorithm>

#include "compiler/dockerfile/steps.h"
#include "compiler/model/refusals.h"
#include "compiler/rules/rules.h"

namespace herdc::rules {
namespace {

using model::Declaration;
namespace field = schema::field;

bool may_be_secret(std::string_view name, const model::Value& value) {
  const auto* text = value.get<std::string>();
  return text != nullptr && dockerfile::looks_like_secret(name, *text);
}

bool holds_secret(std::string_view name, const model::Value& value) {
  const auto* table = value.get<model::PerHost>();
  if (table == nullptr) return may_be_secret(name, value);
  return std::any_of(table->values.begin(), table->values.end(),
                     [&](const auto& own) { return may_be_secret(name, own.second); });
}

std::string_view way_out(schema::Shape kind) {
  if (kind == schema::Shape::app)
    return "let Marathon keep it: `secret NAME { marathon = \"…\" }`, and write NAME here";
  return "keep it in a file of the machines: `secret NAME { file = \"…\" }` and `secrets = [NAME]`; the "
         "process "
         "reads /run/secrets/NAME";
}

void check_map(const Declaration& declaration, schema::FieldId id, Sink& sink) {
  const auto mark = sink.mark();
  for (const auto& [name, value] : model::map(declaration, id))
    if (holds_secret(name, value))
      sink.report(catalog::literal_secret, value.span, name)
          .about(declaration.span)
          .with_hint(std::string(way_out(declaration.kind)));
  model::say_whose(declaration, mark, sink);
}

/// `--password=hunter2`, and `--requirepass`, `hunter2`.
void check_words(const Declaration& declaration, schema::FieldId id, Sink& sink) {
  const auto mark = sink.mark();
  std::string option;  // whose value may be the next word
  for (const auto& value : model::list(declaration, id)) {
    const auto* text = value.get<std::string>();
    auto name = std::exchange(option, "");
    if (text == nullptr) continue;
    auto word = *text;
    if (word.starts_with("--")) {
      const auto equals = std::min(word.find('='), word.size());
      name = word.substr(2, equals - 2);
      word = word.substr(std::min(equals + 1, word.size()));
      if (word.empty()) option = name;
    }
    if (dockerfile::looks_like_secret(name, word))
      sink.report(catalog::literal_secret, value.span, name.empty() ? "the argument" : "--" + name)
          .about(declaration.span)
          .with_hint(std::string(way_out(declaration.kind)));
  }
  model::say_whose(declaration, mark, sink);
}

}  // namespace

/// The tree is checked in, reviewed, and pulled by every machine: what it holds is known. Images are looked
/// at where their Dockerfiles are made.
void literal_secrets(const model::Model& model, Sink& sink) {
  for (const auto id : model.of_kind(schema::Shape::service)) {
    check_map(model[id], field::service::env, sink);
    check_map(model[id], field::service::labels, sink);
    check_words(model[id], field::service::command, sink);
    check_words(model[id], field::service::args, sink);
  }
  for (const auto id : model.of_kind(schema::Shape::app)) {
    check_map(model[id], field::app::env, sink);
    check_map(model[id], field::app::labels, sink);
    check_words(model[id], field::app::args, sink);
  }
}

}  // namespace herdc::rules
