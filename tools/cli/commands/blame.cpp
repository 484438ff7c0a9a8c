#include <fmt/format.h>

#include <algorithm>
#include <deque>
#include <optional>
#include <ostream>

#include "compiler/formats/artifact/advice.h"
#include "compiler/output/content.h"
#include "compiler/support/base/json.h"
#include "compiler/support/base/spelling.h"
#include "compiler/support/base/text.h"
#include "tools/blame/blame_index.h"
#include "tools/blame/source_chain.h"
#include "tools/cli/commands.h"
#include "tools/cli/project.h"

/// `herdc blame`: traces generated lines to their sources, and source lines to their effects.
namespace herdc::cli {
namespace {

/// A PATH[:LINE] argument.
struct BlamedLocation {
  std::string path;
  std::optional<std::size_t> line = {};
};
BlamedLocation parse_location(const std::string& text) {
  const auto colon = text.rfind(':');
  const auto number = colon == std::string::npos ? std::nullopt : parse_integer(text.substr(colon + 1));
  if (!number || *number < 0) return {text};
  return {text.substr(0, colon), static_cast<std::size_t>(*number)};
}

bool is_below(std::string_view path, std::string_view end) {
  return path == end || (path.ends_with(end) && path[path.size() - end.size() - 1] == '/');
}

/// A generated file and its cluster.
struct GeneratedFile {
  const pipeline::Cluster& cluster;
  const artifact::Artifact& file;
  std::string name;  ///< prefixed with the cluster's directory if there are several
};

class Blame {
 public:
  Blame(const Project& project, const Options& options, Environment& environment, CompiledProject& run,
        const ProvenanceGraph& origins)
      : project_(project), options_(options), environment_(environment), run_(run), origins_(origins) {
    list_files();
  }

  int run() {
    return options_.impact.empty() ? explain(parse_location(options_.generated_location))
                                   : impact(parse_location(options_.impact));
  }

 private:
  void list_files() {
    const auto& all = run_.compilation.clusters;
    const auto add = [&](const pipeline::Cluster& cluster, const artifact::Artifact& file) {
      files_.push_back({cluster, file, pipeline::path_prefix(run_.compilation, cluster) + file.path});
    };
    for (const auto& cluster : all) {
      for (const auto& [path, file] : cluster.tree.artifacts) add(cluster, file);
      for (auto& file : tools::writer_files(cluster, tools::facts_of(project_, cluster))) {
        add(cluster, writer_files_.emplace_back(std::move(file)));
      }
    }
  }

  // --- From a generated line to its sources ---

  int explain(const BlamedLocation& place) {
    const auto found = find(place.path);
    if (found.size() != 1) return report_no_match(place.path, found);
    const auto& [cluster, file, name] = found.front();
    const auto lines = tools::lines_of(file);
    if (place.line && (*place.line == 0 || *place.line > lines.size())) {
      return report_fatal(fmt::format("line number out of range: {} has {} lines", name, lines.size()),
                          environment_);
    }
    warn_if_out_of_date(cluster);
    const tools::BlameIndex index(run_.compilation, cluster, origins_);
    if (place.line) {
      show(index, found.front(), lines[*place.line - 1]);
    } else if (options_.format == "json") {
      environment_.out << json::write(overview_json(found.front(), lines));
    } else {
      environment_.out << overview(lines);
    }
    return exit_success;
  }

  /// Finds the files that match `path`, which may be absolute, relative to any parent directory, or a suffix.
  std::vector<GeneratedFile> find(const std::string& path) const {
    std::vector<GeneratedFile> exact, ending;
    for (const auto& found : files_) {
      const auto full = found.cluster.tree.name + "/" + found.file.path;
      if (path == found.file.path || is_below(path, full)) {
        exact.push_back(found);
      } else if (is_below(full, path)) {
        ending.push_back(found);
      }
    }
    return exact.empty() ? ending : exact;
  }

  int report_no_match(const std::string& path, const std::vector<GeneratedFile>& found) {
    std::vector<std::string> names;
    for (const auto& one : found) names.push_back(one.name);
    if (!names.empty()) {
      return report_fatal(fmt::format("`{}` is ambiguous; it matches {}", path, enumerate(names, "or")),
                          environment_);
    }
    if (run_.compilation.sources.find(path)) {
      return report_fatal(
          artifact::advice("`{0}` is a source file; use `herdc blame --impact {0}:LINE` to find "
                           "the lines that it generates",
                           path),
          environment_);
    }
    for (const auto& one : files_) names.push_back(one.file.path);
    const auto near = did_you_mean(path, names).text;
    return report_fatal(fmt::format("unknown generated file `{}`{}", path, near.empty() ? "" : "; " + near),
                        environment_);
  }

  /// Notes that line numbers may be off if the files on disk are out of date.
  void warn_if_out_of_date(const pipeline::Cluster& cluster) {
    const auto directory = output_directory(project_, options_);
    const auto manifest = output::read_manifest(directory, cluster.tree.name, run_.sink);
    if (!manifest || !*manifest) return;
    output::Content now;
    output::fill(now, cluster.tree, tools::facts_of(project_, cluster));
    if (now.manifest.files == (*manifest)->files) return;
    environment_.err << fmt::format(
        "note: {}/{} is out of date; line numbers refer to the output of the next build\n", directory,
        cluster.tree.name);
  }

