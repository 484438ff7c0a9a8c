#include <algorithm>

#include "compiler/checks/reading.h"
#include "compiler/checks/rules.h"

namespace herdc::checks {
namespace {

namespace field = schema::field;
using model::Value;

/// `["pg_isready -U postgres"]`: a whole line as the name of the program.
void check(const Value* command, DiagnosticSink& sink) {
  if (command == nullptr) return;
  if (const auto* table = command->get<model::PerHost>()) return check(&table->values.front().second, sink);
  const auto* words = command->get<model::List>();
  if (words == nullptr || words->empty()) return;
  const auto* program = words->front().get<std::string>();
  if (program == nullptr || program->find(' ') == std::string::npos || program->starts_with('-')) return;
  sink.report(catalog::spaced_program, words->front().span, *program)
      .with_hint("each word is an element of its own: [\"sleep\", \"60\"]");
}

/// The first argument is the program where the image has none of its own; with one, it may be a whole line
/// for `sh -c`.
void check_args(const model::Model& model, const model::Declaration& owner, schema::FieldId image,
                schema::FieldId args, DiagnosticSink& sink) {
  const auto images = with_bases(model, owner.find(image));
  const bool has_program = std::any_of(images.begin(), images.end(), [](const auto* part) {
    return part->find(field::image::entrypoint) != nullptr || part->find(field::image::dockerfile) != nullptr;
  });
  if (!has_program) check(owner.find(args), sink);
}

const Value* part(const model::Declaration& service, schema::FieldId block, schema::FieldId command) {
  const auto* record = model::record(service, block);
  return record == nullptr ? nullptr : record->find(command);
}

}  // namespace

/// No shell takes a command apart into words.
void spaced_programs(const model::Model& model, DiagnosticSink& sink) {
  for (const auto id : model.of_kind(schema::BlockType::service)) {
    check(model[id].find(field::service::command), sink);
    if (model[id].find(field::service::command) == nullptr)
      check_args(model, model[id], field::service::image, field::service::args, sink);
    check(part(model[id], field::service::health, field::health::command), sink);
    check(part(model[id], field::service::config, field::config::validate), sink);
  }
  for (const auto id : model.of_kind(schema::BlockType::app))
    check_args(model, model[id], field::app::image, field::app::args, sink);
}

}  // namespace herdc::checks
