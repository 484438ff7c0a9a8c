#include <fmt/format.h>

#include <algorithm>

#include "compiler/checks/rules.h"

namespace herdc::checks {
namespace {

using model::Declaration;
using model::Model;
using model::Record;
using model::Value;
namespace field = schema::field;

/// The file that a `copy` puts at `place`; null for none.
const model::InputFile* copied_to(const Model& model, const Record& step, const std::string& place) {
  const auto* copy = step.find(field::step::copy);
  const auto* to = step.find(field::step::to);
  if (copy == nullptr || to == nullptr) return nullptr;
  const auto& files = *copy->get<model::Files>();
  const auto& target = *to->get<std::string>();
  for (const auto id : files.files) {
    const auto& file = model.files[id];
    if (target + file.path.substr(files.path.size()) == place) return &file;
  }
  return nullptr;
}

bool is_executable(const Record& step, const model::InputFile& file) {
  const auto* mode = step.find(field::step::mode);
  return mode == nullptr ? file.executable : *mode->get<std::string>() == "0755";
}

/// `chmod` and `install` in a later step may have made a program of it.
bool changes_modes(const Value& step) {
  const auto* run = step.get<Record>()->find(field::step::run);
  const auto* command = run == nullptr ? nullptr : run->get<std::string>();
  return command != nullptr &&
         (command->find("chmod") != std::string::npos || command->find("install") != std::string::npos);
}

diagnostics::Fix as_program(const Record& step) {
  if (const auto* mode = step.find(field::step::mode))
    return diagnostics::replacement_fix(mode->span, "\"0755\"");
  const auto end = step.find(field::step::to)->span.end;
  return {"write `mode = \"0755\"`",
          false,
          {{{step.find(field::step::to)->span.file, end, end}, ", mode = \"0755\""}}};
}

void check(const Model& model, const Declaration& image, const Value& program, DiagnosticSink& sink) {
  const auto& steps = model::list(image, field::image::steps);
  for (auto step = steps.rbegin(); step != steps.rend() && !changes_modes(*step); ++step) {
    const auto& record = *step->get<Record>();
    const auto* file = copied_to(model, record, *program.get<std::string>());
    if (file == nullptr) continue;
    if (is_executable(record, *file)) return;
    const auto* mode = record.find(field::step::mode);
    const auto place = mode != nullptr ? mode->span : record.find(field::step::copy)->span;
    sink.report(catalog::not_executable, place, *program.get<std::string>(), file->path)
        .with_note(program.span, "the image runs it here")
        .with_hint(mode != nullptr ? "programs have the mode \"0755\""
                                   : "write `mode = \"0755\"` beside it, or `chmod +x` the file")
        .with_fix(as_program(record));
    return;
  }
}

}  // namespace

/// The engine says "permission denied", and the container never starts.
void unrunnable_files(const Model& model, DiagnosticSink& sink) {
  for (const auto id : model.of_kind(schema::BlockType::image)) {
    const auto& program = model::list(model[id], field::image::entrypoint);
    if (!program.empty()) check(model, model[id], program.front(), sink);
    const auto* health = model::record(model[id], field::image::health);
    if (health == nullptr) continue;
    const auto& command = *health->find(field::health::command)->get<model::List>();
    if (!command.empty() && command.front().get<std::string>() != nullptr)
      check(model, model[id], command.front(), sink);
  }
}

}  // namespace herdc::checks
