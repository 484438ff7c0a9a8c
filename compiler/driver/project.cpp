#include "compiler/driver/project.h"

#include <fmt/format.h>

#include <ostream>

#include "compiler/base/text.h"
#include "compiler/driver/version.h"
#include "compiler/output/paths.h"

namespace herdc::driver {
namespace {

/// `../../cluster.herd`, in a directory of a project; "" when there is none above.
std::string find_above(Environment& environment) {
  constexpr int most_levels = 20;
  std::string above;
  for (int level = 0; level < most_levels; ++level) {
    above += "../";
    const auto files = environment.open(above);
    if (files && (*files)->status(usual_entry).kind == FileKind::regular) return above + usual_entry;
  }
  return "";
}

}  // namespace

Watch stopwatch(const Options& options, Environment& environment) {
  if (!options.timings) return {};
  auto last = std::make_shared<double>(environment.seconds());
  return [last, &environment](std::string_view phase) {
    const double now = environment.seconds();
    environment.err << fmt::format("{:>9.3f} ms  {}\n", (now - *last) * 1000, phase);
    *last = now;
  };
}

bool use_color(const Options& options, const Environment& environment) {
  if (options.color != Color::automatic) return options.color == Color::always;
  const auto no_color = environment.variable("NO_COLOR");
  return environment.terminal && !(no_color && !no_color->empty());
}

std::optional<Project> open_project(const std::string& file, Environment& environment) {
  const auto slash = file.rfind('/');
  Project project;
  project.root = slash == std::string::npos ? "." : slash == 0 ? "/" : file.substr(0, slash);
  project.entry = slash == std::string::npos ? file : file.substr(slash + 1);
  auto files = environment.open(project.root);
  if (!files) {
    could_not_run(files.failure().message, environment);
    return std::nullopt;
  }
  project.files = std::move(*files);
  const auto kind = project.files->status(project.entry).kind;
  if (kind == FileKind::directory) {
    const auto inner = output::joined(project.entry, usual_entry);
    if (project.files->status(inner).kind != FileKind::missing)
      return open_project(file + (file.ends_with('/') ? "" : "/") + usual_entry, environment);
    could_not_run(fmt::format("there is no `{}` in `{}`", usual_entry, file), environment);
    return std::nullopt;
  }
  if (const auto above = kind == FileKind::missing && file == usual_entry ? find_above(environment) : "";
      !above.empty()) {
    could_not_run(fmt::format("there is no `{}` here; the nearest one above is `{}`", usual_entry, above),
                  environment);
    return std::nullopt;
  }
  return project;
}

std::string path_in(const Project& project, std::string_view name) {
  return project.root == "." ? std::string(name) : fmt::format("{}/{}", project.root, name);
}

output::ManifestFacts facts_of(const Project& project, const Output& output) {
  output::ManifestFacts facts;
  facts.herdc_version = version;
  facts.entry = project.entry;
  for (const auto& declaration : output.model.declarations) {
    if (declaration.name == declaration.path) continue;
    const auto kind = std::string(schema::info(declaration.kind).name) + " ";
    facts.emitted_owners.emplace(kind + declaration.path, kind + declaration.name);
  }
  for (const auto& [service, numbers] : output.model.ordinals)
    for (const auto& [host, number] : numbers) facts.ordinals[service][host] = number;
  return facts;
}

std::unique_ptr<Run> compile_project(const Project& project, const Options& options, Environment& environment,
                                     Origins* origins) {
  auto run = std::make_unique<Run>();
  run->root = path_in(project, "");
  run->sink.set_today(options.today);
  run->sink.hide(hidden_codes(options.selection));
  const Inputs inputs{.project = *project.files,
                      .standard = standard_library(),
                      .entry = project.entry,
                      .choices = options.choices,
                      .limits = options.limits,
                      .origins = origins,
                      .selected = selected_tastes(options.selection)};
  run->compilation =
      compile(inputs, options.print.value_or(Phase::artifacts), run->sink, stopwatch(options, environment));
  // Mistakes are told as everywhere else, and not with the places that only origins know.
  if (origins != nullptr && run->sink.has_errors()) return compile_project(project, options, environment);
  return run;
}

diagnostics::TextStyle text_style(const Options& options, const Environment& environment, std::string root) {
  return {use_color(options, environment), 80, std::move(root), options.limits.mistakes};
}

int exit_code_of(const Run& run) {
  for (const auto& diagnostic : run.sink.sorted())
    if (diagnostic.code.number == catalog::cannot_read.code.number ||
        diagnostic.code.number == catalog::unexplained.code.number)
      return exit_could_not_run;
  return run.sink.has_errors() ? exit_findings : exit_fine;
}

int show_diagnostics(const Run& run, const Options& options, Environment& environment) {
  const auto list = run.sink.sorted();
  const auto allowed = list.empty() && options.quiet ? 0 : run.sink.allowed();
  environment.err << diagnostics::render_text(list, run.compilation.sources,
                                              text_style(options, environment, run.root), allowed);
  return exit_code_of(run);
}

int could_not_run(const std::string& message, Environment& environment) {
  environment.err << fmt::format("herdc: {}\n", printable(message));
  return exit_could_not_run;
}

}  // namespace herdc::driver
