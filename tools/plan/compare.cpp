#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>
#include <tuple>

#include "compiler/backend/api/route_table_file.h"
#include "compiler/checks/model_diff.h"
#include "compiler/formats/dockerfile/secrets.h"
#include "compiler/images/health.h"
#include "compiler/model/jobs.h"
#include "compiler/model/schedulers.h"
#include "compiler/model/topology/apps.h"
#include "compiler/model/units.h"
#include "compiler/model/views.h"
#include "compiler/support/base/parallel.h"
#include "compiler/support/base/text.h"
#include "compiler/support/base/utf8.h"
#include "tools/plan/explainer.h"
#include "tools/plan/groups.h"
#include "tools/plan/property_pairs.h"

namespace herdc::diff {
namespace {

using backend::Effect;
using backend::Property;
using backend::Resource;
using Phrases = std::vector<std::string>;

std::string count_phrase(const std::string& count, std::string_view noun) {
  return fmt::format("{} {}{}", count, noun, count == "1" ? "" : "s");
}

/// Adds the CPUs, the memory and the ports ("port http 8080"). The port of an app may have no number.
void add_resources(model::Workload workload, Phrases& phrases) {
  if (workload.cpus()) phrases.push_back(count_phrase(workload.cpus()->to_text(), "cpu"));
  if (workload.memory()) phrases.push_back(model::to_text(*workload.memory()));
  Phrases ports;
  for (const auto& [name, port] : workload.ports().in_written_order()) {
    ports.push_back(port.listen() ? fmt::format("{} {}", name, *port.listen()) : name);
  }
  if (!ports.empty()) phrases.push_back((ports.size() == 1 ? "port " : "ports ") + enumerate(ports));
}

std::string describe_health_check(std::string_view check) {
  constexpr std::size_t max_length = 60;
  return check.empty() ? "no health check" : "health check " + utf8::shortened(check, max_length);
}

Phrases describe_app(const model::Model& model, model::AppView app) {
  Phrases phrases = {app.image() ? "image " + model[*app.image()].path : "no image",
                     count_phrase(std::to_string(*app.instances()), "instance")};
  add_resources(app, phrases);
  const auto health = app.health() ? app.health() : app.health_checks().front();
  const auto request = (health.protocol() ? *health.protocol() + " " : "") + health.path().value_or("/");
  const auto command = topology::shell_command(health).value_or(join(health.command().to_vector(), " "));
  phrases.push_back(describe_health_check(health.command() ? command : health ? request : ""));
  return phrases;
}

Phrases describe_service(const Revision& revision, model::ServiceView service) {
  Phrases phrases = {"image " + revision.model[*service.image()].path};
  add_resources(service, phrases);
  if (const auto job = model::job_of(revision.model, service)) {
    if (job.schedule()) phrases.push_back("schedule " + *job.schedule());
    return phrases;
  }
  const auto health = service.health();
  const auto request = health.protocol() == "TCP" ? "TCP" : health.path().value_or("/");
  phrases.push_back(describe_health_check(
      health.command() ? join(health.command().to_vector(), " ")
      : health         ? request
                       : image::inherited_check(revision.model, revision.images, *service).command));
  return phrases;
}

Phrases describe_job(const model::Model& model, model::JobView job) {
  Phrases phrases = {"image " + model[*job.image()].path};
  add_resources(model::Workload(model::as_service(*job)), phrases);
  phrases.push_back(job.schedule() ? "schedule " + *job.schedule() : "runs after its parents");
  return phrases;
}

Phrases describe_image(const model::Model& model, model::ImageView image) {
  if (image->library) return {};
  if (image.dockerfile()) return {"built from " + image.dockerfile()->path};
  Phrases phrases;
  if (image.base()) phrases.push_back("built on " + model[*image.base()].path);
  if (!image.steps().empty()) phrases.push_back(count_noun(image.steps().size(), "step"));
  return phrases;
}

/// Describes the app, service or image of a resource change if it is newly declared: "image shop, 2
/// instances, 64MiB".
Phrases describe_new_declaration(const Revision& before, const Revision& after,
                                 const ResourceChange& planned) {
  if (planned.kind->declared_by.empty()) return {};
  const auto type = planned.kind->declared_by.front();
  const auto* declaration = checks::find_by_name(after.model, type, planned.name);
  if (declaration == nullptr || checks::find_by_name(before.model, type, planned.name) != nullptr) {
    return {};
  }
  if (const auto app = model::as<model::AppView>(*declaration)) return describe_app(after.model, app);
  if (const auto service = model::as<model::ServiceView>(*declaration)) {
    return describe_service(after, service);
  }
  if (const auto job = model::as<model::JobView>(*declaration)) return describe_job(after.model, job);
  if (const auto image = model::as<model::ImageView>(*declaration)) return describe_image(after.model, image);
  return {};
}

std::set<std::string> changed_files(const artifact::Tree& before, const artifact::Tree& after) {
  std::set<std::string> changed;
  for (const auto& [path, file] : before.artifacts) {
    const auto now = after.artifacts.find(path);
    if (now == after.artifacts.end() || now->second.bytes != file.bytes ||
        now->second.executable != file.executable) {
      changed.insert(path);
    }
  }
  for (const auto& [path, file] : after.artifacts) {
    if (!before.artifacts.contains(path)) changed.insert(path);
  }
  return changed;
}

backend::State state_of(const Revision& revision, const std::set<std::string>& changed) {
  if (!revision.model.cluster.valid()) return {};  // the cluster is not in this revision
  return backend::state(
      {revision.model, revision.graph, revision.images, revision.sources, backend::engines()},
      {revision.tree, changed});
}

Action action_of(Effect effect) {
  switch (effect) {
    case Effect::none:
      return Action::keep;
    case Effect::update_in_place:
      return Action::update_in_place;
    case Effect::reload:
      return Action::reload;
    case Effect::restart:
      return Action::restart;
    case Effect::drain:
      return Action::drain;
    case Effect::refuse:
      return Action::refuse;
    case Effect::replace:
    case Effect::move:
      return Action::replace;
  }
  return Action::replace;
}

/// Returns the changed lines. Comments are omitted only for generated files, whose syntax is known.
std::vector<ChangedLine> lines_to_show(std::string_view old, std::string_view now) {
  auto lines = changed_lines(old, now);
  const bool is_generated = old.find(image::banner) != old.npos || now.find(image::banner) != now.npos;
  return is_generated ? without_comments(std::move(lines)) : lines;
}

bool is_secret_file(std::string_view path, std::string_view old, std::string_view now) {
  return dockerfile::secret_file_kind(path, old) || dockerfile::secret_file_kind(path, now);
}

/// Keeps the position of a changed line but hides its contents, because plans end up in logs and reviews.
ChangedLine redacted(const ChangedLine& line) {
  return {line.sign, line.before, line.after, "(sensitive contents hidden)", ""};
}

/// The comparison of the two versions of one resource, either of which may be null.
class ResourceDiff {
 public:
  ResourceDiff(const Explainer& explainer, const Resource* before, const Resource* after)
      : explainer_(explainer), before_(before), after_(after) {
    const auto& resource = after != nullptr ? *after : *before;
    planned_ = {Action::keep, resource.gated, &backend::kind_of(resource), resource.name, resource.host};
  }

