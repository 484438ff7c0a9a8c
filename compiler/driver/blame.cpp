#include <fmt/format.h>

#include <algorithm>
#include <deque>
#include <optional>
#include <ostream>

#include "compiler/base/json.h"
#include "compiler/base/spelling.h"
#include "compiler/base/text.h"
#include "compiler/driver/blame_chain.h"
#include "compiler/driver/commands.h"
#include "compiler/driver/environments.h"
#include "compiler/driver/manifest_lines.h"
#include "compiler/driver/project.h"
#include "compiler/output/content.h"

/// `herdc blame`: why a generated line is there, and what a line of the sources reaches.
namespace herdc::driver {
namespace {

/// "core/web.sh:12" → the path and 12.
struct BlamedLocation {
  std::string path;
  std::optional<std::size_t> line = {};
};
BlamedLocation parse_place(const std::string& text) {
  const auto colon = text.rfind(':');
  const auto number = colon == std::string::npos ? std::nullopt : parse_integer(text.substr(colon + 1));
  if (!number || *number < 0) return {text};
  return {text.substr(0, colon), static_cast<std::size_t>(*number)};
}

bool is_below(std::string_view path, std::string_view end) {
  return path == end || (path.ends_with(end) && path[path.size() - end.size() - 1] == '/');
}

/// A generated file that was asked for.
struct Asked {
  Output output;
  const artifact::Artifact& file;
  std::string name;  ///< of the file, with its tree where there are several
};

class Blame {
 public:
  Blame(const Project& project, const Options& options, Environment& environment, Run& run,
        const Origins& origins)
      : project_(project), options_(options), environment_(environment), run_(run), origins_(origins) {
    list_files();
  }

  int run() {
    return options_.impact.empty() ? explain(parse_place(options_.of_output))
                                   : impact(parse_place(options_.impact));
  }

 private:
  void list_files() {
    const auto all = outputs(run_.compilation);
    const auto add = [&](const Output& output, const artifact::Artifact& file) {
      files_.push_back({output, file, (all.size() > 1 ? output.tree.name + "/" : "") + file.path});
    };
    for (const auto& output : all) {
      for (const auto& [path, file] : output.tree.artifacts) add(output, file);
      for (auto& file : writer_files(output, facts_of(project_, output)))
        add(output, writer_files_.emplace_back(std::move(file)));
    }
  }

  // --- why a line is there ---

  int explain(const BlamedLocation& place) {
    const auto found = find(place.path);
    if (found.size() != 1) return refuse(place.path, found);
    const auto& [output, file, name] = found.front();
    const auto lines = lines_of(file);
    if (place.line && (*place.line == 0 || *place.line > lines.size()))
      return could_not_run(fmt::format("{} has {} lines, from 1 on", name, lines.size()), environment_);
    say_when_other_sources(output);
    const Attribution attribution(run_.compilation, output, origins_);
    if (place.line)
      show(attribution, found.front(), lines[*place.line - 1]);
    else if (options_.format == "json")
      environment_.out << json::write(overview_json(found.front(), lines));
    else
      environment_.out << overview(lines);
    return exit_fine;
  }

  /// As people have it: in the tree, below `generated`, or absolute.
  std::vector<Asked> find(const std::string& path) const {
    std::vector<Asked> exact, ending;
    for (const auto& found : files_) {
      const auto full = found.output.tree.name + "/" + found.file.path;
      if (path == found.file.path || is_below(path, full))
        exact.push_back(found);
      else if (is_below(full, path))
        ending.push_back(found);
    }
    return exact.empty() ? ending : exact;
  }

  int refuse(const std::string& path, const std::vector<Asked>& found) {
    std::vector<std::string> names;
    for (const auto& one : found) names.push_back(one.name);
    if (!names.empty())
      return could_not_run(fmt::format("`{}` could be {}", path, enumerate(names, "or")), environment_);
    if (run_.compilation.sources.find(path))
      return could_not_run(
          fmt::format("`{0}` is a source; `herdc blame --impact {0}:LINE` says what comes of a line", path),
          environment_);
    for (const auto& one : files_) names.push_back(one.file.path);
    const auto near = did_you_mean(path, names).text;
    return could_not_run(
        fmt::format("no generated file is called `{}`{}", path, near.empty() ? "" : "; " + near),
        environment_);
  }

  /// What is answered is the tree as it would be built now.
  void say_when_other_sources(const Output& output) {
    const auto directory = options_.output.empty() ? path_in(project_, "generated") : options_.output;
    const auto manifest = output::read_manifest(directory, output.tree.name, run_.sink);
    if (!manifest || !*manifest) return;
    output::Content now;
    output::fill(now, output.tree, facts_of(project_, output));
    if (now.manifest.files == (*manifest)->files) return;
    environment_.err << fmt::format(
        "note: {}/{} is out of date; lines are those that a build would write now\n", directory,
        output.tree.name);
  }

