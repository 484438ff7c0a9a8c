#include "tools/cli/project.h"

#include <fmt/format.h>

#include <ostream>

#include "compiler/frontend/lower/session.h"
#include "compiler/model/jobs.h"
#include "compiler/output/paths.h"
#include "compiler/pipeline/compile.h"
#include "compiler/pipeline/presentation.h"
#include "compiler/support/base/text.h"
#include "compiler/support/platform/repository.h"
#include "tools/cli/commands.h"

namespace herdc::cli {
namespace {

/// Searches the parent directories for a cluster.herd. Returns its relative path, or "".
std::string find_above(Environment& environment) {
  constexpr int most_levels = 20;
  std::string above;
  for (int level = 0; level < most_levels; ++level) {
    above += "../";
    const auto files = environment.open(above);
    if (files && (*files)->status(default_entry).kind == FileKind::regular) return above + default_entry;
  }
  return "";
}

}  // namespace

pipeline::PhaseObserver stopwatch(const Options& options, Environment& environment) {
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
  auto files = platform::open_working_tree(project.root, environment);
  if (!files) {
    report_fatal(files.failure().message, environment);
    return std::nullopt;
  }
  project.files = std::move(*files);
  const auto kind = project.files->status(project.entry).kind;
  if (kind == FileKind::directory) {
    const auto inner = join_path(project.entry, default_entry);
    if (project.files->status(inner).kind != FileKind::missing) {
      return open_project(file + (file.ends_with('/') ? "" : "/") + default_entry, environment);
    }
    report_fatal(fmt::format("no `{}` found in `{}`", default_entry, file), environment);
    return std::nullopt;
  }
  if (const auto above = kind == FileKind::missing && file == default_entry ? find_above(environment) : "";
      !above.empty()) {
    report_fatal(fmt::format("no `{}` found in this directory; did you mean `{}`?", default_entry, above),
                 environment);
    return std::nullopt;
  }
  return project;
}

pipeline::Inputs inputs_for(const Project& project, const FileSystem& files, const Options& options) {
  return {files, pipeline::standard_library(), project.entry, options.choices, options.limits};
}

std::string output_directory(const Project& project, const Options& options) {
  return options.output.empty() ? path_in(project, "generated") : options.output;
}

tools::CompileSettings settings_of(const Options& options, Environment& environment) {
  return {options.choices,
          options.limits,
          options.selection,
          options.today,
          options.print.value_or(pipeline::Phase::artifacts),
          stopwatch(options, environment),
          options.tolerates_harm};
}

std::unique_ptr<CompiledProject> compile_project(const Project& project, const Options& options,
                                                 Environment& environment) {
  return tools::compile_project(project, settings_of(options, environment));
}

ProjectCheck check_project(const Project& project, const Options& options, Environment& environment) {
  return tools::check_project(project, settings_of(options, environment));
}

int save_lock(const Project& project, const sema::Lock& lock, const sema::Lock& previous,
              const Options& options, Environment& environment) {
  const auto path = path_in(project, pipeline::lock_file);
  const bool current = lock == previous;
  if (!current) {
    if (const auto replaced = tools::write_lock_file(project, lock); !replaced) {
      return report_fatal(replaced.failure().message, environment);
    }
  }
  if (!options.quiet) environment.out << (current ? path + " is up to date\n" : "wrote " + path + "\n");
  return exit_success;
}

diagnostics::TextStyle text_style(const Options& options, const Environment& environment, std::string root) {
  return {use_color(options, environment), 80, std::move(root), options.limits.errors};
}

int exit_code_of(const CompiledProject& run) {
  for (const auto& diagnostic : run.sink.sorted()) {
    if (diagnostic.code.number == catalog::cannot_read.code.number ||
        diagnostic.code.number == catalog::unexplained.code.number) {
      return exit_fatal;
    }
  }
  return run.sink.has_errors() ? exit_findings : exit_success;
}

std::string render_diagnostics(const CompiledProject& run, const Options& options,
                               const Environment& environment) {
  const auto list = pipeline::present(run.sink, run.compilation);
  const auto suppressed = options.verbose ? run.sink.suppressed_count() : 0;
  return diagnostics::render_text(list, run.compilation.sources, text_style(options, environment, run.root),
                                  suppressed);
}

int show_diagnostics(const CompiledProject& run, const Options& options, Environment& environment) {
  environment.err << render_diagnostics(run, options, environment);
  return exit_code_of(run);
}

int take_findings(ProjectCheck& check, const Options& options, Environment& environment,
                  std::string* printed) {
  tools::merge_findings(check);
  diagnostics::Quota quota(options.limits.errors);
  std::vector<diagnostics::Diagnostic> list;
  std::string text;
  for (const auto& [diagnostic, run] : check.found) {
    list.push_back(diagnostic);
    if (!quota.admit(diagnostic)) continue;
    const auto style = text_style(options, environment, run->root);
    text += diagnostics::render_text(diagnostic, run->compilation.sources, style) + "\n";
  }
  text += quota.summary() + diagnostics::render_summary(list, options.verbose ? check.suppressed : 0);
  environment.err << text;
  if (printed != nullptr) *printed = std::move(text);

  int code = exit_success;
  for (const auto& run : check.runs) {
    code = std::max(code, exit_code_of(*run));
    run->sink.take_since(0);
  }
  return code;
}

tools::Finding finding_of(const CompiledProject& run, const diagnostics::Diagnostic& d, bool fails,
                          const std::string& path) {
  const auto& sources = run.compilation.sources;
  const auto place = [&](Span span) -> tools::Location {
    if (!span.known()) return {path, {}, {}};
    return {diagnostics::path_from(run.root, sources[span.file].path), sources.start(span),
            sources.end(span)};
  };
  tools::Finding result{d.code, fails, place(d.span), d.message, d.label, {}, d.hints, {}, ""};
  for (const auto& note : d.notes) {
    result.notes.push_back({note.span.known() ? std::optional(place(note.span)) : std::nullopt, note.text});
  }
  for (const auto& fix : d.fixes) {
    if (const auto edits = run.resolve_fix(fix)) {
      auto& flat = result.fixes.emplace_back(tools::Finding::Fix{fix.title, fix.safe, {}});
      for (const auto& edit : *edits) flat.edits.push_back({place(edit.span), edit.text});
    }
  }
  result.text = diagnostics::render_text(d, sources, {false, 80, run.root});
  return result;
}

pin::Settings pin_settings(const Options& options) {
  return {options.refresh, options.unsigned_packages, options.update, options.quiet};
}

remote::SecretSettings secret_settings(const Project& project, const Options& options) {
  return {project.root, options.remote.vault_password_files, options.choices.environment};
}

tools::ReadSettings read_settings(const Options& options) {
  return {options.limits.unpacked, options.quiet,
          options.audit.rebuild ? oci::Detail::entries : oci::Detail::summary};
}

int report_fatal(const std::string& message, Environment& environment) {
  environment.err << fmt::format("herdc: {}\n", printable(message));
  return exit_fatal;
}

int print_layers(const Project& project, const Options& options, Environment& environment) {
  CompiledProject run;
  std::optional<Result<std::string>> text;
  const auto finish = [&](sema::Session& session, const pipeline::Compilation& c) {
    if (!run.sink.has_errors()) text = session.layers(options.layers, c.lowered.project_model());
  };
  auto inputs = inputs_for(project, *project.files, options);
  inputs.loads_whole_library = true;
  run.compilation = pipeline::compile(inputs, pipeline::Phase::model, run.sink, {}, finish);
  if (!text) return show_diagnostics(run, options, environment);
  if (!*text) return report_fatal(text->failure().message, environment);
  environment.out << **text;
  return exit_success;
}

}  // namespace herdc::cli