  /// Returns one resource change, or a removal and an addition if the resource moves.
  std::vector<ResourceChange> steps() {
    if (before_ == nullptr || after_ == nullptr) {
      planned_.action = before_ == nullptr ? Action::add : Action::remove;
      const auto& either = after_ != nullptr ? *after_ : *before_;
      planned_.because = explainer_.explain_presence(either, after_ != nullptr);
      planned_.location = explainer_.declaration_location(either, after_ != nullptr);
      return {std::move(planned_)};
    }
    compare_both();
    if (moves_.empty()) return {std::move(planned_)};
    planned_.changes = std::move(moves_);
    auto removal = planned_, addition = planned_;
    removal.action = Action::remove;
    addition.action = Action::add;
    return {std::move(removal), std::move(addition)};
  }

 private:
  void compare_both() {
    if (before_->name != after_->name) {  // the host moved to another group
      planned_.changes.push_back(
          {after_->kind, before_->name, after_->name, explainer_.location(*after_), "", {}});
    }
    for (const auto& [old, now] : pair_properties(before_->properties, after_->properties)) {
      compare(old.get(), now.get());
    }
    omit_route_table();
  }

  /// Omits the changes of a proxy's route table if they repeat those of its other files.
  void omit_route_table() {
    const auto is_of_proxy = [](const Change& change) { return change.name.starts_with("haproxy/"); };
    if (std::ranges::count_if(planned_.changes, is_of_proxy) < 2) return;
    std::erase_if(planned_.changes, [&](const Change& change) {
      return is_of_proxy(change) && change.name.ends_with(backend::route_table_extension);
    });
  }