  std::string main_place(const Line& line) const {
    return run_.compilation.sources.place(origins_.plain(line.file.origins[line.number].front()));
  }

  json::Value overview_json(const Asked& found, const std::vector<Line>& lines) const {
    json::Value::Array rows;
    for (const auto& line : lines)
      rows.emplace_back(json::Value::Object{{"line", static_cast<std::int64_t>(line.number + 1)},
                                            {"text", std::string(line.text)},
                                            {"place", main_place(line)}});
    return json::Value::Object{
        {"tree", found.output.tree.name}, {"path", found.file.path}, {"lines", std::move(rows)}};
  }

  /// Each line with its main place.
  std::string overview(const std::vector<Line>& lines) const {
    std::size_t width = 0;
    for (const auto& line : lines) width = std::max(width, main_place(line).size());
    std::string out;
    for (const auto& line : lines)
      out +=
          fmt::format("{:<{}}  {:>4}  {}\n", main_place(line), width, line.number + 1, printable(line.text));
    return out;
  }

  void show(const Attribution& attribution, const Asked& found, const Line& line) {
    const auto chain = reasons(run_.compilation, origins_, attribution.origins_of(line));
    const auto wholes = attribution.wholes_in(line);
    auto users = reasons(run_.compilation, origins_, attribution.users_of(line.file));
    if (options_.format == "json") {
      environment_.out << json::write(to_json(found, line, chain, wholes, users));
      return;
    }
    environment_.out << fmt::format("{}:{}  {}\n", found.name, line.number + 1, printable(line.text))
                     << layout(chain);
    for (const auto* whole : wholes)
      environment_.out << describe(*whole, reasons(run_.compilation, origins_, whole->origins));
    std::erase_if(users, [&](const Reason& user) { return is_among(chain, user); });
    if (!users.empty()) environment_.out << "  the image is used by\n" << layout(users);
  }

  static bool is_among(const std::vector<Reason>& reasons, const Reason& line) {
    return std::any_of(reasons.begin(), reasons.end(), [&](const Reason& reason) {
      return reason.file == line.file && reason.line == line.line;
    });
  }

  /// The lines themselves when they are few.
  static std::string describe(const Whole& whole, const std::vector<Reason>& lines) {
    constexpr std::size_t few = 8;
    const bool are_shown = !lines.empty() && lines.size() <= few;
    return fmt::format("  and all that goes into {} ({} {} of the sources){}\n", whole.what, lines.size(),
                       lines.size() == 1 ? "line" : "lines", are_shown ? ":" : "") +
           (are_shown ? layout(lines) : "");
  }

  json::Value to_json(const Asked& found, const Line& line, const std::vector<Reason>& chain,
                      const std::vector<const Whole*>& wholes, const std::vector<Reason>& users) const {
    json::Value::Array through;
    for (const auto* whole : wholes)
      through.emplace_back(json::Value::Object{
          {"what", whole->what}, {"lines", to_json(reasons(run_.compilation, origins_, whole->origins))}});
    json::Value::Object answer{{"tree", found.output.tree.name},
                               {"path", found.file.path},
                               {"line", static_cast<std::int64_t>(line.number + 1)},
                               {"text", std::string(line.text)},
                               {"from", to_json(chain)},
                               {"through", std::move(through)}};
    if (!users.empty()) answer["used_by"] = to_json(users);
    return answer;
  }

  static json::Value to_json(const std::vector<Reason>& reasons) {
    json::Value::Array rows;
    for (const auto& reason : reasons)
      rows.emplace_back(json::Value::Object{{"file", reason.file},
                                            {"line", std::int64_t{reason.line}},
                                            {"what", reason.what},
                                            {"text", reason.text}});
    return rows;
  }

  // --- what a line of the sources reaches ---

  int impact(const BlamedLocation& place) {
    const auto& sources = run_.compilation.sources;
    const auto file = find_source(place.path);
    if (!file) return exit_could_not_run;
    const auto count = sources[*file].line_starts.size();
    const auto line = place.line.value_or(0);
    if (line == 0 || line > count)
      return could_not_run(fmt::format("say which line: `{}:N`, N from 1 to {}", sources[*file].path, count),
                           environment_);
    const auto wanted = [&](Span span) { return span.file == *file && sources.start(span).line == line; };
    json::Value::Array rows;
    std::string text;
    for (const auto& output : outputs(run_.compilation)) reach(output, wanted, rows, text);
    if (options_.format == "json")
      environment_.out << json::write(rows);
    else
      environment_.out << fmt::format("{}:{}  {}\n", sources[*file].path, line,
                                      printable(sources.line(*file, static_cast<std::uint32_t>(line))))
                       << (text.empty() ? "  reaches no generated line\n" : text);
    return exit_fine;
  }

