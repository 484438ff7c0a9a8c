#include "compiler/formats/dockerfile/stages.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>

#include "compiler/formats/dockerfile/arguments.h"
#include "compiler/formats/dockerfile/expand.h"
#include "compiler/support/base/text.h"

namespace herdc::dockerfile {
namespace {

using Variables = std::map<std::string, std::string>;

std::optional<std::string> find_variable(const Variables& variables, const std::string& name) {
  const auto found = variables.find(name);
  return found == variables.end() ? std::nullopt : std::optional(found->second);
}

VariableLookup lookup_in(const Variables& variables) {
  return [&variables](const std::string& name) { return find_variable(variables, name); };
}

/// Returns the arguments that BuildKit defines before the first line, such as TARGETARCH.
Variables predefined_arguments(const BuildOptions& options, const std::string& platform) {
  Variables variables = {{"TARGETSTAGE", options.target.empty() ? "default" : options.target}};
  const auto add = [&](const std::string& prefix, std::string_view value) {
    auto parts = split(value, "/");
    parts.resize(3);
    variables.insert({{prefix + "PLATFORM", std::string(value)},
                      {prefix + "OS", parts[0]},
                      {prefix + "ARCH", parts[1]},
                      {prefix + "VARIANT", parts[2]}});
  };
  add("BUILD", options.build_platform.empty() ? default_platform : options.build_platform);
  add("TARGET", platform);
  for (auto& [name, value] : variables) value = find_variable(options.build_args, name).value_or(value);
  return variables;
}

std::string stage_name(const Instruction& from) {
  return from.words.size() == 3 ? to_lower(from.words[2].text) : "";
}

/// Returns whether `text` has only the characters of a reference, and no empty name, tag or digest.
bool is_well_formed(std::string_view text) {
  const auto is_separator = [](char c) { return c == '/' || c == ':' || c == '@'; };
  char previous = '/';
  for (const char c : text) {
    const bool is_punctuation = is_separator(c) || c == '.' || c == '-';
    if (is_punctuation ? is_separator(previous) : !is_letter(c) && !is_digit(c) && c != '_') return false;
    previous = c;
  }
  return !is_separator(previous);
}

/// Returns the options of a `--mount` flag by their main names. One without a value is "true".
Variables mount_options_of(std::string_view flag) {
  static const Variables main_names = {{"src", "source"}, {"dst", "target"}, {"destination", "target"}};
  Variables options = {{"type", "bind"}};
  for (const auto& option : split(flag.substr(flag.find('=') + 1), ",")) {
    const auto equals = option.find('=');
    const auto name = option.substr(0, equals);
    options[find_variable(main_names, name).value_or(name)] =
        equals == std::string::npos ? "true" : option.substr(equals + 1);
  }
  options["type"] = to_lower(options["type"]);
  return options;
}

/// Returns the paths that the bind mounts of RUN take from the build context.
std::vector<Word> mounted_paths(const Instruction& run) {
  std::vector<Word> paths;
  for (const auto& flag : run.flags) {
    if (!flag.text.starts_with("--mount=")) continue;
    auto options = mount_options_of(flag.text);
    if (options["type"] == "bind" && options["from"].empty()) {
      paths.push_back({find_variable(options, "source").value_or("."), flag.range});
    }
  }
  return paths;
}

/// Source: BuildKit 0.32, `dockerfile2llb/convert_secrets.go`.
std::vector<SecretMount> secret_mounts(const Instruction& instruction, const Variables& variables) {
  std::vector<SecretMount> mounts;
  for (const auto& flag : instruction.flags) {
    if (instruction.keyword != "RUN" || !flag.text.starts_with("--mount=")) continue;
    const auto expanded = expand(flag.text, lookup_in(variables), instruction.escape, Unset::kept);
    auto options = mount_options_of(expanded ? *expanded : flag.text);
    if (options["type"] != "secret") continue;
    auto id = options["source"].empty() ? options["id"] : options["source"];
    if (id.empty()) id = options["target"].substr(options["target"].rfind('/') + 1);
    const auto required = to_lower(options["required"]);
    mounts.push_back({id, required == "true" || required == "t" || required == "1", flag.range});
  }
  return mounts;
}

std::vector<Word> written_operands(const Instruction& instruction) {
  const auto& keyword = instruction.keyword;
  if (keyword == "COPY" || keyword == "ADD") return written_sources(instruction);
  if (keyword == "RUN") return mounted_paths(instruction);
  if ((keyword == "WORKDIR" || keyword == "USER") && !instruction.words.empty()) {
    return {instruction.arguments};
  }
  return {};
}

std::string destination_of(const Instruction& copy, const Variables& variables) {
  const auto listed = json_arguments(copy);
  if (listed ? listed->empty() : copy.words.empty()) return "";
  const auto& written = listed ? listed->back() : copy.words.back().text;
  const auto expanded = expand(written, lookup_in(variables), copy.escape, Unset::kept);
  return expanded ? *expanded : written;
}

/// Returns those of `variables` whose name follows a `$` in the command or the here-documents of `run`.
Variables mentioned_variables(const Instruction& run, const Variables& variables) {
  auto text = run.arguments.text;
  for (const auto& heredoc : run.heredocs) text += "\n" + heredoc.body.text;
  Variables mentioned;
  for (auto at = text.find('$'); at != std::string::npos; at = text.find('$', at + 1)) {
    std::string name;
    for (auto end = at + (text[at + 1] == '{' ? 2 : 1);
         is_letter(text[end]) || is_digit(text[end]) || text[end] == '_'; ++end) {
      name += text[end];
    }
    // A long value is no path, and a copy of it for each step would add up.
    constexpr std::size_t longest = 1024;
    const auto found = variables.find(name);
    if (found != variables.end() && found->second.size() <= longest) mentioned.insert(*found);
  }
  return mentioned;
}

class StageResolver {
 public:
  StageResolver(const File& file, const BuildOptions& options)
      : file_(file),
        options_(options),
        platform_(options.platform.empty() ? default_platform : options.platform),
        globals_(predefined_arguments(options, platform_)) {}