  void compare(const Property* before, const Property* after) {
    if (after == nullptr && before->stays) return leave_behind(*before);
    const auto& either = after != nullptr ? *after : *before;
    if (before != nullptr && after != nullptr && value_of(*before) == value_of(*after)) return;
    auto old = before == nullptr ? "" : value_of(*before), now = after == nullptr ? "" : value_of(*after);
    if (either.may_be_unknown && (old.empty() || now.empty())) return;
    if (either.effect == Effect::move && explainer_.is_service_rename(old, now)) return;
    if (old == now && either.lines == nullptr) {  // distinguishes an empty value from a missing one
      (before != nullptr ? old : now) = "''";
    }
    const auto effect =
        either.effect_of_change != nullptr ? either.effect_of_change(before, after) : either.effect;
    planned_.action = std::min(planned_.action, action_of(effect));
    auto lines = either.lines != nullptr ? lines_to_show(old, now) : std::vector<ChangedLine>();
    if (!lines.empty() && is_secret_file(either.name, old, now)) lines = {redacted(lines.front())};
    if (either.lines != nullptr) std::tie(old, now) = without_lines(before, after);
    if (!lines.empty()) old = now = "";
    Change change{either.name,
                  old,
                  now,
                  explainer_.location(before, after, lines),
                  explainer_.explain(planned_, before, after, lines),
                  explainer_.format_lines(before, after, lines),
                  either.effect == Effect::refuse};
    (either.effect == Effect::move ? moves_ : planned_.changes).push_back(std::move(change));
  }

  void leave_behind(const Property& before) {
    planned_.changes.push_back({before.name,
                                "set",
                                std::string(backend::left_behind),
                                explainer_.location(&before, nullptr, {}),
                                explainer_.explain(planned_, &before, nullptr, {}),
                                {},
                                false});
  }

  /// Describes two multi-line values that differ although no line does. Both results are empty for a
  /// reordering.
  static std::pair<std::string, std::string> without_lines(const Property* before, const Property* after) {
    if (before == nullptr) return {"", "empty"};
    if (after == nullptr) return {"empty", ""};
    const bool ended = before->lines->ends_with('\n'), ends = after->lines->ends_with('\n');
    if (ended == ends) return {};
    constexpr const char* end = "trailing newline";
    return {ended ? end : "", ends ? end : ""};
  }

  static const std::string& value_of(const Property& property) {
    return property.lines == nullptr ? property.value : *property.lines;
  }

  const Explainer& explainer_;
  const Resource* before_;
  const Resource* after_;
  ResourceChange planned_;
  std::vector<Change> moves_;  ///< the changes with `Effect::move`
};

using ResourceKey = std::tuple<std::string, std::string, std::string>;
using ResourcePairs = std::map<ResourceKey, std::pair<const Resource*, const Resource*>>;

ResourceKey resource_key(const Resource& resource) {
  return {resource.kind, backend::kind_of(resource).one_per_host ? "" : resource.name, resource.host};
}

ResourcePairs pair_up(const backend::State& before, const backend::State& after) {
  ResourcePairs pairs;
  for (const auto& resource : before) pairs[resource_key(resource)].first = &resource;
  for (const auto& resource : after) pairs[resource_key(resource)].second = &resource;
  return pairs;
}

/// Returns whether only an aspect of a resource is added or removed. The resource change of that resource
/// shows this.
bool is_covered_by_parent(const Resource* before, const Resource* after, const ResourcePairs& pairs) {
  const auto& either = before != nullptr ? *before : *after;
  const auto* parent = backend::kind_of(either).part_of;
  if (parent == nullptr || (before != nullptr && after != nullptr)) return false;
  const std::string kind(parent->name);
  return std::any_of(
      pairs.lower_bound({kind, either.name, ""}), pairs.lower_bound({kind, either.name + '\0', ""}),
      [](const auto& row) { return row.second.first != nullptr && row.second.second != nullptr; });
}

/// Changes to generated files that no property accounts for. They are shown with the resource that owns the
/// file, unless that resource already has changes.
class UnattributedChanges {
 public:
  UnattributedChanges(const Revision& before, const Revision& after, const Explainer& explainer,
                      std::vector<ResourceChange>& resource_changes)
      : before_(before), after_(after), explainer_(explainer) {
    for (auto& planned : resource_changes) {
      resource_changes_[{planned.kind, planned.name}].push_back(&planned);
    }
    for (const auto* revision : {&after, &before}) {
      for (auto& owners = owners_[revision]; const auto& declaration : revision->model.declarations) {
        if (declaration.in_use) {
          owners.emplace(
              fmt::format("{} {}", model::keyword_of(revision->model, declaration), declaration.path),
              &declaration);
        }
      }
    }
  }

