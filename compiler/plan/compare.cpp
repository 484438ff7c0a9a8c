#include <algorithm>
#include <map>
#include <optional>
#include <tuple>

#include "compiler/base/text.h"
#include "compiler/dockerfile/secret_files.h"
#include "compiler/plan/by_hand.h"
#include "compiler/plan/contents.h"
#include "compiler/plan/machine_names.h"
#include "compiler/plan/property_pairs.h"
#include "compiler/plan/reasons.h"

namespace herdc::plan {
namespace {

using backend::Effect;
using backend::Property;
using backend::Resource;

std::set<std::string> changed_files(const artifact::Tree& before, const artifact::Tree& after) {
  std::set<std::string> changed;
  for (const auto& [path, file] : before.artifacts) {
    const auto now = after.artifacts.find(path);
    if (now == after.artifacts.end() || now->second.bytes != file.bytes ||
        now->second.executable != file.executable)
      changed.insert(path);
  }
  for (const auto& [path, file] : after.artifacts)
    if (!before.artifacts.contains(path)) changed.insert(path);
  return changed;
}

backend::State state_of(const Side& side, const std::set<std::string>& changed) {
  if (!side.model.cluster.valid()) return {};  // this cluster is new, or gone
  return backend::state({side.model, side.graph, side.images, side.sources}, {side.tree, changed});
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

/// What is a comment in somebody else's file, nobody here knows.
std::vector<ChangedLine> lines_to_show(std::string_view old, std::string_view now) {
  auto lines = changed_lines(old, now);
  const bool is_ours = old.starts_with(image::banner) || now.starts_with(image::banner);
  return is_ours ? without_remarks(std::move(lines)) : lines;
}

bool is_secret_file(std::string_view path, std::string_view old, std::string_view now) {
  return dockerfile::secret_file_kind(path, old) || dockerfile::secret_file_kind(path, now);
}

/// Keeps the position of a changed line but hides its contents, because plans end up in logs and reviews.
ChangedLine redacted(const ChangedLine& line) {
  return {line.sign, line.before, line.after, "(sensitive contents hidden)", ""};
}

/// Compares the two versions of one resource.
class Difference {
 public:
  Difference(const Reasons& reasons, const Resource* before, const Resource* after)
      : reasons_(reasons), before_(before), after_(after) {
    const auto& resource = after != nullptr ? *after : *before;
    step_ = {Action::keep, resource.gated, resource.kind, resource.name, resource.host, "", "", {}};
  }

  /// One, or two for what goes here and comes elsewhere.
  std::vector<Step> steps() {
    if (before_ == nullptr || after_ == nullptr) {
      step_.action = before_ == nullptr ? Action::add : Action::remove;
      const auto& either = after_ != nullptr ? *after_ : *before_;
      step_.because = reasons_.why_here(either, after_ != nullptr);
      step_.place = reasons_.declared(either, after_ != nullptr);
      return {std::move(step_)};
    }
    compare_both();
    if (moves_.empty()) return {std::move(step_)};
    step_.changes = std::move(moves_);
    auto gone = step_, comes = step_;
    gone.action = Action::remove;
    comes.action = Action::add;
    return {std::move(gone), std::move(comes)};
  }

 private:
  void compare_both() {
    if (before_->name != after_->name)  // of the group that a machine is in
      step_.changes.push_back({step_.kind, before_->name, after_->name, reasons_.place(*after_), "", {}});
    for (const auto& [old, now] : pair_properties(before_->properties, after_->properties))
      compare(old.get(), now.get());
  }

  void compare(const Property* before, const Property* after) {
    if (after == nullptr && before->stays) return leave_behind(*before);
    const auto& either = after != nullptr ? *after : *before;
    if (before != nullptr && after != nullptr && value_of(*before) == value_of(*after)) return;
    auto old = before == nullptr ? "" : value_of(*before), now = after == nullptr ? "" : value_of(*after);
    if (either.may_be_unknown && (old.empty() || now.empty())) return;
    if (either.effect == Effect::move && reasons_.is_renamed(old, now)) return;
    if (old == now && either.lines == nullptr)  // a variable without text, and none
      (before != nullptr ? old : now) = "''";
    step_.action = std::min(step_.action, action_of(either.effect));
    auto lines = either.lines != nullptr ? lines_to_show(old, now) : std::vector<ChangedLine>();
    if (!lines.empty() && is_secret_file(either.name, old, now)) lines = {redacted(lines.front())};
    if (either.lines != nullptr) std::tie(old, now) = without_lines(before, after);
    if (!lines.empty()) old = now = "";
    Change change{either.name,
                  old,
                  now,
                  reasons_.place(before, after, lines),
                  reasons_.why(step_, before, after, lines),
                  reasons_.with_places(before, after, lines),
                  either.effect == Effect::refuse};
    (either.effect == Effect::move ? moves_ : step_.changes).push_back(std::move(change));
  }

  void leave_behind(const Property& before) {
    step_.changes.push_back({before.name,
                             "set",
                             std::string(left_behind),
                             reasons_.place(&before, nullptr, {}),
                             reasons_.why(step_, &before, nullptr, {}),
                             {},
                             false});
  }

  /// What is said of texts that differ, though no line does: nothing for another order.
  static std::pair<std::string, std::string> without_lines(const Property* before, const Property* after) {
    if (before == nullptr) return {"", "empty"};
    if (after == nullptr) return {"empty", ""};
    const bool ended = before->lines->ends_with('\n'), ends = after->lines->ends_with('\n');
    if (ended == ends) return {};
    constexpr const char* end = "a line end at its end";
    return {ended ? end : "", ends ? end : ""};
  }

  static const std::string& value_of(const Property& property) {
    return property.lines == nullptr ? property.value : *property.lines;
  }

  const Reasons& reasons_;
  const Resource* before_;
  const Resource* after_;
  Step step_;
  std::vector<Change> moves_;  ///< why it is another one from now on
};

using Key = std::tuple<std::string, std::string, std::string>;
using Pairs = std::map<Key, std::pair<const Resource*, const Resource*>>;

/// A machine belongs to one group, and has one agent: in another group it is the same one.
Key key_of(const Resource& resource) {
  const bool once = resource.kind == "machines" || resource.kind == "slaves";
  return {resource.kind, once ? "" : resource.name, resource.host};
}

Pairs pair_up(const backend::State& before, const backend::State& after) {
  Pairs pairs;
  for (const auto& resource : before) pairs[key_of(resource)].first = &resource;
  for (const auto& resource : after) pairs[key_of(resource)].second = &resource;
  return pairs;
}

/// Whether a service only got its program for members, or lost it: its own step says so.
bool is_said_by_service(const Resource* before, const Resource* after, const Pairs& pairs) {
  const auto& either = before != nullptr ? *before : *after;
  if (either.kind != "members of" || (before != nullptr && after != nullptr)) return false;
  return std::any_of(pairs.begin(), pairs.end(), [&](const auto& row) {
    const auto& [kind, name, host] = row.first;
    return kind == "service" && name == either.name && row.second.first != nullptr &&
           row.second.second != nullptr;
  });
}

/// What no property says: lines of files that differ all the same are shown with the resource that they are
/// for. Those that only repeat others are left out.
class Leftovers {
 public:
  Leftovers(const Side& before, const Side& after, const Reasons& reasons, std::vector<Step>& steps)
      : before_(before), after_(after), reasons_(reasons) {
    for (auto& step : steps) steps_[{step.kind, step.name}].push_back(&step);
  }

  void add(const std::string& path) {
    const auto steps = steps_for(path);
    const auto said = [](const Step* step) { return step->action != Action::keep || !step->changes.empty(); };
    if (steps.empty() || std::any_of(steps.begin(), steps.end(), said) ||
        text_in(before_, path) == text_in(after_, path))
      return;
    const auto change = change_of(path);
    for (auto* step : steps) step->changes.push_back(change);
  }

  /// Of a file that is for no resource, such as the runbook. Its title alone is worth no word, and one that
  /// only one side has went with the name of something.
  std::optional<Step> step_of_file(const std::string& path) const {
    const auto old = text_in(before_, path), now = text_in(after_, path);
    if (old.empty() || now.empty() || !steps_for(path).empty() || only_remarks_differ(old, now))
      return std::nullopt;
    return Step{Action::keep, false, "file", path, "", "", "", {change_of(path)}};
  }

 private:
  using Name = std::pair<std::string, std::string>;

  Change change_of(const std::string& path) const {
    const Property file{path, "", Effect::none, {}};
    const auto lines = without_remarks(changed_lines(text_in(before_, path), text_in(after_, path)));
    return {path,
            "",
            "",
            reasons_.place(&file, &file, lines),
            reasons_.why({}, &file, &file, lines),
            reasons_.with_places(&file, &file, lines)};
  }

  std::vector<Step*> steps_for(const std::string& path) const {
    if (path == "marathon/launch.sh") return all_apps();
    for (const auto& resource : {resource_of(path), resource_beside(path)})
      if (const auto found = steps_.find(resource); found != steps_.end()) return found->second;
    return {};
  }

  std::vector<Step*> all_apps() const {
    std::vector<Step*> steps;
    for (const auto& [resource, own] : steps_)
      if (resource.first == "app") steps.insert(steps.end(), own.begin(), own.end());
    return steps;
  }

  /// "core/web.sh" is for the service web, "slaves/cattle/provision.sh" for the agents of cattle.
  static Name resource_of(std::string_view path) {
    const auto slash = path.find('/');
    if (slash == std::string_view::npos) return {};
    const auto directory = path.substr(0, slash);
    const auto name = path.substr(slash + 1, path.find_first_of("/.", slash + 1) - slash - 1);
    if (directory == "core") return {"service", std::string(name)};
    if (directory == "marathon")  // the name of an app may contain dots
      return {"app", std::string(path.substr(slash + 1, path.rfind('.') - slash - 1))};
    if (directory == "images") return {"image", std::string(name)};
    return {std::string(directory), std::string(name)};  // machines, slaves
  }

  /// "core/zookeeper-members.sh" is for the service, too, and "core/ops-up.sh" for the machines ops.
  static Name resource_beside(std::string_view path) {
    const auto name = resource_of(path).second;
    for (const auto& [end, kind] : {std::pair("-members", "service"), std::pair("-up", "machines")})
      if (path.starts_with("core/") && name.ends_with(end))
        return {kind, name.substr(0, name.size() - std::string_view(end).size())};
    return {};
  }

  static std::string_view text_in(const Side& side, const std::string& path) {
    const auto file = side.tree.artifacts.find(path);
    return file == side.tree.artifacts.end() ? std::string_view() : file->second.bytes;
  }

  const Side& before_;
  const Side& after_;
  const Reasons& reasons_;
  std::map<Name, std::vector<Step*>> steps_;
};

/// Where no machine acts, the summary names all that is another one.
void add_files(const Leftovers& leftovers, const std::set<std::string>& changed, std::vector<Step>& steps) {
  std::vector<Step> files;  // the others have to stay where they are until all are found
  for (const auto& path : changed)
    if (auto step = leftovers.step_of_file(path)) files.push_back(std::move(*step));
  steps.insert(steps.end(), files.begin(), files.end());
}

/// That of `first`, if the host is there.
std::map<std::string, std::string> groups_of_hosts(const Side& first, const Side& second) {
  std::map<std::string, std::string> groups;
  for (const auto* side : {&first, &second})
    for (const auto& host : side->model.hosts) groups.emplace(host.name, side->model[host.machines].name);
  return groups;
}

/// What is said of a machine that is removed, and of one with its address that is added to the same group.
/// Most often it only got another name, but nobody knows (HERD7039).
std::map<std::string, std::string> remarks_on_addresses(const Renamed& renamed,
                                                        const std::map<std::string, std::string>& groups) {
  std::map<std::string, std::string> remarks;
  for (const auto& [old, now] : renamed) {
    if (groups.at(old) != groups.at(now)) continue;
    remarks.emplace(old, "its address has another name now");
    remarks.emplace(now, "its address had another name");
  }
  return remarks;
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
    case Action::add:
      return "add";
    case Action::keep:
      return "keep";
  }
  return "";
}

std::vector<Step> compare(const Side& before, const Side& after) {
  const auto changed = changed_files(before.tree, after.tree);
  const auto old = state_of(before, changed), now = state_of(after, changed);
  const Reasons reasons(before, after);
  const auto groups = groups_of_hosts(after, before), former_groups = groups_of_hosts(before, after);
  const auto renamed = renamed_machines(before.model, after.model);
  const auto remarks = remarks_on_addresses(renamed, groups);
  std::vector<Step> steps;
  const auto pairs = pair_up(old, now);
  for (const auto& [key, pair] : pairs) {
    if (is_said_by_service(pair.first, pair.second, pairs)) continue;
    for (auto& step : Difference(reasons, pair.first, pair.second).steps()) {
      if (const auto group = groups.find(step.host); group != groups.end()) {
        step.group = group->second;
        step.former_group = former_groups.at(step.host);
      }
      if (step.kind == "members of" &&
          begins_empty(turnover(before.model, after.model, {}, step.name), renamed))
        step.action = Action::replace;
      if (const auto remark = remarks.find(step.host); step.kind == "machines" && remark != remarks.end())
        step.because += (step.because.empty() ? "" : "; ") + remark->second;
      add_by_hand(before, after, renamed, pair.first, step);
      step.contents = contents_of_new(before, after, step);
      steps.push_back(std::move(step));
    }
  }
  Leftovers leftovers(before, after, reasons, steps);
  for (const auto& path : changed) leftovers.add(path);
  if (std::all_of(steps.begin(), steps.end(), [](const Step& step) { return step.action == Action::keep; }))
    add_files(leftovers, changed, steps);
  std::sort(steps.begin(), steps.end(), [](const Step& a, const Step& b) {
    if (a.action != b.action) return a.action < b.action;
    if (a.kind != b.kind) return a.kind < b.kind;
    if (a.name != b.name) return natural_less(a.name, b.name);
    return natural_less(a.host, b.host);
  });
  return steps;
}

}  // namespace herdc::plan
