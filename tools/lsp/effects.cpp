#include "tools/lsp/effects.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>

#include "tools/blame/blame_index.h"

namespace herdc::lsp {
namespace {

using ResourceChanges = std::vector<const diff::ResourceChange*>;

/// The resource changes and the diagnostics of a comparison.
struct Comparison {
  std::vector<diff::ClusterPreview> clusters;
  std::vector<diagnostics::Diagnostic> findings;      ///< about the new sources
  std::vector<diagnostics::Diagnostic> old_findings;  ///< about the old ones

  Comparison(tools::CompiledProject& before, tools::CompiledProject& after) {
    const auto old_mark = before.sink.mark(), mark = after.sink.mark();
    clusters = tools::compare(before, after, {});
    findings = after.sink.take_since(mark);
    old_findings = before.sink.take_since(old_mark);
  }

  ResourceChanges resource_changes() const {
    ResourceChanges result;
    for (const auto& cluster : clusters) {
      for (const auto& planned : cluster.resource_changes) {
        if (planned.action != diff::Action::keep) result.push_back(&planned);
      }
    }
    return result;
  }
};

std::string_view verb_of(diff::Action action) {
  constexpr std::string_view verbs[] = {"is refused for", "removes", "replaces", "drains", "restarts",
                                        "reloads",        "updates", "runs",     "adds",   "keeps"};
  static_assert(std::size(verbs) == static_cast<std::size_t>(diff::Action::keep) + 1);
  return verbs[static_cast<std::size_t>(action)];
}

/// Formats "replaces 3 containers, reloads 1 proxy", the most disruptive action first.
std::string summarize(const ResourceChanges& resource_changes) {
  std::map<std::tuple<diff::Action, int, std::string_view>, std::size_t> counts;
  for (const auto* planned : resource_changes) {
    ++counts[{planned->action, planned->kind->summary_rank, planned->kind->noun}];
  }
  std::vector<std::string> parts;
  for (const auto& [key, count] : counts) {
    const auto& [action, rank, noun] = key;
    const auto plural = noun.ends_with("xy") ? fmt::format("{}ies", noun.substr(0, noun.size() - 1)) : "";
    parts.push_back(fmt::format("{} {}", verb_of(action), count_noun(count, noun, plural)));
  }
  return join(parts, ", ");
}

std::vector<Span> top_level_items(const pipeline::Compilation& compilation) {
  std::vector<Span> spans;
  for (const auto& file : compilation.program.files) {
    for (const auto& item : file.items) spans.push_back(item.span);
  }
  return spans;
}

/// Returns whether an explanation of the plan, such as "db gained ops3, cluster.herd:12", names a line of
/// `item`.
bool mentions(std::string_view text, const SourceMap& sources, Span item) {
  const auto prefix = sources[item.file].path + ":";
  for (auto at = text.find(prefix); at != text.npos; at = text.find(prefix, at + 1)) {
    auto rest = text.substr(at + prefix.size());
    std::uint32_t line = 0;
    for (; !rest.empty() && is_digit(rest.front()); rest.remove_prefix(1)) {
      line = line * 10 + (rest.front() - '0');
    }
    if ((at == 0 || text[at - 1] == ' ' || text[at - 1] == '(') &&
        !rest.starts_with(diff::old_revision_suffix) && sources.start(item).line <= line &&
        line <= sources.end(item).line) {
      return true;
    }
  }
  return false;
}

/// Returns the causes of a resource change as one string.
std::string causes_of(const diff::ResourceChange& planned) {
  auto text = planned.because.empty() ? planned.location : planned.because;
  for (const auto& change : planned.changes) text += fmt::format(" {} {}", change.location, change.because);
  return text;
}

/// Returns the top-level declaration that a resource change concerns, or else the cluster.
Span declaration_of(const diff::ResourceChange& planned, const model::Model& model) {
  for (const auto& declaration : model.declarations) {
    if (declaration.name == planned.name && !declaration.library &&
        std::ranges::count(planned.kind->declared_by, declaration.kind) > 0) {
      const auto* outermost = &declaration;
      while (outermost->owner.valid() && model[outermost->owner].kind != schema::BlockType::cluster) {
        outermost = &model[outermost->owner];
      }
      return outermost->span;
    }
  }
  return model[model.cluster].span;
}

}  // namespace

std::vector<GeneratedLines> generated_lines(const tools::CompiledProject& traced, const std::string& path,
                                            std::uint32_t line) {
  const auto& compilation = traced.compilation;
  const auto file = compilation.sources.find(path);
  const auto wanted = [&](Span span) {
    return span.file == file && compilation.sources.start(span).line == line + 1;
  };
  std::vector<GeneratedLines> found;
  for (const auto& cluster : compilation.clusters) {
    const tools::BlameIndex index(compilation, cluster, traced.origins);
    const tools::ImpactIndex impact(index, traced.origins, wanted);
    for (const auto& [name, artifact] : cluster.tree.artifacts) {
      GeneratedLines reached{join_path(cluster.tree.name, name), artifact, {}};
      bool was_reached = false;
      for (const auto& one : tools::lines_of(artifact)) {
        const bool is_reached = impact.reaches(one);
        if (is_reached && !was_reached) reached.lines.push_back(static_cast<std::uint32_t>(one.number));
        was_reached = is_reached;
      }
      if (!reached.lines.empty()) found.push_back(std::move(reached));
    }
  }
  return found;
}

std::vector<Lens> lenses(tools::CompiledProject& before, tools::CompiledProject& after) {
  const auto &old = before.compilation, &now = after.compilation;
  std::set<std::string_view> old_items;
  for (const auto item : top_level_items(old)) old_items.insert(old.sources.text(item));
  const auto items = top_level_items(now);
  std::vector<Span> changed;
  std::ranges::copy_if(items, std::back_inserter(changed),
                       [&](Span item) { return !old_items.contains(now.sources.text(item)); });

  const Comparison plan(before, after);
  std::map<Span, ResourceChanges> effects;
  for (const auto* planned : plan.resource_changes()) {
    const auto causes = causes_of(*planned);
    const auto declared = declaration_of(*planned, now.lowered.project_model());
    std::vector<Span> targets;
    std::ranges::copy_if(changed, std::back_inserter(targets),
                         [&](Span item) { return mentions(causes, now.sources, item); });
    if (targets.empty()) {
      std::ranges::copy_if(items, std::back_inserter(targets),
                           [&](Span item) { return is_inside(declared, item); });
    }
    for (const auto item : targets) effects[item].push_back(planned);
  }
  std::vector<Lens> result;
  const auto add = [&](Span item, std::string title) {
    result.push_back({location_of(now.sources, {item.file, item.begin, item.begin}), std::move(title)});
  };
  for (const auto& [item, resource_changes] : effects) add(item, summarize(resource_changes));
  for (const auto item : changed) {
    if (!effects.contains(item)) {
      add(item, effects.empty() ? "changes nothing on the hosts" : "changed; `herdc plan` shows the effects");
    }
  }
  for (const auto& finding : plan.findings) {
    for (const auto item : items) {
      if (is_inside(finding.span, item)) {
        add(item, fmt::format("{}: {}", code_text(finding.code), finding.message));
      }
    }
  }
  return result;
}

std::vector<Lens> lenses_since_commit(Workspace& workspace, const Analysis& analysis) {
  std::vector<Lens> result;
  if (std::ranges::any_of(analysis.check.runs, [](const auto& run) { return run->sink.has_errors(); })) {
    return result;
  }
  for (const auto& settings : analysis.environments()) {
    const auto now = tools::trace(analysis.project, settings);
    auto* committed = now->sink.has_errors() ? nullptr : workspace.baseline(analysis, settings, *now);
    if (committed == nullptr) continue;
    const auto& environment = settings.choices.environment;
    for (const auto& [location, title] : lenses(*committed, *now)) {
      result.push_back({location, environment.empty() ? title : environment + ": " + title});
    }
  }
  return result;
}

std::string summarize_plan(tools::CompiledProject& before, tools::CompiledProject& after) {
  const Comparison plan(before, after);
  auto text = summarize(plan.resource_changes());
  for (const auto* findings : {&plan.findings, &plan.old_findings}) {
    for (const auto& finding : *findings) {
      text += fmt::format("{}{} ({})", text.empty() ? "" : "; ", finding.message, code_text(finding.code));
    }
  }
  return text;
}

}  // namespace herdc::lsp
