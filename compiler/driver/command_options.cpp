#include "compiler/driver/command_options.h"

#include <fmt/format.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <array>
#include <memory>

#include "compiler/base/spelling.h"
#include "compiler/base/text.h"
#include "compiler/driver/commands.h"
#include "compiler/driver/usage.h"
#include "compiler/types/text_types.h"

namespace herdc::driver {
namespace {

/// The argument is one of `words`.
CLI::Validator one_of(const std::vector<std::string>& words) {
  const auto check = [words](const std::string& word) {
    const bool known = std::find(words.begin(), words.end(), word) != words.end();
    return known ? "" : fmt::format("there is no `{}`; {}", word, suggest(word, words, "there are").text);
  };
  return {check, fmt::format("{{{}}}", fmt::join(words, ","))};
}

constexpr std::array colors = {std::pair{std::string_view("auto"), Color::automatic},
                               std::pair{std::string_view("always"), Color::always},
                               std::pair{std::string_view("never"), Color::never}};

void add_color(CLI::App& app, Options& options) {
  const auto set = [&options](const std::string& name) {
    for (const auto& [word, color] : colors)
      if (word == name) options.color = color;
  };
  app.add_option_function<std::string>("--color", set, "colour in messages")
      ->check(one_of({"auto", "always", "never"}))
      ->type_name("WHEN");
}

std::string is_date(const std::string& text) {
  return sema::text_type_problem(schema::Scalar::date, text);
}

void add_today(CLI::App& app, Options& options) {
  app.add_option("--today", options.today,
                 "the day on which exceptions with `until` may be over, as 2026-11-25; no clock is read, so "
                 "without it none is")
      ->check(is_date)
      ->type_name("DATE");
}

const LimitInfo& find_limit(const std::string& name) {
  const auto* found = std::find_if(all_limits.begin(), all_limits.end(),
                                   [&](const auto& limit) { return limit.name == name; });
  if (found != all_limits.end()) return *found;
  std::vector<std::string> names;
  for (const auto& limit : all_limits) names.emplace_back(limit.name);
  throw CLI::ValidationError(
      "--limit", fmt::format("there is no `{}`; {}", name, suggest(name, names, "there are").text));
}

void set_limit(const std::string& word, Limits& limits) {
  const auto equals = word.find('=');
  const auto value = equals == std::string::npos ? std::nullopt : parse_integer(word.substr(equals + 1));
  if (!value) throw CLI::ValidationError("--limit", "NAME=N is expected, and this is `" + word + "`");
  const auto& limit = find_limit(word.substr(0, equals));
  if (*value < 1 || static_cast<std::size_t>(*value) > limit.most)
    throw CLI::ValidationError("--limit", fmt::format("`{}` is from 1 to {}", limit.name, limit.most));
  limits.*limit.member = static_cast<std::size_t>(*value);
}

void add_limits(CLI::App& app, Options& options) {
  app.add_option_function<std::vector<std::string>>(
         "--limit",
         [&options](const std::vector<std::string>& words) {
           for (const auto& word : words) set_limit(word, options.limits);
         },
         "another limit than the published one: `--limit instances=500000`; docs/reference/language.md has "
         "the names")
      ->type_name("NAME=N")
      ->allow_extra_args(false);
}

void add_choices(CLI::App& app, Options& options) {
  app.add_option("--env", options.choices.environment, "the environment to compile for")->type_name("NAME");
  const auto add = [&options](const std::string& word) {
    const auto equals = word.find('=');
    if (equals == std::string::npos)
      throw CLI::ValidationError("--param", "NAME=VALUE is expected, and this is `" + word + "`");
    options.choices.params.emplace_back(word.substr(0, equals), word.substr(equals + 1));
  };
  app.add_option_function<std::vector<std::string>>(
         "--param",
         [add](const std::vector<std::string>& words) {
           for (const auto& word : words) add(word);
         },
         "the value of a param of the project, above all that is written")
      ->type_name("NAME=VALUE")
      ->allow_extra_args(false);
  add_limits(app, options);
}

constexpr std::string_view layers_word = "layers";

/// `FILE`, and in front of it what `--print=layers` asks for. `check` takes several, but prints one.
void take_words(const std::vector<std::string>& words, bool asks_for_layers, bool several, Options& options) {
  if (asks_for_layers && words.empty())
    throw CLI::ValidationError("--print",
                               "`layers` is followed by what to look at: `--print=layers NAME.FIELD`");
  const std::size_t most = asks_for_layers ? 2 : 1;
  if (several && !options.print && !asks_for_layers && !words.empty()) options.files = words;
  if (several && !options.print && !asks_for_layers) return;
  if (words.size() > most)
    throw CLI::ValidationError("FILE",
                               fmt::format("one file is compiled, and `{}` is one more", words[most]));
  if (asks_for_layers) options.layers = words.front();
  if (words.size() == most) options.file = words.back();
}

void add_compile_options(CLI::App& app, Options& options, bool several) {
  const auto words = std::make_shared<std::vector<std::string>>();
  const auto asks_for_layers = std::make_shared<bool>(false);
  app.add_option("FILE", *words,
                 several
                     ? "files that describe clusters, or directories that have a cluster.herd in them or "
                       "below  [cluster.herd]"
                     : "the file that describes the cluster; its directory is the project  [cluster.herd]")
      ->expected(0, CLI::detail::expected_max_vector_size)  // `take_words` says what is too much
      ->type_name("");
  auto known = phase_names();
  known.emplace_back(layers_word);
  app.add_option_function<std::string>(
         "--print",
         [&options, asks_for_layers](const std::string& name) {
           options.print = find_phase(name);
           *asks_for_layers = name == layers_word;
         },
         fmt::format("print what a phase made, and write nothing: {}; or `--print=layers NAME.FIELD`: who "
                     "writes a field",
                     join(phase_names(), ", ")))
      ->check(one_of(known))
      ->type_name("PHASE");
  app.parse_complete_callback([words, asks_for_layers, several, &options] {
    take_words(*words, *asks_for_layers, several, options);
  });
  add_choices(app, options);
  app.add_flag("--timings", options.timings, "say how long each phase took");
  add_today(app, options);
  app.add_flag("-q,--quiet", options.quiet, "say nothing when all is well");
  add_color(app, options);
}

void add_build(CLI::App& app, Options& options) {
  add_compile_options(app, options, false);
  app.add_option("-o,--output", options.output,
                 "directory for the generated tree, instead of `generated` beside FILE")
      ->type_name("DIR");
  app.add_flag("--locked", options.locked, "stop when herd.lock would have to be changed");
  app.add_flag("--check", options.compare,
               "write nothing; list what a build would write, and end with 1 when there is something");
}

/// A list of codes, once or several times, with commas between them; checked word by word.
void add_codes(CLI::App& app, const std::string& name, std::optional<std::vector<std::string>>& codes,
               std::string (*problem)(const std::string&), const std::string& help) {
  app.add_option_function<std::vector<std::string>>(
         name, [&codes](const std::vector<std::string>& words) { codes = words; }, help)
      ->check(CLI::Validator(problem, ""))
      ->type_name("CODE,…")
      ->delimiter(',')
      ->allow_extra_args(false);
}

void add_check(CLI::App& app, Options& options) {
  add_compile_options(app, options, true);
  app.add_option(
         "--format", options.format,
         "text for people; json; sarif for code scanning; github for the lines of a pull request; junit "
         "for build servers")
      ->check(one_of({"text", "json", "sarif", "github", "junit", "short"}))
      ->capture_default_str()
      ->type_name("FORMAT");
  app.add_flag_callback(
      "--short", [&options] { options.format = "short"; },
      "a line for each finding: path:line:column: severity[CODE]: message");
  app.add_flag("--fix", options.fix, "mend what has one clear cure, and show patches for what may have one");
  auto& selection = options.selection;
  add_codes(app, "--select", selection.select, code_problem,
            "tell only these; the beginning of codes is enough: HERD41");
  add_codes(app, "--ignore", selection.ignore, code_problem, "do not tell these");
  add_codes(app, "--error-on", selection.error_on, error_on_problem,
            "end with 1 also for these warnings, or for `warning`: any");
  app.add_option("--survive", options.survive,
                 "say what stops when up to N machines or racks are lost, for each such loss")
      ->check(CLI::Range(1, 9))
      ->type_name("N");
}

void add_test(CLI::App& app, Options& options) {
  app.add_option("FILE", options.file, "the file that describes the cluster; its directory is the project")
      ->capture_default_str();
  app.add_option("--format", options.format, "how results are shown: text, or junit for build servers")
      ->check(one_of({"text", "junit"}))
      ->capture_default_str()
      ->type_name("FORMAT");
  add_choices(app, options);
  add_today(app, options);
  app.add_flag(
      "--mutate", options.mutate,
      "drop a host, swap ports, lower a number or remove a mount, one at a time in memory, and show which of "
      "these changes no test, rule or lint notices");
  app.add_flag("-q,--quiet", options.quiet, "say nothing of tests that pass");
  add_color(app, options);
}

void add_plan(CLI::App& app, Options& options) {
  app.add_option("FILE", options.file, "the file that describes the cluster; its directory is the project")
      ->capture_default_str();
  app.add_option("--from", options.from,
                 "what it is compared with: a revision of git, or a directory of sources")
      ->capture_default_str()
      ->type_name("GITREF|DIR");
  app.add_option("--format", options.format, "text, json, or markdown for a pull request")
      ->check(one_of({"text", "json", "markdown"}))
      ->capture_default_str()
      ->type_name("FORMAT");
  app.add_flag("--exit-code", options.exit_code, "end with 1 when something changes");
  add_choices(app, options);
  add_color(app, options);
}

void add_blame(CLI::App& app, Options& options) {
  auto* line =
      app.add_option("PATH", options.of_output,
                     "a generated file and a line of it, `core/web.sh:12`; without a line, where each of its "
                     "lines comes from")
          ->type_name("");
  app.add_option("FILE", options.file, "the file that describes the cluster")->capture_default_str();
  auto* impact =
      app.add_option("--impact", options.impact,
                     "the other way round: every generated line that a line of the sources reaches")
          ->type_name("FILE:LINE");
  app.parse_complete_callback([line, impact] {
    if (line->empty() && impact->empty())
      throw CLI::ValidationError("PATH", "say which line: `herdc blame core/web.sh:12`");
  });
  app.add_option("--format", options.format,
                 "how it is shown: text, or json with all that is behind the line")
      ->check(one_of({"text", "json"}))
      ->capture_default_str()
      ->type_name("FORMAT");
  app.add_option("-o,--output", options.output,
                 "directory of the generated trees, instead of `generated` beside FILE")
      ->type_name("DIR");
  add_choices(app, options);
  add_color(app, options);
}

void add_completion(CLI::App& app, Options& options) {
  app.add_option("SHELL", options.shell, "the shell that is to complete")
      ->check(one_of(shells()))
      ->required();
}

void add_man(CLI::App&, Options&) {}

void add_explain(CLI::App& app, Options& options) {
  app.add_option("CODE", options.codes, "HERD3001, say; none lists all")->type_name("CODE");
}

void add_fmt(CLI::App& app, Options& options) {
  app.add_option("PATH", options.words,
                 "files, directories with all .herd files below them, or `-` for the standard input  [.]")
      ->type_name("");
  app.add_flag("--check", options.dry_run,
               "write nothing; name the files that are not formatted, and end with 1");
  app.add_flag("--diff", options.diff,
               "write nothing; show what would change, and end with 1 if something does");
  add_color(app, options);
}

void add_graph(CLI::App& app, Options& options) {
  app.add_option("FILE", options.file, "the file that describes the cluster")->capture_default_str();
  app.add_option("--around", options.around,
                 "only what this declaration needs and what needs it, or what runs on this machine")
      ->type_name("NAME");
  app.add_flag("--all", options.everything, "also images, bases, volumes and secrets");
  app.add_option(
         "--format", options.picture_format,
         "text, dot for graphviz, mermaid, json or svg; when absent, what the name of the output ends in")
      ->check(one_of(graph_formats()))
      ->type_name("FORMAT");
  app.add_option("-o,--output", options.output, "file to write, instead of showing it")->type_name("FILE");
  add_choices(app, options);
  add_today(app, options);
  app.add_flag("-q,--quiet", options.quiet, "say nothing when all is well");
  add_color(app, options);
}

void add_reference(CLI::App& app, Options& options) {
  app.add_option("KIND", options.words, "a kind or record, or a field: `service.memory`; none lists all")
      ->type_name("KIND[.FIELD]");
  auto* markdown =
      app.add_flag("--markdown", options.markdown, "the whole as a page: docs/reference/fields.md");
  app.add_flag("--json", options.json, "the whole for programs, with keywords, functions, types and units")
      ->excludes(markdown);
}

void add_init(CLI::App& app, Options& options) {
  app.add_option("DIR", options.directory, "where to write cluster.herd and herd.lock")
      ->capture_default_str();
}

void add_lock(CLI::App& app, Options& options) {
  app.add_option("FILE", options.file, "the file that describes the cluster")->capture_default_str();
  add_choices(app, options);
  auto* refresh =
      app.add_option("--refresh", options.refresh,
                     "ask again for this base (REPOSITORY:TAG), take this package as it is now (its "
                     "directory), or `all` of both; or have this image built again from the same source, "
                     "for newer packages in it")
          ->type_name("NAME")
          ->allow_extra_args(false);  // else it would take FILE for one more
  app.add_flag("--built", options.built,
               "take the ids and digests of what images/build.sh has built; asks no network")
      ->excludes(refresh);
  app.add_option("-o,--output", options.output,
                 "with --built: directory of the generated trees, instead of `generated` beside FILE")
      ->type_name("DIR");
  app.add_flag("-q,--quiet", options.quiet, "say nothing when all is well");
  add_color(app, options);
}

void add_verify(CLI::App& app, Options& options) {
  app.add_option("DIR", options.directories, "a generated tree, or the directory of several  [generated]")
      ->type_name("");
  app.add_flag("-q,--quiet", options.quiet, "say nothing when all is well");
}

constexpr std::array<CommandOptions, 14> option_table = {{
    {"blame", add_blame},
    {"build", add_build},
    {"check", add_check},
    {"completion", add_completion},
    {"explain", add_explain},
    {"fmt", add_fmt},
    {"graph", add_graph},
    {"init", add_init},
    {"lock", add_lock},
    {"man", add_man},
    {"plan", add_plan},
    {"reference", add_reference},
    {"test", add_test},
    {"verify", add_verify},
}};

}  // namespace

std::span<const CommandOptions> all_command_options() {
  return option_table;
}

}  // namespace herdc::driver
