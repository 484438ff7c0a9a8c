#include "tools/project/comparison.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "compiler/frontend/load/paths.h"
#include "compiler/images/source_context.h"
#include "compiler/output/content.h"
#include "compiler/support/base/text.h"
#include "compiler/support/platform/git.h"
#include "tools/project/check.h"
#include "tools/project/generate.h"

namespace herdc::tools {
namespace {

/// Returns the name under which `plan` attributes changes to a top-level item, or "" for declarations and
/// unnamed items.
std::string item_name(const ast::Item& item) {
  if (const auto* binding = std::get_if<ast::Binding>(&item.node)) return binding->name.text;
  if (const auto* param = std::get_if<ast::Param>(&item.node)) return param->name.text;
  if (const auto* component = std::get_if<ast::Component>(&item.node)) {
    return "component " + component->name.text;
  }
  const auto* block = std::get_if<ast::Block>(&item.node);
  if (block == nullptr || block->kind.text != "environment" || !block->label) return "";
  const auto* name = std::get_if<ast::Name>(&block->label->value);
  return name == nullptr ? "" : "environment " + name->text;
}

std::map<std::string, Span> names_of(const sema::Program& program) {
  std::map<std::string, Span> names;
  for (const auto& file : program.files) {
    for (const auto& item : file.items) {
      if (auto name = item_name(item); !name.empty()) names.emplace(std::move(name), item.span);
    }
  }
  return names;
}

/// Records the span of each `remove`, `change` and `from` in `side`.
void add_layers(const std::vector<ast::Item>& items, diff::Revision& side) {
  for (const auto& item : items) {
    if (const auto* remove = std::get_if<ast::Remove>(&item.node)) {
      side.removals.push_back(remove->target.span);
    }
    if (const auto* block = std::get_if<ast::Block>(&item.node)) {
      if (block->label && block->from) {
        side.froms[block->label->span] = {block->label->span, block->from->span};
      }
      add_layers(block->body.items, side);
    }
    if (const auto* part = std::get_if<ast::Component>(&item.node)) {
      if (part->from) side.froms[part->body.span] = {part->name.span, part->from->span};
      add_layers(part->body.items, side);
    }
    if (const auto* change = std::get_if<ast::Change>(&item.node)) {
      const auto target = change->every ? change->every->span : change->target->span;
      side.changes.push_back({cover(item.span, target), change->body.span});
      add_layers(change->body.items, side);
    }
  }
}

class RevisionComparison {
 public:
  RevisionComparison(CompiledProject& before, CompiledProject& after,
                     const std::vector<std::string>& changeable_volumes)
      : scope_{.changeable_volumes = {changeable_volumes.begin(), changeable_volumes.end()}},
        before_(before),
        after_(after),
        old_names_(names_of(before.compilation.program)),
        names_(names_of(after.compilation.program)) {}

  std::vector<diff::ClusterPreview> preview_clusters() {
    Clusters clusters;
    for (const auto& cluster : before_.compilation.clusters) {
      clusters[name_of(cluster)].before = &cluster;
    }
    for (const auto& cluster : after_.compilation.clusters) clusters[name_of(cluster)].after = &cluster;
    pair_renamed(clusters);
    std::vector<diff::ClusterPreview> previews;
    for (const auto& [name, pair] : clusters) previews.push_back(plan_cluster(pair.before, pair.after));
    return previews;
  }

 private:
  struct Versions {
    const pipeline::Cluster* before = nullptr;
    const pipeline::Cluster* after = nullptr;
  };
  using Clusters = std::map<std::string, Versions>;

  /// Pairs clusters by name instead of by directory, whose name also contains the environment.
  static const std::string& name_of(const pipeline::Cluster& cluster) {
    return cluster.model[cluster.model.cluster].name;
  }

  diff::Revision side(const pipeline::Cluster* cluster, const CompiledProject& traced,
                      const std::map<std::string, Span>& names) const {
    const auto& [model, graph, third_party, images, tree] = cluster != nullptr ? *cluster : empty_;
    diff::Revision side{{model, graph, images, tree, traced.compilation.sources}, traced.origins, names};
    for (const auto& file : traced.compilation.program.files) add_layers(file.items, side);
    side.removed = traced.compilation.lowered.removed;
    return side;
  }