  std::optional<FileId> find_source(const std::string& path) {
    const auto& sources = run_.compilation.sources;
    std::vector<std::string> names;
    for (std::uint32_t i = 0; i < sources.size(); ++i) {
      if (is_below(path, sources[FileId{i}].path)) return FileId{i};
      names.push_back(sources[FileId{i}].path);
    }
    const auto near = did_you_mean(path, names).text;
    could_not_run(fmt::format("`{}` is no source of this cluster{}", path, near.empty() ? "" : "; " + near),
                  environment_);
    return std::nullopt;
  }

  void reach(const Output& output, const Origins::Wanted& wanted, json::Value::Array& rows,
             std::string& text) {
    const Attribution attribution(run_.compilation, output, origins_);
    const Reach reach(attribution, origins_, wanted);
    for (const auto& [path, file] : output.tree.artifacts) {
      std::vector<Line> reached;
      for (const auto& line : lines_of(file))
        if (reach.reaches(line)) reached.push_back(line);
      if (reached.empty()) continue;
      text += fmt::format("{}{}:{}\n", run_.compilation.parts.size() == 1 ? "" : output.tree.name + "/", path,
                          describe(reached));
      json::Value::Array numbers;
      for (const auto& line : reached) numbers.emplace_back(static_cast<std::int64_t>(line.number + 1));
      rows.emplace_back(
          json::Value::Object{{"tree", output.tree.name}, {"path", path}, {"lines", std::move(numbers)}});
    }
  }

  /// "9-30, 33"
  static std::string ranges(const std::vector<Line>& lines) {
    std::string text;
    for (std::size_t i = 0, end = 0; i < lines.size(); i = end) {
      for (end = i + 1; end < lines.size() && lines[end].number == lines[end - 1].number + 1;) ++end;
      text += fmt::format("{}{}", text.empty() ? "" : ", ", lines[i].number + 1);
      if (end - i > 1) text += fmt::format("-{}", lines[end - 1].number + 1);
    }
    return text;
  }

  /// A few lines as they are; of many where they are.
  static std::string describe(const std::vector<Line>& reached) {
    constexpr std::size_t few = 4;
    const auto count = reached.front().file.origins.size();
    if (reached.size() > few)
      return reached.size() == count
                 ? fmt::format(" all {} lines", count)
                 : fmt::format(" {} of {} lines: {}", reached.size(), count, ranges(reached));
    std::string text;
    for (const auto& line : reached)
      text += fmt::format("\n  {:>4}  {}", line.number + 1, printable(line.text));
    return text;
  }

  const Project& project_;
  const Options& options_;
  Environment& environment_;
  Run& run_;
  const Origins& origins_;
  std::deque<artifact::Artifact> writer_files_;
  std::vector<Asked> files_;
};

/// The project of a source: `cluster.herd` beside it, or in the nearest directory above that has one.
std::string file_above(const std::string& source, Environment& environment) {
  const auto usual = Options{}.file;
  for (auto end = source.rfind('/'); end != std::string::npos;
       end = end == 0 ? end - 1 : source.rfind('/', end - 1)) {
    const auto directory = source.substr(0, end + 1);
    const auto files = environment.open(directory);
    if (files && (*files)->status(usual).kind != FileKind::missing) return directory + usual;
  }
  return usual;
}

/// FILE where it is given: the only word beside `--impact`, or the one behind PATH. Else the project of what
/// is asked for; that of a generated file is beside `generated`.
std::string file_for(const Options& options, Environment& environment) {
  const auto usual = Options{}.file;
  if (options.file != usual) return options.file;
  const auto& named = options.of_output;
  if (!options.impact.empty()) return named.empty() ? file_above(options.impact, environment) : named;
  const auto generated = ("/" + named).rfind("/generated/");
  return generated == std::string::npos ? usual : named.substr(0, generated) + usual;
}

}  // namespace

int blame(const Options& options, Environment& environment) {
  const auto project = open_project(file_for(options, environment), environment);
  if (!project) return exit_could_not_run;
  Origins origins;
  const auto run = compile_project(*project, options, environment, &origins);
  if (auto name = environment_of_tree(*run, options.of_output); !name.empty()) {
    auto chosen = options;
    chosen.choices.environment = std::move(name);
    return blame(chosen, environment);
  }
  if (run->sink.has_errors()) return show_diagnostics(*run, options, environment);
  return Blame(*project, options, environment, *run, origins).run();
}

}  // namespace herdc::driver