  void add(const std::string& path) {
    const auto resource_changes = changes_for(path);
    const auto has_changes = [](const ResourceChange* planned) {
      return planned->action != Action::keep || !planned->changes.empty();
    };
    if (resource_changes.empty() ||
        std::any_of(resource_changes.begin(), resource_changes.end(), has_changes) ||
        text_in(before_, path) == text_in(after_, path)) {
      return;
    }
    const auto change = change_of(path);
    for (auto* planned : resource_changes) planned->changes.push_back(change);
  }

  /// Returns a resource change for a file that belongs to no resource, such as the inventory. Ignores changes
  /// to comments and files that only one revision has, because both result from renaming something else.
  std::optional<ResourceChange> change_of_file(const std::string& path) const {
    const auto old = text_in(before_, path), now = text_in(after_, path);
    if (path.starts_with(ledger::directory)) return std::nullopt;  // it only repeats other changes
    if (old.empty() || now.empty() || !changes_for(path).empty() || only_comments_differ(old, now)) {
      return std::nullopt;
    }
    return ResourceChange{Action::keep, false, &file_kind, path, "", {change_of(path)}};
  }

 private:
  Change change_of(const std::string& path) const {
    const Property file{path, "", Effect::none, {}};
    const auto lines = without_comments(changed_lines(text_in(before_, path), text_in(after_, path)));
    return {path,
            "",
            "",
            explainer_.location(&file, &file, lines),
            explainer_.explain({}, &file, &file, lines),
            explainer_.format_lines(&file, &file, lines)};
  }

  /// Returns the resource changes of the resources that a generated file belongs to.
  std::vector<ResourceChange*> changes_for(const std::string& path) const {
    const auto* owner = owner_of(path);
    std::vector<ResourceChange*> resource_changes;
    for (const auto* kind : backend::resource_kinds()) {
      if (path == kind->shared_file) {
        for (const auto& [key, own] : resource_changes_) {
          if (key.first == kind) resource_changes.insert(resource_changes.end(), own.begin(), own.end());
        }
      } else if (owner != nullptr && std::ranges::count(kind->declared_by, owner->kind) > 0 &&
                 std::ranges::any_of(kind->directories,
                                     [&](auto prefix) { return path.starts_with(prefix); })) {
        if (const auto found = resource_changes_.find({kind, owner->name});
            found != resource_changes_.end()) {
          return found->second;
        }
      }
    }
    return resource_changes;
  }

  const model::Declaration* owner_of(const std::string& path) const {
    const auto& revision = after_.tree.artifacts.contains(path) ? after_ : before_;
    const auto& owners = owners_.at(&revision);
    const auto found = owners.find(revision.tree.artifacts.at(path).owner);
    return found == owners.end() ? nullptr : found->second;
  }

  static std::string_view text_in(const Revision& revision, const std::string& path) {
    const auto file = revision.tree.artifacts.find(path);
    return file == revision.tree.artifacts.end() ? std::string_view() : file->second.bytes;
  }