  Build run() {
    for (const auto& directive : file_.directives) {
      if (directive.name == "syntax") add_frontend(directive.value);
    }
    for (const auto& instruction : file_.instructions) {
      if (instruction.keyword == "FROM") all_names_.insert(stage_name(instruction));
    }
    for (const auto& instruction : file_.instructions) {
      if (instruction.keyword == "FROM" && !instruction.words.empty()) {
        add_stage(instruction);
      } else if (!build_.stages.empty()) {
        add_step(instruction.trigger.empty() ? instruction : instruction.trigger.front());
      } else if (instruction.keyword == "ARG") {
        assign(*build_.arguments.emplace_back(&instruction), globals_);
      }
    }
    if (!options_.target.empty()) {
      build_.target = stage_named(options_.target);
    } else if (!build_.stages.empty()) {
      build_.target = build_.stages.size() - 1;
    }
    mark_unused_references();
    return std::move(build_);
  }

 private:
  struct Scope {
    Variables variables;
    std::string platform;
    std::size_t first_reference;
  };

  // BuildKit passes the text after the first space to the frontend as arguments.
  void add_frontend(const Word& value) {
    const auto text = value.text.substr(0, value.text.find(' '));
    add_reference({text, {value.range.begin, value.range.begin + text.size()}}, text, Reference::Kind::syntax,
                  globals_.at("BUILDPLATFORM"));
  }

