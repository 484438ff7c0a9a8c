#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <optional>
#include <vector>

#include "compiler/checks/reading.h"
#include "compiler/checks/rules.h"
#include "compiler/dockerfile/commands.h"
#include "compiler/dockerfile/steps.h"

namespace herdc::checks {
namespace {

using model::Declaration;
using model::DeclId;
using model::Model;
using model::Record;
using model::Value;
namespace field = schema::field;

/// A program that health checks are fond of, and that images without packages do not have.
struct Program {
  std::string_view name;
  std::string_view package;  ///< that brings it
  std::string_view family;   ///< stands in the names of all packages that bring it, too; "" for any
};
constexpr std::array programs = {
    Program{"curl", "curl", "curl"},
    Program{"wget", "wget", "wget"},
    Program{"nc", "netcat-openbsd", "netcat"},
    Program{"jq", "jq", "jq"},
    Program{"dig", "bind9-dnsutils", "bind9"},
    Program{"redis-cli", "redis-tools", "redis"},
    Program{"pg_isready", "postgresql-client", "postgresql"},
    Program{"psql", "postgresql-client", "postgresql"},
    Program{"mysqladmin", "default-mysql-client", ""},
    Program{"busybox", "busybox", "busybox"},
};

bool any_mentions(const model::List& texts, std::string_view word) {
  return std::any_of(texts.begin(), texts.end(), [&](const Value& text) {
    return text.get<std::string>()->find(word) != std::string::npos;
  });
}

using Steps = std::vector<const Record*>;

Steps steps_of(const std::vector<const Declaration*>& images) {
  Steps steps;
  for (const auto* image : images)
    for (const auto& step : model::list(*image, field::image::steps)) steps.push_back(step.get<Record>());
  return steps;
}

/// Whether it runs what it downloads, or speaks of a file that a step copied: a script or a list of packages.
bool may_bring_anything(const std::string& command, const Steps& steps) {
  using Kind = dockerfile::Finding::Kind;
  const auto findings = dockerfile::Stage().run(dockerfile::shell_words(command));
  return std::any_of(findings.begin(), findings.end(),
                     [](const auto& found) {
                       return found.kind == Kind::piped_download || found.kind == Kind::unchecked_download;
                     }) ||
         std::any_of(steps.begin(), steps.end(), [&](const Record* step) {
           const auto* to = step->find(field::step::to);
           return to != nullptr &&
                  command.find(dockerfile::base_name(*to->get<std::string>())) != std::string::npos;
         });
}

/// Whether a step may bring it: a package of its family, a file of its name, or a command that speaks of it.
bool may_bring(const Model& model, const Record& step, const Steps& steps, const Program& program) {
  if (const auto* packages = step.find(field::step::apt))
    return any_mentions(*packages->get<model::List>(), program.family);
  if (const auto* command = step.find(field::step::run)) {
    const auto& text = *command->get<std::string>();
    return text.find(program.name) != std::string::npos || may_bring_anything(text, steps);
  }
  const auto& files = step.find(field::step::copy)->get<model::Files>()->files;
  return step.find(field::step::to)->get<std::string>()->ends_with(program.name) ||
         std::any_of(files.begin(), files.end(),
                     [&](auto file) { return model.files[file].path.ends_with(program.name); });
}

/// For all that is known.
bool lacks(const Model& model, const Value& image, const Program& program) {
  if (!is_known(model, image)) return false;
  const auto steps = steps_of(with_bases(model, &image));
  return std::none_of(steps.begin(), steps.end(),
                      [&](const Record* step) { return may_bring(model, *step, steps, program); });
}

/// Behind the packages that the image installs already.
std::optional<diagnostics::Fix> as_package(const Declaration& image, const Program& program) {
  if (image.library || image.kind != schema::BlockType::image) return std::nullopt;
  for (const auto& step : model::list(image, field::image::steps)) {
    const auto* packages = step.get<Record>()->find(field::step::apt);
    if (packages == nullptr || packages->get<model::List>()->empty()) continue;
    const auto last = packages->get<model::List>()->back().span;
    return diagnostics::Fix{fmt::format("install `{}`", program.package),
                            false,
                            {{{last.file, last.end, last.end}, fmt::format(", \"{}\"", program.package)}}};
  }
  return std::nullopt;
}

/// `command -v curl && curl …`: it knows that the program may be missing.
bool looks_for(std::string_view command, const Program& program) {
  return command.find(fmt::format("command -v {}", program.name)) != std::string_view::npos ||
         command.find(fmt::format("which {}", program.name)) != std::string_view::npos;
}

/// Programs of the table that shell text runs, in order. `busybox wget` is busybox alone.
std::vector<const Program*> run_by(std::string_view command) {
  std::vector<const Program*> found;
  for (const auto& pipeline : dockerfile::split_commands(dockerfile::shell_words(command)))
    for (const auto& part : pipeline)
      for (const auto at : dockerfile::programs_of(part))
        for (const auto& program : programs)
          if (program.name == part[at].text && !looks_for(command, program) &&
              (at == 0 || dockerfile::base_name(part[at - 1].text) != "busybox"))
            found.push_back(&program);
  return found;
}

void check(const Model& model, const Declaration& container, const Value& its_image, std::string_view command,
           Span place, DiagnosticSink& sink) {
  const auto& image = model[*its_image.get<DeclId>()];
  for (const auto* program : run_by(command)) {
    if (!lacks(model, its_image, *program)) continue;
    auto& found =
        sink.report(catalog::missing_program, place, container.path, std::string(program->name), image.path);
    if (auto fix = as_package(image, *program))
      found.with_hint(fmt::format("install it there: the package `{}` has it", program->package))
          .with_fix(std::move(*fix));
    else
      found.with_hint(fmt::format("an image of your own may have it: `steps = [{{ apt = [\"{}\"] }}]`",
                                  program->package));
  }
}

/// `command` of a service's or an image's `health`.
void check(const Model& model, const Declaration& container, const Value& image, const Record* health,
           DiagnosticSink& sink) {
  if (health == nullptr) return;
  const auto& command = *health->find(field::health::command);
  const auto& words = *command.get<model::List>();
  if (!words.empty() && words.front().get<std::string>()->find(' ') != std::string::npos) return;
  std::string text;
  for (const auto& word : words) text += model::word(model, word) + " ";
  check(model, container, image, text, command.span, sink);
}

}  // namespace

/// The check fails on every machine from the first day on, and says "not found" where nobody looks.
void missing_programs(const Model& model, DiagnosticSink& sink) {
  for (const auto id : model.of_kind(schema::BlockType::image))
    check(model, model[id], Value(id, {}), model::record(model[id], field::image::health), sink);
  for (const auto id : model.of_kind(schema::BlockType::service))
    check(model, model[id], *model[id].find(field::service::image),
          model::record(model[id], field::service::health), sink);
  for (const auto id : model.of_kind(schema::BlockType::app)) {
    const auto* health = model::record(model[id], field::app::health);
    const auto* command = health == nullptr ? nullptr : health->find(field::app_health::command);
    const auto* image = model[id].find(field::app::image);
    if (command != nullptr && image != nullptr)
      check(model, model[id], *image, *command->get<std::string>(), command->span, sink);
  }
}

}  // namespace herdc::checks
