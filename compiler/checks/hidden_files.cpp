#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "compiler/checks/reading.h"
#include "compiler/checks/rules.h"

namespace herdc::checks {
namespace {

using model::Declaration;
using model::DeclId;
using model::Model;
using model::Value;
namespace field = schema::field;

// Without them no program of an image starts.
constexpr std::array<std::string_view, 9> of_system = {"/bin",     "/sbin",    "/lib",      "/lib64", "/usr",
                                                       "/usr/bin", "/usr/lib", "/usr/sbin", "/etc"};

/// What the image has there, and would no longer be found; null when nothing is known.
const Value* copied_in(const Declaration& image, const std::string& place) {
  for (const auto& step : model::list(image, field::image::steps)) {
    const auto* to = step.get<model::Record>()->find(field::step::to);
    if (to != nullptr && is_within(*to->get<std::string>(), place)) return to;
  }
  return nullptr;
}

const Value* program_in(const Declaration& image, const std::string& place) {
  const auto& program = model::list(image, field::image::entrypoint);
  const bool hidden = !program.empty() && is_within(*program.front().get<std::string>(), place);
  return hidden ? &program.front() : nullptr;
}

/// A directory in memory hides the program only: what else was copied there may have served the steps alone.
const Value* hidden_by(const Model& model, const Value* image, const std::string& place, bool in_memory) {
  for (const auto* layer : with_bases(model, image)) {
    if (const auto* copied = in_memory ? nullptr : copied_in(*layer, place)) return copied;
    if (const auto* program = program_in(*layer, place)) return program;
  }
  return nullptr;
}

void check_mounts(const Model& model, const Declaration& owner, const Value* image, schema::FieldId mounts,
                  DiagnosticSink& sink) {
  const bool in_memory = mounts == field::service::tmpfs || mounts == field::app::tmpfs;
  for (const auto& [place, mount] : model::map(owner, mounts)) {
    const auto* hidden = hidden_by(model, image, place, in_memory);
    const bool system = std::find(of_system.begin(), of_system.end(), place) != of_system.end();
    if (hidden == nullptr && !system) continue;
    auto& report = sink.report(catalog::hidden_files, mount.key_place(), place,
                               hidden == nullptr ? "the system" : *hidden->get<std::string>());
    if (hidden != nullptr) report.with_note(hidden->span, "the image has it from here");
    report.with_note(owner.span, "mounted by this one")
        .with_hint("mount it at a directory of its own, such as /data")
        .with_fix(diagnostics::removal_fix(mount.key_place()));
  }
}

}  // namespace

/// A mount hides what the image has at its place: an empty directory instead of a program.
void hidden_files(const Model& model, DiagnosticSink& sink) {
  each_container(model, [&](const Declaration& owner, const ContainerFields& fields) {
    const auto* image = owner.find(fields.image);
    const bool app = owner.kind == schema::BlockType::app;
    check_mounts(model, owner, image, fields.mounts, sink);
    check_mounts(model, owner, image, app ? field::app::tmpfs : field::service::tmpfs, sink);
  });
}

}  // namespace herdc::checks