  std::string primary_location(const tools::Line& line) const {
    return run_.compilation.sources.place(line.file.origins[line.number].front());
  }

  json::Value overview_json(const GeneratedFile& found, const std::vector<tools::Line>& lines) const {
    json::Value::Array rows;
    for (const auto& line : lines) {
      rows.emplace_back(json::Value::Object{{"line", static_cast<std::int64_t>(line.number + 1)},
                                            {"text", std::string(line.text)},
                                            {"location", primary_location(line)}});
    }
    return json::Value::Object{
        {"tree", found.cluster.tree.name}, {"path", found.file.path}, {"lines", std::move(rows)}};
  }

  /// Annotates each line with its primary origin.
  std::string overview(const std::vector<tools::Line>& lines) const {
    std::size_t width = 0;
    for (const auto& line : lines) width = std::max(width, primary_location(line).size());
    std::string out;
    for (const auto& line : lines) {
      out += fmt::format("{:<{}}  {:>4}  {}\n", primary_location(line), width, line.number + 1,
                         printable(line.text));
    }
    return out;
  }

  void show(const tools::BlameIndex& index, const GeneratedFile& found, const tools::Line& line) {
    const auto chain = tools::source_lines(run_.compilation, origins_, index.origins_of(line));
    const auto aggregates = index.aggregates_in(line);
    auto users = tools::source_lines(run_.compilation, origins_, index.users_of(line.file));
    if (options_.format == "json") {
      environment_.out << json::write(to_json(found, line, chain, aggregates, users));
      return;
    }
    environment_.out << fmt::format("{}:{}  {}\n", found.name, line.number + 1, printable(line.text))
                     << tools::format_source_lines(chain);
    for (const auto* aggregate : aggregates) {
      environment_.out << describe(*aggregate,
                                   tools::source_lines(run_.compilation, origins_, aggregate->origins));
    }
    std::erase_if(users, [&](const tools::SourceLine& user) { return is_among(chain, user); });
    if (!users.empty()) environment_.out << "  the image is used by\n" << tools::format_source_lines(users);
  }

  static bool is_among(const std::vector<tools::SourceLine>& lines, const tools::SourceLine& line) {
    return std::any_of(lines.begin(), lines.end(), [&](const tools::SourceLine& source) {
      return source.file == line.file && source.line == line.line;
    });
  }

  /// Describes an aggregate, listing its source lines if there are few.
  static std::string describe(const tools::Aggregate& aggregate,
                              const std::vector<tools::SourceLine>& lines) {
    constexpr std::size_t few = 8;
    const bool are_shown = !lines.empty() && lines.size() <= few;
    return fmt::format("  and all inputs of {} ({} source {}){}\n", aggregate.what, lines.size(),
                       lines.size() == 1 ? "line" : "lines", are_shown ? ":" : "") +
           (are_shown ? tools::format_source_lines(lines) : "");
  }

  json::Value to_json(const GeneratedFile& found, const tools::Line& line,
                      const std::vector<tools::SourceLine>& chain,
                      const std::vector<const tools::Aggregate*>& aggregates,
                      const std::vector<tools::SourceLine>& users) const {
    json::Value::Array through;
    for (const auto* aggregate : aggregates) {
      through.emplace_back(json::Value::Object{
          {"what", aggregate->what},
          {"lines", to_json(tools::source_lines(run_.compilation, origins_, aggregate->origins))}});
    }
    json::Value::Object answer{{"tree", found.cluster.tree.name},
                               {"path", found.file.path},
                               {"line", static_cast<std::int64_t>(line.number + 1)},
                               {"text", std::string(line.text)},
                               {"from", to_json(chain)},
                               {"through", std::move(through)}};
    if (!users.empty()) answer["used_by"] = to_json(users);
    return answer;
  }

  static json::Value to_json(const std::vector<tools::SourceLine>& lines) {
    json::Value::Array rows;
    for (const auto& source : lines) {
      rows.emplace_back(json::Value::Object{{"file", source.file},
                                            {"line", std::int64_t{source.line}},
                                            {"what", source.what},
                                            {"text", source.text}});
    }
    return rows;
  }

  // --- From a source line to the generated lines ---

  int impact(const BlamedLocation& place) {
    const auto& sources = run_.compilation.sources;
    const auto file = find_source(place.path);
    if (!file) return exit_fatal;
    const auto count = sources[*file].line_starts.size();
    const auto line = place.line.value_or(0);
    if (line == 0 || line > count) {
      return report_fatal(
          fmt::format("expected `{}:LINE` with a line number between 1 and {}", sources[*file].path, count),
          environment_);
    }
    const auto wanted = [&](Span span) { return span.file == *file && sources.start(span).line == line; };
    json::Value::Array rows;
    std::string text;
    for (const auto& cluster : run_.compilation.clusters) reach(cluster, wanted, rows, text);
    if (options_.format == "json") {
      environment_.out << json::write(rows);
    } else {
      environment_.out << fmt::format("{}:{}  {}\n", sources[*file].path, line,
                                      printable(sources.line(*file, static_cast<std::uint32_t>(line))))
                       << (text.empty() ? "  affects no generated line\n" : text);
    }
    return exit_success;
  }

