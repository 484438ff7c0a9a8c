#include "compiler/driver/environments.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <tuple>

#include "compiler/base/text.h"
#include "compiler/diagnostics/catalog_rules.h"

namespace herdc::driver {
namespace {

using diagnostics::Diagnostic;

bool needs_environment(const Run& run) {
  const auto list = run.sink.sorted();
  return std::any_of(list.begin(), list.end(), [](const Diagnostic& diagnostic) {
    return diagnostic.code.number == catalog::environment_needed.code.number;
  });
}

std::vector<std::string> environments_of(const analysis::Program& program) {
  std::vector<std::string> names;
  for (const auto& file : program.files)
    for (const auto& item : file.items) {
      const auto* block = std::get_if<ast::Block>(&item.node);
      if (block == nullptr || block->kind.text != "environment" || !block->label) continue;
      if (const auto* name = std::get_if<ast::Name>(&block->label->value)) names.push_back(name->text);
    }
  return names;
}

/// Diagnostics of several compilations, in the order of the first that has them.
class Merger {
 public:
  void add(const Run& run, const std::string& environment) {
    for (auto& diagnostic : run.sink.sorted()) {
      const auto& span = diagnostic.span;
      const auto path = span.known() ? run.compilation.sources[span.file].path : "";
      const Key key{path, span.begin, span.end, diagnostic.code.number, diagnostic.message};
      const auto [known, is_new] = index_.emplace(key, found_.size());
      if (is_new) found_.push_back({{std::move(diagnostic), &run}, {}});
      found_[known->second].environments.push_back(fmt::format("`{}`", environment));
    }
  }

  std::vector<Found> take(std::size_t environments) {
    std::vector<Found> result;
    for (auto& [found, where] : found_) {
      const bool everywhere = where.size() == environments;
      // What one environment does not need may be for another.
      if (!everywhere && found.diagnostic.code.number == catalog::unused_allow.code.number) continue;
      if (!everywhere)
        found.diagnostic.with_note(
            {}, fmt::format("only in the environment{} {}", where.size() > 1 ? "s" : "", enumerate(where)));
      result.push_back(std::move(found));
    }
    return result;
  }

 private:
  using Key = std::tuple<std::string, std::uint32_t, std::uint32_t, int, std::string>;
  struct Row {
    Found found;
    std::vector<std::string> environments;
  };
  std::map<Key, std::size_t> index_;
  std::vector<Row> found_;
};

}  // namespace

Examination examine(const Project& project, const Options& options, Environment& environment) {
  Examination result;
  result.runs.push_back(compile_project(project, options, environment));
  std::vector<std::string> names{options.choices.environment};
  if (names.front().empty() && needs_environment(*result.runs.front())) {
    names = environments_of(result.runs.front()->compilation.program);
    result.runs.clear();
    for (const auto& name : names) {
      auto chosen = options;
      chosen.choices.environment = name;
      result.runs.push_back(compile_project(project, chosen, environment));
    }
  }
  Merger merger;
  for (std::size_t i = 0; i < names.size(); ++i) {
    merger.add(*result.runs[i], names[i]);
    result.allowed = std::max(result.allowed, result.runs[i]->sink.allowed());
  }
  result.found = merger.take(names.size());
  return result;
}

std::string environment_of_tree(const Run& run, const std::string& path) {
  constexpr std::string_view generated = "generated/";
  const auto at = path.rfind(generated);
  if (at == std::string::npos || !needs_environment(run)) return "";
  const auto tree = split(path.substr(at + generated.size()), "/").front();
  auto names = environments_of(run.compilation.program);
  std::erase_if(names, [&](const std::string& name) { return !tree.ends_with("-" + name); });
  return names.size() == 1 ? names.front() : "";
}

}  // namespace herdc::driver
