#include <fmt/format.h>

#include <algorithm>
#include <ostream>

#include "compiler/support/base/spelling.h"
#include "tools/cli/commands.h"
#include "tools/cli/picture_output.h"
#include "tools/cli/project.h"

/// `herdc graph`: draws dependencies and placement.
namespace herdc::cli {
namespace {

diagram::Pictures draw(const pipeline::Compilation& c, const Options& options, bool everything) {
  diagram::Pictures all;
  for (const auto& cluster : c.clusters) {
    all.push_back(diagram::make(cluster.model, everything));
    all.back().environment = options.choices.environment;
  }
  return all;
}

/// Restricts the pictures to the neighborhood of `name`. Returns false if no cluster has it.
bool keep_around(diagram::Pictures& all, const std::string& name) {
  std::erase_if(all, [&](auto& picture) { return !diagram::keep_around(picture, name); });
  return !all.empty();
}

/// Maps the deployed name of a service or app to its path in the source.
std::string source_path(const pipeline::Compilation& c, const std::string& name) {
  for (const auto& cluster : c.clusters) {
    for (const auto kind : {schema::BlockType::service, schema::BlockType::app, schema::BlockType::job}) {
      for (const auto id : cluster.model.of_kind(kind)) {
        if (cluster.model[id].name == name) return cluster.model[id].path;
      }
    }
  }
  return name;
}

/// Draws the neighborhood of `--around`. Returns no pictures if the name is unknown.
diagram::Pictures pictures_around(const pipeline::Compilation& c, const Options& options) {
  // Images, secrets and the parts of components appear only with `everything`.
  for (const auto& name : {options.around, source_path(c, options.around)}) {
    for (const bool everything : {options.everything, true}) {
      if (auto all = draw(c, options, everything); keep_around(all, name)) return all;
    }
  }
  return {};
}

int report_unknown_name(const std::string& name, const diagram::Pictures& all, Environment& environment) {
  std::vector<std::string> known;
  for (const auto& picture : all) {
    for (auto& word : diagram::names(picture)) known.push_back(std::move(word));
  }
  report_fatal(fmt::format("unknown name `{}`", name), environment);
  const auto near = did_you_mean(name, known).text;
  environment.err << fmt::format("  help: {}\n",
                                 near.empty() ? "run `herdc graph --all` to list all names" : near);
  return exit_fatal;
}

}  // namespace

int run_graph(const Options& options, Environment& environment) {
  const auto& format = select_picture_format(options);
  const auto project = open_project(options.file, environment);
  if (!project) return exit_fatal;
  auto compiled = options;
  compiled.print = pipeline::Phase::graph;
  const auto run = compile_project(*project, compiled, environment);
  const int code = show_diagnostics(*run, options, environment);
  if (code != exit_success) return code;
  const auto& c = run->compilation;
  auto all = options.around.empty() ? draw(c, options, options.everything) : pictures_around(c, options);
  if (all.empty()) return report_unknown_name(options.around, draw(c, options, true), environment);
  if (format.name != "json") std::for_each(all.begin(), all.end(), diagram::fold);
  return write_picture(format.write(all), format, options, environment);
}

}  // namespace herdc::cli