  void add_stage(const Instruction& from) {
    Scope scope{{}, platform_, build_.references.size()};
    const auto text = expand(from.words[0].text, lookup_in(globals_), from.escape);
    const auto parent = text ? stage_named(*text) : std::nullopt;
    if (parent) scope = {scopes_[*parent].variables, scopes_[*parent].platform, scope.first_reference};
    for (const auto& flag : from.flags) {
      const auto value = expand(flag.text.substr(flag.text.find('=') + 1), lookup_in(globals_), from.escape);
      if (value && !value->empty()) scope.platform = *value;
    }
    add_reference(from.words[0], text, Reference::Kind::from, scope.platform).is_stage = parent.has_value();
    const bool starts_empty = parent ? build_.stages[*parent].starts_empty : text && *text == "scratch";
    if (const auto name = stage_name(from); !name.empty()) indices_.emplace(name, build_.stages.size());
    build_.stages.push_back({&from, stage_name(from), parent, starts_empty, {}});
    scopes_.push_back(std::move(scope));
  }

  void add_step(const Instruction& instruction) {
    auto& variables = scopes_.back().variables;
    StageInstruction step{
        &instruction, written_operands(instruction), {}, secret_mounts(instruction, variables)};
    for (auto& operand : step.operands) {
      if (auto text = expand(operand.text, lookup_in(variables), instruction.escape, Unset::kept)) {
        operand.text = std::move(*text);
      }
    }
    if (instruction.keyword == "RUN") step.variables = mentioned_variables(instruction, variables);
    if (instruction.keyword == "COPY" || instruction.keyword == "ADD") {
      step.destination = destination_of(instruction, variables);
    }
    for (const auto& flag : instruction.flags) check_mount_variables(flag, instruction.escape);
    for (const auto& source : instruction.sources) {
      if (const auto stage = add_source(instruction, source)) step.stages.push_back(*stage);
    }
    if (instruction.keyword == "ARG" || instruction.keyword == "ENV") assign(instruction, variables);
    build_.stages.back().steps.push_back(std::move(step));
  }

  // buildah expands a mount before it splits the options, so a variable could add `from=IMAGE`.
  void check_mount_variables(const Word& flag, char escape) {
    if (!flag.text.starts_with("--mount=")) return;
    const auto text = expand(flag.text, lookup_in(scopes_.back().variables), escape);
    if (text && std::ranges::count(*text, ',') != std::ranges::count(flag.text, ',')) {
      build_.errors.push_back({"a variable changes the options of this mount", flag.range,
                               "remove the comma from its value, and write each option in the flag"});
    }
  }

  /// Adds the reference in a flag of COPY or RUN, and returns the stage that it names, if any.
  ///
  /// BuildKit expands no variables here, but other builders do. The generated copy contains the result.
  std::optional<std::size_t> add_source(const Instruction& instruction, const Word& source) {
    const auto lookup = [&](const std::string& name) {
      const auto value = find_variable(scopes_.back().variables, name);
      return value ? value : find_variable(globals_, name);
    };
    const auto kind = instruction.keyword == "COPY" ? Reference::Kind::copy : Reference::Kind::mount;
    auto& reference = add_reference(source, expand(source.text, lookup, instruction.escape), kind, platform_);
    auto& text = reference.text;
    if (text.empty()) return std::nullopt;
    // Only COPY accepts the index of a stage. In a mount, a number is the name of an image.
    const bool is_index =
        kind == Reference::Kind::copy && text.size() < 9 && std::ranges::all_of(text, is_digit);
    const auto stage = is_index ? std::optional<std::size_t>(std::stoul(text)) : stage_named(text);
    reference.is_stage = stage && *stage + 1 < build_.stages.size();
    if (reference.is_stage) return stage;
    if (is_index || all_names_.contains(to_lower(text))) {
      build_.errors.push_back({fmt::format("stage `{}` is not defined before this stage", text), source.range,
                               "move that stage up, or rename it if you mean an image"});
      text.clear();
    }
    return std::nullopt;
  }

  Reference& add_reference(const Word& written, const Result<std::string>& text, Reference::Kind kind,
                           const std::string& platform) {
    const bool is_valid = text && is_well_formed(*text);
    if (!is_valid) build_.errors.push_back(invalid_reference(written, text));
    return build_.references.emplace_back(Reference{is_valid ? *text : "", written.range, kind, platform});
  }