  diff::ClusterPreview plan_cluster(const pipeline::Cluster* before, const pipeline::Cluster* after) {
    const auto old = side(before, before_, old_names_), now = side(after, after_, names_);
    if (old.tree.name != now.tree.name) diff::check_successor(old, now, after_.sink);
    return diff::plan_cluster(old, now, scope_, after_.sink, before_.sink);
  }

  /// Compares a new cluster with the removed one whose hosts it has, because the paths of volumes and backups
  /// can contain the name. If it has the hosts of several, the others cause only a warning.
  void pair_renamed(Clusters& clusters) {
    std::set<std::string> old_names;
    for (auto& [name, added] : clusters) {
      if (added.before != nullptr) continue;
      for (const auto& [old_name, removed] : clusters) {
        if (removed.after != nullptr || !diff::share_a_host(removed.before->model, added.after->model)) {
          continue;
        }
        if (added.before == nullptr) {
          added.before = removed.before;
          old_names.insert(old_name);
        } else {
          diff::check_successor(side(removed.before, before_, old_names_), side(added.after, after_, names_),
                                after_.sink);
        }
      }
    }
    for (const auto& name : old_names) clusters.erase(name);
  }

  const backend::PlanScope scope_;
  CompiledProject& before_;
  CompiledProject& after_;
  const std::map<std::string, Span> old_names_, names_;
  model::Model empty_model_;
  const pipeline::Cluster empty_{empty_model_};  ///< the missing side of an added or removed cluster
};

CompileSettings for_baseline(CompileSettings settings) {
  settings.tolerates_harm = true;  // or the commit that removes the harm would be compared with nothing
  settings.observe = {};           // it belongs to the thread of the other revision
  return settings;
}

bool declares_param(const sema::Program& program, const std::string& name) {
  return std::any_of(program.files.begin(), program.files.end(), [&](const ast::File& file) {
    return std::any_of(file.items.begin(), file.items.end(), [&](const ast::Item& item) {
      const auto* param = std::get_if<ast::Param>(&item.node);
      return param != nullptr && param->name.text == name;
    });
  });
}

bool reports(const CompiledProject& run, const diagnostics::Code& code) {
  const auto list = run.sink.sorted();
  return std::any_of(list.begin(), list.end(),
                     [&](const auto& diagnostic) { return diagnostic.code.number == code.number; });
}

std::string undeclared_note(const std::string& from, std::string_view kind, const std::string& name) {
  return fmt::format("{} does not declare {} `{}`, so it is compiled without it", from, kind, name);
}

/// Drops the `--param` values that the baseline does not declare, with a note for each.
void drop_undeclared_params(const CompiledProject& failed, const std::string& from, CompileSettings& settings,
                            Notes& notes) {
  std::erase_if(settings.choices.params, [&](const auto& param) {
    const bool known = declares_param(failed.compilation.program, param.first);
    if (!known) notes.push_back(undeclared_note(from, "param", param.first));
    return !known;
  });
}

bool share_a_host(const CompiledProject& before, const CompiledProject& after) {
  for (const auto& old : before.compilation.clusters) {
    for (const auto& now : after.compilation.clusters) {
      if (diff::share_a_host(old.model, now.model)) return true;
    }
  }
  return false;
}

/// Detects a renamed environment: compiles each removed environment of the baseline, and returns the first
/// that shares a machine with `now`.
std::unique_ptr<CompiledProject> compile_renamed(const Project& baseline, const std::string& from,
                                                 CompileSettings settings, const CompiledProject& failed,
                                                 const CompiledProject& now, Notes& notes) {
  constexpr std::string_view kind = "environment ";
  const auto chosen = settings.choices.environment;
  const auto there = names_of(now.compilation.program);
  for (const auto& [name, place] : names_of(failed.compilation.program)) {
    if (!name.starts_with(kind) || there.contains(name)) continue;
    settings.choices.environment = name.substr(kind.size());
    auto run = compile_project(baseline, settings);
    if (run->sink.has_errors() || !share_a_host(*run, now)) continue;
    const auto subject = chosen.empty() ? "the project" : fmt::format("environment `{}`", chosen);
    notes.push_back(fmt::format("{} is compared with `{}` in {}, which has the same hosts", subject,
                                settings.choices.environment, from));
    return run;
  }
  return nullptr;
}

/// Returns an empty baseline, and adds a note that says why.
std::unique_ptr<CompiledProject> empty_baseline(std::string_view why, Notes& notes) {
  notes.push_back(fmt::format("{}, so everything is new", why));
  return std::make_unique<CompiledProject>();
}

bool has_machines(const CompiledProject& run) {
  const auto& all = run.compilation.clusters;
  return std::any_of(all.begin(), all.end(),
                     [](const pipeline::Cluster& cluster) { return cluster.model.hosts.size() > 0; });
}

/// Returns true if the baseline describes entirely different machines.
bool has_other_machines(const CompiledProject& before, const CompiledProject& now) {
  return !before.sink.has_errors() && has_machines(before) && !share_a_host(before, now);
}

/// Returns the owners of the files that differ between two manifests, such as "service web".
std::set<std::string> owners_of_differences(const output::Manifest& one, const output::Manifest& other) {
  std::set<std::string> owners;
  for (const auto& [path, file] : one.files) {
    const auto same = other.files.find(path);
    if (same == other.files.end() || same->second.sha256 != file.sha256) owners.insert(file.owner);
  }
  for (const auto& [path, file] : other.files) {
    if (!one.files.contains(path)) owners.insert(file.owner);
  }
  return owners;
}

/// Returns a list such as "services db and web; image app".
std::string describe_owners(const std::set<std::string>& owners) {
  std::vector<std::string> parts;
  std::size_t named = 0;
  for (const std::string kind : {"service", "proxy", "job", "app", "image"}) {
    std::vector<std::string> names;
    for (const auto& owner : owners) {
      if (owner.starts_with(kind + " ")) names.push_back(owner.substr(kind.size() + 1));
    }
    if (names.empty()) continue;
    const auto plural = kind == "proxy" ? "proxies" : kind + "s";
    parts.push_back(fmt::format("{} {}", names.size() == 1 ? kind : plural, enumerate(names)));
    named += names.size();
  }
  if (named < owners.size()) parts.emplace_back("other files");
  return join(parts, "; ");
}

}  // namespace

Result<Project> open_committed(const Project& project, const std::string& revision, Notes& notes,
                               platform::Environment& environment) {
  auto files = platform::open_revision(project.root, revision, notes, environment);
  if (!files) return files.failure();
  if ((*files)->status(project.entry).kind == FileKind::missing) {
    auto found = platform::open_renamed(project.root, project.entry, revision, notes, environment);
    if (!found) return found.failure();
    if (auto& renamed = *found) {
      notes.push_back(fmt::format("{} was named {} in {}", project.entry, renamed->path, revision));
      return Project{project.root, base_name(renamed->path), std::move(renamed->files)};
    }
  }
  return Project{project.root, project.entry, std::move(*files)};
}

Precompiled precompile_baseline(const Project& baseline, CompileSettings settings) {
  if (baseline.files->status(baseline.entry).kind == FileKind::missing) return {};
  settings = for_baseline(settings);
  auto compiled = compile_selected(baseline, settings, compile_project(baseline, settings));
  Precompiled runs;
  for (std::size_t i = 0; i < compiled.runs.size(); ++i) {
    runs.emplace(compiled.environments[i], std::move(compiled.runs[i]));
  }
  return runs;
}

std::unique_ptr<CompiledProject> compile_baseline(const Project& baseline, const std::string& from,
                                                  CompileSettings settings, const CompiledProject& now,
                                                  Notes& notes, std::unique_ptr<CompiledProject> run) {
  settings = for_baseline(settings);
  if (baseline.files->status(baseline.entry).kind == FileKind::missing) {
    return empty_baseline(baseline.entry + " does not exist in " + from, notes);
  }
  if (run == nullptr) run = compile_project(baseline, settings);
  if (!run->sink.has_errors()) return run;
  // The errors may come from a --param or an environment that the baseline does not declare yet.
  auto again = settings;
  drop_undeclared_params(*run, from, again, notes);
  const bool is_new_environment = reports(*run, catalog::unknown_environment.code);
  const bool had_environments = reports(*run, catalog::environment_needed.code);
  if (is_new_environment || had_environments) {
    if (auto renamed = compile_renamed(baseline, from, again, *run, now, notes)) {
      return renamed;
    }
    again.choices.environment = "";
  }
  // The default environment continues the baseline, so another one is new even if it shares its hosts.
  const auto present = environments_of(now.compilation.program);
  if (is_new_environment && std::ranges::count(present, model::default_environment) > 0) {
    return empty_baseline(
        fmt::format("{} does not declare environment `{}`", from, settings.choices.environment), notes);
  }
  if (again.choices == settings.choices && !had_environments) return run;
  run = compile_project(baseline, again);
  if (needs_environment(*run) && (is_new_environment || had_environments)) {
    return empty_baseline(from + " declares only other environments", notes);
  }
  if (is_new_environment && has_other_machines(*run, now)) {
    return empty_baseline(
        fmt::format("{} shares no host with environment `{}`", from, settings.choices.environment), notes);
  }
  if (is_new_environment) notes.push_back(undeclared_note(from, "environment", settings.choices.environment));
  return run;
}

bool note_outdated_output(const Project& baseline, const std::string& from, const CompileSettings& settings,
                          const CompiledProject& run, const std::string& output_directory, Notes& notes) {
  if (!settings.choices.params.empty()) return false;  // the committed files may be for other values
  bool is_outdated = false;
  for (const auto& cluster : run.compilation.clusters) {
    const auto root = join_path(output_directory, cluster.tree.name);
    const auto path = join_path(root, output::manifest_name);
    if (baseline.files->status(path).kind == FileKind::missing) continue;
    output::Content content;
    output::fill(content, cluster.tree, facts_of(baseline, cluster));
    if (baseline.files->is_stored_as(path, content.manifest_text)) continue;  // reading it would start git
    const auto text = baseline.files->read(path, output::max_file_bytes);
    if (!text || *text == content.manifest_text) continue;

    DiagnosticSink unread;
    const auto committed = output::parse_manifest(*text, path, unread);
    if (!committed) continue;
    const auto owners = owners_of_differences(content.manifest, *committed);
    if (owners.empty()) continue;
    is_outdated = true;
    notes.push_back(fmt::format(
        "{} in {} differs from what its source compiles to now, as after an upgrade of herdc, so a "
        "deployment may also change these: {}",
        root, from, describe_owners(owners)));
  }
  return is_outdated;
}

Status hash_contexts(const Project& project, CompiledProject& run, bool is_baseline) {
  for (auto& cluster : run.compilation.clusters) {
    auto& contexts = cluster.images.contexts;
    const auto is_recorded = [](const auto& entry) { return !entry.second.builds.empty(); };
    if (!is_baseline || !std::ranges::all_of(contexts, is_recorded)) {
      const auto status = image::hash_checkout(cluster.model, cluster.graph, *project.files, cluster.images);
      if (!status && !is_baseline) return status;  // An unknown digest in the baseline is not a change.
    }
    for (auto& [id, context] : contexts) {
      if (const auto* build = context.any_build(); is_baseline && build != nullptr) {
        context.checkout_digest = build->context;
      }
    }
  }
  return success();
}

std::vector<diff::ClusterPreview> compare(CompiledProject& before, CompiledProject& after,
                                          const std::vector<std::string>& changeable_volumes) {
  return RevisionComparison(before, after, changeable_volumes).preview_clusters();
}

}  // namespace herdc::tools