  const Revision& before_;
  const Revision& after_;
  const Explainer& explainer_;
  std::map<std::pair<const backend::ResourceKind*, std::string>, std::vector<ResourceChange*>>
      resource_changes_;
  /// The declarations of each revision, keyed as in `Artifact::owner`.
  std::map<const Revision*, std::map<std::string, const model::Declaration*>> owners_;
};

/// Adds resource changes for the changed files without a resource, so that a plan with no other actions still
/// names them.
void add_files(const UnattributedChanges& unattributed, const std::set<std::string>& changed,
               std::vector<ResourceChange>& resource_changes) {
  std::vector<ResourceChange> files;  // appending now would invalidate the pointers into `resource_changes`
  for (const auto& path : changed) {
    if (auto planned = unattributed.change_of_file(path)) files.push_back(std::move(*planned));
  }
  resource_changes.insert(resource_changes.end(), files.begin(), files.end());
}

/// Returns the machine group of each host, from `first` if it has the host and otherwise from `second`.
std::map<std::string, std::string> groups_of_hosts(const Revision& first, const Revision& second) {
  std::map<std::string, std::string> groups;
  for (const auto* revision : {&first, &second}) {
    for (const auto& host : revision->model.hosts) {
      groups.emplace(host.name, revision->model[host.machines].name);
    }
  }
  return groups;
}

/// Returns a note for both names of each host that appears to be renamed within its group (see HERD7039).
std::map<std::string, std::string> address_notes(const checks::HostRenames& renamed,
                                                 const std::map<std::string, std::string>& groups) {
  std::map<std::string, std::string> notes;
  for (const auto& [old, now] : renamed) {
    if (groups.at(old) != groups.at(now)) continue;
    notes.emplace(old, "its address now belongs to another host name");
    notes.emplace(now, "its address belonged to another host name");
  }
  return notes;
}

}  // namespace

std::string_view to_text(Action action) {
  switch (action) {
    case Action::refuse:
      return "refuse";
    case Action::remove:
      return "remove";
    case Action::replace:
      return "replace";
    case Action::drain:
      return "drain";
    case Action::restart:
      return "restart";
    case Action::reload:
      return "reload";
    case Action::update_in_place:
      return "update in place";
    case Action::run:
      return "run";
    case Action::add:
      return "add";
    case Action::keep:
      return "keep";
  }
  return "";
}

std::vector<ResourceChange> compare(const Revision& before, const Revision& after,
                                    const backend::Transition& transition) {
  const auto changed = changed_files(before.tree, after.tree);
  backend::State old, now;
  parallel_for(2, [&](std::size_t i) { (i == 0 ? old : now) = state_of(i == 0 ? before : after, changed); });
  const Explainer explainer(before, after);
  const auto groups = groups_of_hosts(after, before), old_groups = groups_of_hosts(before, after);
  const auto notes = address_notes(transition.host_renames, groups);
  std::vector<ResourceChange> resource_changes;
  const auto pairs = pair_up(old, now);
  std::map<std::pair<const backend::ResourceKind*, std::string>, std::string> descriptions;  // for all hosts
  for (const auto& [key, pair] : pairs) {
    if (is_covered_by_parent(pair.first, pair.second, pairs)) continue;
    for (auto& planned : ResourceDiff(explainer, pair.first, pair.second).steps()) {
      if (const auto group = groups.find(planned.host); group != groups.end()) {
        planned.group = group->second;
        planned.old_group = old_groups.at(planned.host);
      }

      if (const auto note = notes.find(planned.host);
          planned.kind->represents(schema::BlockType::machines) && note != notes.end()) {
        planned.because += (planned.because.empty() ? "" : "; ") + note->second;
      }
      if (planned.kind->complete_change != nullptr) {
        planned.kind->complete_change(transition, pair.first, planned);
      }
      if (planned.action == Action::add || planned.action == Action::run) {
        const auto [description, is_new] = descriptions.try_emplace({planned.kind, planned.name});
        if (is_new) description->second = join(describe_new_declaration(before, after, planned), ", ");
        planned.description = description->second;
      }
      resource_changes.push_back(std::move(planned));
    }
  }
  UnattributedChanges unattributed(before, after, explainer, resource_changes);
  for (const auto& path : changed) unattributed.add(path);
  if (std::all_of(resource_changes.begin(), resource_changes.end(),
                  [](const ResourceChange& planned) { return planned.action == Action::keep; })) {
    add_files(unattributed, changed, resource_changes);
  }
  std::sort(resource_changes.begin(), resource_changes.end(),
            [](const ResourceChange& a, const ResourceChange& b) {
              if (a.action != b.action) return a.action < b.action;
              if (a.kind != b.kind) return a.kind->name < b.kind->name;
              if (a.name != b.name) return natural_less(a.name, b.name);
              return natural_less(a.host, b.host);
            });
  return resource_changes;
}

}  // namespace herdc::diff