  static SyntaxError invalid_reference(const Word& written, const Result<std::string>& text) {
    if (written.text.find('$') == std::string::npos) {
      return {fmt::format("`{}` is not an image reference", written.text), written.range,
              "write `NAME:TAG`, or the name of a stage"};
    }
    const auto problem = !text ? "cannot be expanded: " + text.failure().message
                         : text->empty()
                             ? "expands to an empty string"
                             : fmt::format("expands to `{}`, which is not an image reference", *text);
    return {fmt::format("`{}` {}", written.text, problem), written.range,
            "declare each variable with ARG before the first FROM, and give it a default or set it in the "
            "image's `build_args`"};
  }

  void assign(const Instruction& instruction, Variables& variables) const {
    const bool is_argument = instruction.keyword == "ARG", is_global = &variables == &globals_;
    for (const auto& assignment : assignments(instruction)) {
      const auto& name = assignment.name;
      if (is_argument && options_.build_args.contains(name)) {
        variables[name] = options_.build_args.at(name);
      } else if (assignment.written) {
        auto value = expand(*assignment.written, lookup_in(variables), instruction.escape,
                            is_global ? Unset::empty : Unset::kept);
        variables[name] = value ? std::move(*value) : "${" + name + "}";
      } else if (!is_global) {
        variables[name] = find_variable(globals_, name).value_or(variables[name]);
      }
    }
  }

  std::optional<std::size_t> stage_named(std::string_view name) const {
    const auto found = indices_.find(to_lower(name));
    return found == indices_.end() ? std::nullopt : std::optional(found->second);
  }

  // A stage depends only on earlier stages, so one pass from the end finds all that the target needs.
  void mark_unused_references() {
    if (!build_.target) return;
    std::set<std::size_t> used = {*build_.target};
    auto end = build_.references.size();
    for (auto index = build_.stages.size(); index-- > 0;) {
      auto& stage = build_.stages[index];
      stage.is_used = used.contains(index);
      for (; end > scopes_[index].first_reference; --end) {
        build_.references[end - 1].is_used = stage.is_used;
      }
      if (!stage.is_used) continue;
      if (stage.parent) used.insert(*stage.parent);
      for (const auto& step : stage.steps) used.insert(step.stages.begin(), step.stages.end());
    }
  }

  const File& file_;
  const BuildOptions& options_;
  std::string platform_;
  Variables globals_;
  std::set<std::string> all_names_;
  std::map<std::string, std::size_t> indices_;  ///< The named stages so far.
  std::vector<Scope> scopes_;                   ///< One for each stage.
  Build build_;
};

}  // namespace

Build resolve_stages(const File& file, const BuildOptions& options) {
  return StageResolver(file, options).run();
}

std::vector<std::size_t> target_chain(const Build& build) {
  std::vector<std::size_t> chain;
  for (auto stage = build.target; stage; stage = build.stages[*stage].parent) chain.push_back(*stage);
  std::ranges::reverse(chain);
  return chain;
}

std::vector<Reference> references(const File& file, const BuildOptions& options) {
  return resolve_stages(file, options).references;
}

Reference first_from(const File& file, const BuildOptions& options) {
  const auto chain = stage_chain(file, options);
  if (chain.empty()) return {};
  const auto from = chain.front().range;
  for (const auto& reference : references(file, options)) {
    if (reference.range.begin >= from.begin && reference.range.end <= from.end) return reference;
  }
  return {};
}

std::vector<Instruction> stage_chain(const File& file, const BuildOptions& options) {
  const auto build = resolve_stages(file, options);
  std::vector<Instruction> chain;
  for (const auto index : target_chain(build)) {
    const auto* from = build.stages[index].from;
    // Each instruction up to the next stage is one step.
    chain.insert(chain.end(), from, from + 1 + build.stages[index].steps.size());
  }
  return chain;
}

}  // namespace herdc::dockerfile
