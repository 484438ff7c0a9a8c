#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <ostream>

#include "compiler/base/replace_file.h"
#include "compiler/base/spelling.h"
#include "compiler/driver/commands.h"
#include "compiler/driver/project.h"
#include "compiler/picture/writers.h"

/// `herdc graph`: what needs what, and where it runs.
namespace herdc::driver {
namespace {

struct Format {
  std::string_view name;
  std::string_view ending;
  std::string (*write)(const picture::Pictures& pictures);
  bool folds;  ///< for readers; a program gets each declaration
};
constexpr std::array formats = {
    Format{"text", ".txt", picture::write_text, true}, Format{"dot", ".dot", picture::write_dot, true},
    Format{"mermaid", ".mmd", picture::write_mermaid, true},
    Format{"json", ".json", picture::write_json, false}, Format{"svg", ".svg", picture::write_svg, true}};

/// As asked for; else what the file's name ends in; else text.
const Format& format_of(const Options& options) {
  for (const auto& format : formats)
    if (options.picture_format.empty() ? options.output.ends_with(format.ending)
                                       : options.picture_format == format.name)
      return format;
  return formats.front();
}

/// Nobody wants text in such a file.
bool asks_for_other_picture(const Options& options) {
  constexpr std::array endings = {".png", ".pdf", ".jpg", ".jpeg", ".gif", ".webp"};
  return options.picture_format.empty() &&
         std::ranges::any_of(endings, [&](const char* ending) { return options.output.ends_with(ending); });
}

picture::Pictures draw(const Compilation& c, const Options& options, bool everything) {
  picture::Pictures all;
  for (const auto& output : outputs(c)) {
    all.push_back(picture::make(output.model, everything));
    all.back().environment = options.choices.environment;
  }
  return all;
}

/// Leaves only the clusters that know the name; false when none does.
bool keep_around(picture::Pictures& all, const std::string& name) {
  std::erase_if(all, [&](auto& picture) { return !picture::keep_around(picture, name); });
  return !all.empty();
}

/// What the source calls it that machines and Marathon know by this name.
std::string as_written(const Compilation& c, const std::string& name) {
  for (const auto& output : outputs(c))
    for (const auto kind : {schema::BlockType::service, schema::BlockType::app})
      for (const auto id : output.model.of_kind(kind))
        if (output.model[id].name == name) return output.model[id].path;
  return name;
}

/// None when nothing has the name.
picture::Pictures pictures_around(const Compilation& c, const Options& options) {
  for (const auto& name : {options.around, as_written(c, options.around)})
    for (const bool everything : {options.everything, true})  // an image or a volume, say
      if (auto all = draw(c, options, everything); keep_around(all, name)) return all;
  return {};
}

int unknown(const std::string& name, const picture::Pictures& all, Environment& environment) {
  std::vector<std::string> known;
  for (const auto& picture : all)
    for (auto& word : picture::names(picture)) known.push_back(std::move(word));
  could_not_run(fmt::format("nothing here is called `{}`", name), environment);
  const auto near = did_you_mean(name, known).text;
  environment.err << fmt::format("  help: {}\n", near.empty() ? "`herdc graph` lists what there is" : near);
  return exit_could_not_run;
}

}  // namespace

std::vector<std::string> graph_formats() {
  std::vector<std::string> names;
  for (const auto& format : formats) names.emplace_back(format.name);
  return names;
}

int graph(const Options& options, Environment& environment) {
  if (asks_for_other_picture(options))
    return could_not_run(
        fmt::format("cannot draw `{}`: a picture ends in `.svg`; graphviz makes others of `--format dot`",
                    options.output),
        environment);
  const auto project = open_project(options.file, environment);
  if (!project) return exit_could_not_run;
  auto compiled = options;
  compiled.print = Phase::graph;
  const auto run = compile_project(*project, compiled, environment);
  const int code = show_diagnostics(*run, options, environment);
  if (code != exit_fine) return code;
  const auto& c = run->compilation;
  auto all = options.around.empty() ? draw(c, options, options.everything) : pictures_around(c, options);
  if (all.empty()) return unknown(options.around, draw(c, options, true), environment);
  const auto& format = format_of(options);
  if (format.folds) std::for_each(all.begin(), all.end(), picture::fold);
  const auto text = format.write(all);
  if (options.output.empty()) return environment.out << text, exit_fine;
  const auto written = replace_file(options.output, text);
  return written ? exit_fine : could_not_run(written.failure().message, environment);
}

}  // namespace herdc::driver
