#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <ostream>

#include "compiler/base/spelling.h"
#include "compiler/cli/commands.h"
#include "compiler/cli/project.h"
#include "compiler/picture/writers.h"
#include "compiler/platform/disk.h"

/// `herdc graph`: draws dependencies and placement.
namespace herdc::cli {
namespace {

struct Format {
  std::string_view name;
  std::string_view extension;
  std::string (*write)(const picture::Pictures& pictures);
  bool folds;  ///< whether similar declarations are merged into one node
};
constexpr std::array formats = {
    Format{"text", ".txt", picture::write_text, true}, Format{"dot", ".dot", picture::write_dot, true},
    Format{"mermaid", ".mmd", picture::write_mermaid, true},
    Format{"json", ".json", picture::write_json, false}, Format{"svg", ".svg", picture::write_svg, true}};

/// Selects the format from `--format` or the extension of `--output`. Defaults to text.
const Format& format_of(const Options& options) {
  for (const auto& format : formats)
    if (options.picture_format.empty() ? options.output.ends_with(format.extension)
                                       : options.picture_format == format.name)
      return format;
  return formats.front();
}

/// Returns true if `--output` names an unsupported image format, which the text default would corrupt.
bool is_unsupported_image(const Options& options) {
  constexpr std::array extensions = {".png", ".pdf", ".jpg", ".jpeg", ".gif", ".webp"};
  return options.picture_format.empty() && std::ranges::any_of(extensions, [&](const char* extension) {
           return options.output.ends_with(extension);
         });
}

picture::Pictures draw(const pipeline::Compilation& c, const Options& options, bool everything) {
  picture::Pictures all;
  for (const auto& cluster : c.clusters) {
    all.push_back(picture::make(cluster.model, everything));
    all.back().environment = options.choices.environment;
  }
  return all;
}

/// Restricts the pictures to the neighborhood of `name`. Returns false if no cluster has it.
bool keep_around(picture::Pictures& all, const std::string& name) {
  std::erase_if(all, [&](auto& picture) { return !picture::keep_around(picture, name); });
  return !all.empty();
}

/// Maps the deployed name of a service or app to its path in the source.
std::string source_path(const pipeline::Compilation& c, const std::string& name) {
  for (const auto& cluster : c.clusters)
    for (const auto kind : {schema::BlockType::service, schema::BlockType::app})
      for (const auto id : cluster.model.of_kind(kind))
        if (cluster.model[id].name == name) return cluster.model[id].path;
  return name;
}

/// Draws the neighborhood of `--around`. Returns no pictures if the name is unknown.
picture::Pictures pictures_around(const pipeline::Compilation& c, const Options& options) {
  // Images and volumes appear only with `everything`.
  for (const auto& name : {options.around, source_path(c, options.around)})
    for (const bool everything : {options.everything, true})
      if (auto all = draw(c, options, everything); keep_around(all, name)) return all;
  return {};
}

int report_unknown_name(const std::string& name, const picture::Pictures& all, Environment& environment) {
  std::vector<std::string> known;
  for (const auto& picture : all)
    for (auto& word : picture::names(picture)) known.push_back(std::move(word));
  report_fatal(fmt::format("unknown name `{}`", name), environment);
  const auto near = did_you_mean(name, known).text;
  environment.err << fmt::format("  help: {}\n",
                                 near.empty() ? "run `herdc graph --all` to list all names" : near);
  return exit_fatal;
}

}  // namespace

std::vector<std::string> graph_formats() {
  std::vector<std::string> names;
  for (const auto& format : formats) names.emplace_back(format.name);
  return names;
}

int run_graph(const Options& options, Environment& environment) {
  if (is_unsupported_image(options))
    return report_fatal(fmt::format("cannot write `{}`: unsupported image format; use `.svg`, or convert "
                                    "`--format dot` with Graphviz",
                                    options.output),
                        environment);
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
  const auto& format = format_of(options);
  if (format.folds) std::for_each(all.begin(), all.end(), picture::fold);
  const auto text = format.write(all);
  if (options.output.empty()) return environment.out << text, exit_success;
  const auto written = platform::replace_file(options.output, text);
  return written ? exit_success : report_fatal(written.failure().message, environment);
}

}  // namespace herdc::cli