  std::optional<FileId> find_source(const std::string& path) {
    const auto& sources = run_.compilation.sources;
    std::vector<std::string> names;
    for (std::uint32_t i = 0; i < sources.size(); ++i) {
      if (is_below(path, sources[FileId{i}].path)) return FileId{i};
      names.push_back(sources[FileId{i}].path);
    }
    const auto near = did_you_mean(path, names).text;
    report_fatal(
        fmt::format("`{}` is not a source file of this project{}", path, near.empty() ? "" : "; " + near),
        environment_);
    return std::nullopt;
  }

  void reach(const pipeline::Cluster& cluster, const ProvenanceGraph::Predicate& wanted,
             json::Value::Array& rows, std::string& text) {
    const tools::BlameIndex index(run_.compilation, cluster, origins_);
    const tools::ImpactIndex reach(index, origins_, wanted);
    for (const auto& [path, file] : cluster.tree.artifacts) {
      std::vector<tools::Line> reached;
      for (const auto& line : tools::lines_of(file)) {
        if (reach.reaches(line)) reached.push_back(line);
      }
      if (reached.empty()) continue;
      text +=
          fmt::format("{}{}:{}\n", pipeline::path_prefix(run_.compilation, cluster), path, describe(reached));
      json::Value::Array numbers;
      for (const auto& line : reached) numbers.emplace_back(static_cast<std::int64_t>(line.number + 1));
      rows.emplace_back(
          json::Value::Object{{"tree", cluster.tree.name}, {"path", path}, {"lines", std::move(numbers)}});
    }
  }

  /// Formats line numbers as ranges: "9-30, 33".
  static std::string ranges(const std::vector<tools::Line>& lines) {
    std::string text;
    for (std::size_t i = 0, end = 0; i < lines.size(); i = end) {
      for (end = i + 1; end < lines.size() && lines[end].number == lines[end - 1].number + 1;) ++end;
      text += fmt::format("{}{}", text.empty() ? "" : ", ", lines[i].number + 1);
      if (end - i > 1) text += fmt::format("-{}", lines[end - 1].number + 1);
    }
    return text;
  }

  /// Lists the lines if there are few, and otherwise only their numbers.
  static std::string describe(const std::vector<tools::Line>& reached) {
    constexpr std::size_t few = 4;
    const auto count = reached.front().file.origins.size();
    if (reached.size() > few) {
      return reached.size() == count
                 ? fmt::format(" all {} lines", count)
                 : fmt::format(" {} of {} lines: {}", reached.size(), count, ranges(reached));
    }
    std::string text;
    for (const auto& line : reached) {
      text += fmt::format("\n  {:>4}  {}", line.number + 1, printable(line.text));
    }
    return text;
  }

  const Project& project_;
  const Options& options_;
  Environment& environment_;
  CompiledProject& run_;
  const ProvenanceGraph& origins_;
  std::deque<artifact::Artifact> writer_files_;
  std::vector<GeneratedFile> files_;
};

/// Returns the nearest cluster.herd above a source file.
std::string nearest_entry_file(const std::string& source, Environment& environment) {
  const auto usual = Options{}.file;
  for (auto end = source.rfind('/'); end != std::string::npos;
       end = end == 0 ? end - 1 : source.rfind('/', end - 1)) {
    const auto directory = source.substr(0, end + 1);
    const auto files = environment.open(directory);
    if (files && (*files)->status(usual).kind != FileKind::missing) return directory + usual;
  }
  return usual;
}

/// Returns the entry file: the explicit argument if given, or else the project that contains the queried
/// path.
std::string entry_file_for(const Options& options, Environment& environment) {
  const auto usual = Options{}.file;
  if (options.file != usual) return options.file;
  const auto& named = options.generated_location;
  if (!options.impact.empty()) return named.empty() ? nearest_entry_file(options.impact, environment) : named;
  const auto generated = ("/" + named).rfind("/generated/");
  return generated == std::string::npos ? usual : named.substr(0, generated) + usual;
}

}  // namespace

int run_blame(const Options& options, Environment& environment) {
  const auto project = open_project(entry_file_for(options, environment), environment);
  if (!project) return exit_fatal;
  const auto run = tools::trace(*project, settings_of(options, environment));
  if (auto name = environment_of_tree(*run, options.generated_location); !name.empty()) {
    auto chosen = options;
    chosen.choices.environment = std::move(name);
    return run_blame(chosen, environment);
  }
  if (run->sink.has_errors()) return show_diagnostics(*run, options, environment);
  return Blame(*project, options, environment, *run, run->origins).run();
}

}  // namespace herdc::cli
