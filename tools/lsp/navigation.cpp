#include "tools/lsp/navigation.h"

#include <fmt/format.h>

#include <algorithm>
#include <ranges>

#include "compiler/frontend/load/paths.h"
#include "compiler/frontend/syntax/parse.h"
#include "tools/lsp/effects.h"

namespace herdc::lsp {
namespace {

/// The name at a position.
struct Target {
  std::string name = {};
  Symbol::Kind kind = Symbol::Kind::value;
  Range range = {};
  std::set<Location> declarations = {};
};

Target find_target(Analysis& analysis, const std::string& path, std::uint32_t offset) {
  Target target;
  for (const auto& index : analysis.indexes()) {
    if (const auto file = index.sources().find(path)) {
      for (const auto& [span, symbol] :
           index.occurrences([&](Span one) { return touches(one, {*file, offset, offset}); })) {
        target = {symbol.name, symbol.kind, location_of(index.sources(), span).range,
                  std::move(target.declarations)};
        if (symbol.declared.known()) {
          target.declarations.insert(location_of(index.sources(), symbol.declared));
        }
      }
    }
  }
  return target;
}

bool is_in_library(const Analysis& analysis, const std::string& path) {
  const auto& packages = analysis.check.runs.front()->compilation.program.packages;
  return path.starts_with(standard_prefix) ||
         std::ranges::any_of(packages, [&](const auto& package) { return is_within(path, package.first); });
}

/// Returns the contents of the files after `locations` have been replaced with `name`.
Result<Buffers> replaced(const Analysis& analysis, const std::set<Location>& locations,
                         const std::string& name) {
  Buffers files;
  // From the end, so that each edit leaves the remaining ranges valid.
  for (const auto& [path, range] : locations | std::views::reverse) {
    if (is_in_library(analysis, path)) {
      return Failure{fmt::format("{} reads this name, and cannot be changed", path)};
    }
    if (!files.contains(path)) {
      auto text = analysis.project.files->read(path, sema::max_input_bytes);
      if (!text) return text.failure();
      files[path] = std::move(*text);
    }
    auto& text = files[path];
    const auto begin = offset_of(text, range.start);
    text.replace(begin, offset_of(text, range.end) - begin, name);
  }
  return files;
}

std::multiset<int> error_codes(const tools::ProjectCheck& check) {
  std::multiset<int> codes;
  for (const auto& found : check.found) {
    if (is_error(found.diagnostic.code.severity)) codes.insert(found.diagnostic.code.number);
  }
  return codes;
}

/// Fails with the first error of `after` that `before` does not have.
Status check_no_new_error(const tools::ProjectCheck& before, const tools::ProjectCheck& after) {
  const auto known = error_codes(before), all = error_codes(after);
  for (const auto& [error, run] : after.found) {
    if (all.count(error.code.number) > known.count(error.code.number)) {
      return Failure{fmt::format("the rename would cause an error at {}: {}",
                                 run->compilation.sources.place(error.span), error.message)};
    }
  }
  return success();
}

/// Fails if the new contents `files` of a project would break another one that shares a file with it.
Status check_other_projects(Workspace& workspace, const tools::Project& project, const Buffers& files) {
  std::set<std::string> entries;
  for (const auto& [path, text] : workspace.documents) entries.insert(workspace.find_entry(path));
  entries.erase(join_path(project.root, project.entry));
  for (const auto& entry : entries) {
    const auto& other = workspace.analyze(entry);
    Buffers shared;
    for (const auto& [path, text] : files) {
      if (auto name = relative_to(other.project.root, project.root + "/" + path);
          other.check.runs.front()->compilation.sources.find(name)) {
        shared[name] = text;
      }
    }
    if (shared.empty() || !declares_cluster(other)) continue;
    const auto renamed = workspace.open(entry, shared);
    if (const auto status = check_no_new_error(other.check, tools::check_project(renamed, other.settings));
        !status) {
      return Failure{fmt::format("in the project {}, {}", entry, status.failure().message)};
    }
  }
  return success();
}

std::string deployment_warning(const Analysis& analysis, const tools::Project& renamed, const Target& target,
                               const std::string& name) {
  std::vector<std::string> effects;
  for (const auto& settings : analysis.environments()) {
    const auto& environment = settings.choices.environment;
    auto new_settings = settings;
    if (environment == target.name) new_settings.choices.environment = name;
    const auto before = tools::trace(analysis.project, settings), after = tools::trace(renamed, new_settings);
    if (before->sink.has_errors() || after->sink.has_errors()) {
      if (target.kind != Symbol::Kind::block) return "";
      return fmt::format(
          "Renaming `{}` may replace containers or move data. Fix the errors and run `herdc plan`.",
          target.name);
    }
    if (const auto summary = summarize_plan(*before, *after); !summary.empty()) {
      effects.push_back(environment.empty() ? summary : fmt::format("in {}, {}", environment, summary));
    }
  }
  if (effects.empty()) return "";
  return fmt::format("Renaming `{}` changes the deployment: {}. `herdc plan` shows the details.", target.name,
                     join(effects, "; "));
}

void add_headings(const std::vector<ast::Item>& items, const SourceMap& sources,
                  std::vector<Heading>& headings) {
  for (const auto& item : items) {
    const auto add = [&](Span name, std::string detail, Symbol::Kind kind, const ast::Body* body = nullptr) {
      headings.push_back({std::string(sources.text(name)),
                          std::move(detail),
                          kind,
                          location_of(sources, item.span).range,
                          location_of(sources, name).range,
                          {}});
      if (body != nullptr) add_headings(body->items, sources, headings.back().children);
    };
    if (const auto* block = std::get_if<ast::Block>(&item.node); block != nullptr && block->label) {
      add(block->label->span, block->kind.text, Symbol::Kind::block, &block->body);
    }
    if (const auto* component = std::get_if<ast::Component>(&item.node)) {
      add(component->name.span, component->kind.text + " component", Symbol::Kind::component,
          &component->body);
    }
    if (const auto* change = std::get_if<ast::Change>(&item.node)) {
      add(change->every ? change->every->span : change->target->span,
          change->every ? "change every" : "change", Symbol::Kind::block, &change->body);
    }
    if (const auto* param = std::get_if<ast::Param>(&item.node)) {
      add(param->name.span, "param", Symbol::Kind::param);
    }
    if (const auto* binding = std::get_if<ast::Binding>(&item.node)) {
      add(binding->name.span, binding->output ? "output" : "let", Symbol::Kind::value);
    }
  }
}

}  // namespace

std::set<Location> definitions(Analysis& analysis, const std::string& path, std::uint32_t offset) {
  const auto& compilation = analysis.check.runs.front()->compilation;
  const auto id = compilation.sources.find(path);
  for (const auto& file : compilation.program.files) {
    for (const auto& item : file.items) {
      if (const auto* use = std::get_if<ast::Use>(&item.node);
          use != nullptr && file.id == id && touches(use->path_span, {*id, offset, offset}) &&
          use->path.constant() != nullptr) {
        if (const auto used = sema::resolve_relative_path(path, *use->path.constant());
            used && compilation.sources.find(*used)) {
          return {{*used, {}}};
        }
      }
    }
  }
  return find_target(analysis, path, offset).declarations;
}

std::set<Location> references(Analysis& analysis, const std::string& path, std::uint32_t offset) {
  auto target = find_target(analysis, path, offset);
  auto found = target.declarations;
  std::map<Location, std::set<Location>> candidates;  // with their declarations
  for (const auto& index : analysis.indexes()) {
    const auto& sources = index.sources();
    for (const auto& [span, symbol] :
         index.occurrences([&](Span one) { return sources.text(one) == target.name; })) {
      if (symbol.declared.known()) {
        candidates[location_of(sources, span)].insert(location_of(sources, symbol.declared));
      }
    }
  }
  // One use can refer to several declarations, such as one in each environment. Those then belong together.
  for (bool has_grown = !found.empty(); has_grown;) {
    const auto before = found.size();
    for (const auto& [use, declarations] : candidates) {
      if (std::ranges::any_of(declarations, [&](const Location& one) { return found.contains(one); })) {
        found.insert(use);
        found.insert(declarations.begin(), declarations.end());
      }
    }
    has_grown = found.size() != before;
  }
  return found;
}

Result<Range> find_renamable(Analysis& analysis, const std::string& path, std::uint32_t offset) {
  const auto target = find_target(analysis, path, offset);
  if (target.declarations.empty() || target.kind == Symbol::Kind::choice) {
    return Failure{"there is no declared name here"};
  }
  for (const auto& declaration : target.declarations) {
    if (is_in_library(analysis, declaration.path)) {
      return Failure{fmt::format("`{}` is declared in a library", target.name)};
    }
  }
  for (const auto& found : analysis.check.found) {
    if (is_syntax_error(found.diagnostic.code) && is_error(found.diagnostic.code.severity)) {
      return Failure{fmt::format("fix the syntax error at {} first, because it may hide a use of the name",
                                 found.run->compilation.sources.place(found.diagnostic.span))};
    }
  }
  return target.range;
}

Result<Rename> rename(Workspace& workspace, Analysis& analysis, const std::string& path, std::uint32_t offset,
                      const std::string& name) {
  if (const auto range = find_renamable(analysis, path, offset); !range) return range.failure();
  if (name.empty() || !std::ranges::all_of(
                          name, [](char c) { return is_letter(c) || is_digit(c) || c == '_' || c == '-'; })) {
    return Failure{"a name consists of letters, digits, `-` and `_`"};
  }
  auto locations = references(analysis, path, offset);
  const auto files = replaced(analysis, locations, name);
  if (!files) return files.failure();
  const auto renamed = workspace.open(join_path(analysis.project.root, analysis.project.entry), *files);
  if (const auto status =
          check_no_new_error(analysis.check, tools::check_project(renamed, analysis.settings));
      !status) {
    return status.failure();
  }
  if (const auto status = check_other_projects(workspace, analysis.project, *files); !status) {
    return status.failure();
  }
  return Rename{std::move(locations),
                deployment_warning(analysis, renamed, find_target(analysis, path, offset), name)};
}

std::vector<Heading> outline(const std::string& text) {
  SourceMap sources;
  DiagnosticSink ignored;
  std::vector<Heading> headings;
  add_headings(syntax::parse(sources, sources.add("", text), ignored).items, sources, headings);
  return headings;
}

}  // namespace herdc::lsp
