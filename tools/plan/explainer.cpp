#include "tools/plan/explainer.h"

#include <fmt/format.h>

#include <algorithm>
#include <limits>
#include <ranges>
#include <set>

#include "compiler/checks/model_diff.h"
#include "compiler/model/views.h"
#include "compiler/support/base/text.h"
#include "compiler/support/base/utf8.h"

namespace herdc::diff {
namespace {

/// Returns the declaration that lists the hosts of a resource, or null if there is none.
const model::Declaration* host_list_owner(const model::Model& model, const backend::Resource& resource) {
  using schema::BlockType;
  if (backend::kind_of(resource).represents(BlockType::service)) {
    return checks::find_by_name(model, BlockType::service, resource.name);
  }
  const auto* group = checks::find_by_name(model, BlockType::machines, resource.name);
  return group != nullptr ? group : checks::find_by_name(model, BlockType::slaves, resource.name);
}

/// Returns the service or app that a resource represents, or null for other resources.
const model::Declaration* workload_of(const model::Model& model, const backend::Resource& resource) {
  for (const auto type : model::Workload::kinds) {
    if (backend::kind_of(resource).represents(type)) {
      return checks::find_by_name(model, type, resource.name);
    }
  }
  return nullptr;
}

/// Returns the origins of one line of a property; empty if they are not recorded.
std::span<const Span> origins_of_line(const Revision& revision, const backend::Property* property,
                                      std::size_t number) {
  if (property == nullptr) return {};
  const auto file = revision.tree.artifacts.find(property->name);
  const auto* origins = property->origins != nullptr            ? property->origins.get()
                        : file != revision.tree.artifacts.end() ? &file->second.origins
                                                                : nullptr;
  return origins == nullptr || number >= origins->size() ? std::span<const Span>() : (*origins)[number];
}

/// Returns the value of a property followed by its changed lines in one revision.
std::string text_of(const backend::Property& property, const std::vector<ChangedLine>& lines, bool is_new) {
  auto text = property.value;
  for (const auto& line : lines) {
    if (line.is_in(is_new)) text += "\n" + line.text;
  }
  return text;
}

/// Returns the span of the project's declaration that uses a library image. It is unknown for a proxy's
/// image.
Span image_user_span(const model::Model& model, const std::string& image) {
  for (const auto& edge : model.edges) {
    if (edge.kind == model::EdgeKind::builds && model[edge.to].kind == schema::BlockType::image &&
        model[edge.to].name == image) {
      return model[edge.from].library ? image_user_span(model, model[edge.from].name) : model[edge.from].span;
    }
  }
  return {};
}

std::set<std::string, NaturalLess> hosts_of(const model::Model& model, model::DeclId id) {
  std::set<std::string, NaturalLess> names;
  for (const auto host : model.hosts_of(id)) names.insert(model.hosts[host].name);
  return names;
}

template <class Set>
std::vector<std::string> set_difference(const Set& names, const Set& others) {
  std::vector<std::string> result;
  for (const auto& name : names) {
    if (!others.contains(name)) result.push_back(name);
  }
  return result;
}

}  // namespace

Explainer::Explainer(const Revision& before, const Revision& after)
    : before_(before),
      after_(after),
      old_declarations_(declarations_by_path(before.model)),
      new_declarations_(declarations_by_path(after.model)),
      new_paths_(path_renames(before.model, old_declarations_, after.model, new_declarations_)),
      old_paths_(path_renames(after.model, new_declarations_, before.model, old_declarations_)),
      removed_(before, after, new_paths_),
      added_(after, before, old_paths_),
      old_images_(before, after),
      new_images_(after, before),
      added_removals_(removals(after, before, old_declarations_)),
      dropped_removals_(removals(before, after, new_declarations_)) {}

/// Uses the first changed line of a multi-line property, because each line may have its own origin.
Explainer::Location Explainer::locate(const backend::Property* before, const backend::Property* after,
                                      const std::vector<ChangedLine>& lines) const {
  for (const char sign : {'+', '-', '~'}) {
    for (const auto& line : lines) {
      if (line.sign != sign) continue;
      const bool is_new = line.is_in(true);
      const auto& revision = is_new ? after_ : before_;
      if (const auto spans = origins_of_line(revision, is_new ? after : before, line.number(is_new));
          !spans.empty()) {
        return {revision, spans.front()};
      }
    }
  }
  return after != nullptr ? Location{after_, after->origin} : Location{before_, before->origin};
}

std::string Explainer::format_location(const Revision& revision, Span span) const {
  const auto text = revision.sources.place(span);
  const bool is_old = &revision == &before_ && span.known() && !text.starts_with(standard_prefix);
  return is_old ? text + std::string(old_revision_suffix) : text;
}

std::string Explainer::location(const backend::Property* before, const backend::Property* after,
                                const std::vector<ChangedLine>& lines) const {
  const auto [revision, span] = locate(before, after, lines);
  return format_location(revision, span);
}

std::vector<Span> Explainer::origins_of(const backend::Property* property,
                                        const std::vector<ChangedLine>& lines, bool is_new) const {
  if (property == nullptr) return {};
  const auto& revision = is_new ? after_ : before_;
  const auto& images = is_new ? new_images_ : old_images_;
  const auto text = text_of(*property, lines, is_new);
  std::vector<Span> spans;
  images.add_digest_origins(text, spans);
  if (lines.empty() && property->origins != nullptr && property->origins->size() > 0) {
    const auto of_value = (*property->origins)[0];
    spans.insert(spans.end(), of_value.begin(), of_value.end());
  }
  const bool is_empty = property->lines != nullptr && property->lines->empty();
  bool has_lines = lines.empty() || is_empty;
  std::size_t count = 0;
  for (const auto& line : lines) {
    if (!line.is_in(is_new)) continue;
    if (++count > max_traced_lines) break;
    has_lines = true;
    const auto origins = origins_of_line(revision, property, line.number(is_new));
    spans.insert(spans.end(), origins.begin(), origins.end());
  }
  if (spans.empty() && has_lines) spans.push_back(property->origin);
  images.add_changed_origins(text, spans);
  return spans;
}

std::string Explainer::explain(const ResourceChange& planned, const backend::Property* before,
                               const backend::Property* after, const std::vector<ChangedLine>& lines) const {
  const auto at = locate(before, after, lines);
  const auto old = origins_of(before, lines, false), now = origins_of(after, lines, true);
  if (lines.empty() && &at.revision == &after_ && added_.is_new(at.span)) {
    return explain_other_inputs(old, now, at.span);
  }
  auto found = removals_and_changed_inputs(planned.name, old, now);
  if (found.empty()) {
    if (auto change = explain_by_change_block(old, now); !change.empty()) return change;
  }
  if (found.empty()) found = explain_by_layers(planned, at);
  if (found.empty() && after != nullptr) return new_images_.describe_change(text_of(*after, lines, true));
  std::set<std::string> shown;  // locations that are already printed next to the lines
  for (const auto& line : lines | std::views::take(max_traced_lines)) {
    if (const auto spans = origins_of_line(after_, after, line.after); line.is_in(true) && !spans.empty()) {
      shown.insert(format_location(after_, spans.front()));
    }
  }
  std::erase_if(found, [&](const Reason& reason) {
    return reason.location == location(before, after, lines) ||
           (reason.summary.empty() && shown.contains(reason.location));
  });
  return format_reasons(found);
}

std::string Explainer::explain_other_inputs(const std::vector<Span>& old, const std::vector<Span>& now,
                                            Span own_span) const {
  const auto where = format_location(after_, own_span);
  std::set<std::string> read_before;
  for (const auto cause : removed_.find_changed(old)) {
    read_before.insert(removed_.in_other_names(reason_of(before_, cause).summary));
  }
  auto found = changed_inputs({}, now);
  std::erase_if(found, [&](const Reason& one) {
    return one.location == where || one.is_cosmetic || one.summary.empty() ||
           !read_before.contains(one.summary);
  });
  if (!found.empty() && !added_.differs_only_by_renames(own_span)) {
    found.push_back({where, "", where + " changed"});
  }
  return format_reasons(found);
}

std::string Explainer::declaration_location(const backend::Resource& resource, bool is_new) const {
  const auto& revision = is_new ? after_ : before_;
  const auto span = resource.place;
  const bool in_project = !revision.sources.is_in_standard_library(span);
  return revision.sources.place(in_project ? span : image_user_span(revision.model, resource.name));
}

/// The number of characters at which a changed line is truncated.
constexpr std::size_t max_line_length = 300;

std::vector<std::string> Explainer::format_lines(const backend::Property* before,
                                                 const backend::Property* after,
                                                 const std::vector<ChangedLine>& lines) const {
  std::vector<std::string> formatted;
  std::string_view section;
  for (const auto& line : lines) {
    const bool is_new = line.is_in(true);
    const auto& revision = is_new ? after_ : before_;
    const auto spans = origins_of_line(revision, is_new ? after : before, line.number(is_new));
    if (line.section != section && !line.section.empty()) formatted.push_back("  " + line.section);
    section = line.section;
    formatted.push_back(fmt::format("{} {}", line.sign, utf8::shortened(line.text, max_line_length)));
    std::vector<std::string> notes;
    if (!spans.empty()) notes.push_back(format_location(revision, spans.front()));
    if (line.renames) notes.push_back("only renamed");
    if (!notes.empty()) formatted.back() += fmt::format("  ({})", join(notes, ", "));
  }
  return formatted;
}

std::string Explainer::explain_presence(const backend::Resource& resource, bool is_new) const {
  const auto *old = host_list_owner(before_.model, resource), *now = host_list_owner(after_.model, resource);
  if (!resource.host.empty() && old != nullptr && now != nullptr) {
    return format_reasons(changed_inputs({hosts_span(*old)}, {hosts_span(*now)}));
  }
  if ((is_new ? added_ : removed_).is_new(resource.place)) return "";
  const auto proxy =
      resource.name.substr(0, resource.name.rfind('-'));  // in case the service holds a proxy's `vip`
  if (const auto found = explain_by_removed_field(proxy, {resource.place}, is_new); !found.empty()) {
    return format_reasons(found);
  }
  const auto* declaration = workload_of((is_new ? after_ : before_).model, resource);
  if (declaration == nullptr) return "";
  if (auto removal = explain_by_remove(declaration->path, is_new); !removal.empty()) return removal;
  // First try the inputs of the name, such as the collection of a `for`, then those of an enclosing `if`.
  const auto name = model::Workload(*declaration).name().span();
  for (const auto span : {name, declaration->span}) {
    if (const auto found = is_new ? changed_inputs({}, {span}) : changed_inputs({span}, {}); !found.empty()) {
      return format_reasons(found);
    }
  }
  return "";
}

bool Explainer::is_service_rename(const std::string& old, const std::string& now) const {
  const auto has = [](const Revision& revision, const std::string& name) {
    return checks::find_by_name(revision.model, schema::BlockType::service, name) != nullptr;
  };
  return has(before_, old) && !has(after_, old) && has(after_, now) && !has(before_, now);
}

std::vector<Explainer::Reason> Explainer::changed_inputs(const std::vector<Span>& old,
                                                         const std::vector<Span>& now) const {
  const auto changed = added_.find_changed(now);
  const bool is_added = !changed.empty();
  const auto& revision = is_added ? after_ : before_;
  std::vector<Reason> reasons;
  for (const auto cause : is_added ? changed : removed_.find_changed(old)) {
    reasons.push_back(reason_of(revision, cause));
  }
  const auto is_cosmetic = [](const Reason& reason) { return reason.is_cosmetic; };
  if (!std::all_of(reasons.begin(), reasons.end(), is_cosmetic)) std::erase_if(reasons, is_cosmetic);
  return reasons;
}

const Explainer::Reason& Explainer::reason_of(const Revision& revision, Span cause) const {
  const bool is_added = &revision == &after_;
  const auto [known, is_first] = cache_.emplace(std::pair(is_added, cause), Reason{});
  if (is_first) {
    known->second = describe(revision, cause);
    known->second.is_cosmetic |= (is_added ? added_ : removed_).differs_only_by_renames(cause);
  }
  return known->second;
}

Span hosts_span(const model::Declaration& declaration) {
  return model::field_span(declaration,
                           schema::hosts_field(declaration.kind).value_or(schema::field::service::on));
}

/// Joins the first few distinct reasons and counts the rest.
std::string Explainer::format_reasons(const std::vector<Reason>& reasons) {
  constexpr std::size_t max_reasons = 3;
  std::set<std::string> seen;
  std::vector<std::string> distinct;
  for (const auto& [where, summary, text, is_cosmetic] : reasons) {
    if (seen.insert(summary.empty() ? text : summary).second) {
      distinct.push_back(summary.empty() ? text : fmt::format("{}, {}", summary, text));
    }
  }
  const auto more = distinct.size() > max_reasons ? distinct.size() - max_reasons : 0;
  distinct.resize(distinct.size() - more);
  return join(distinct, "; ") +
         (more > 0 ? (more + max_reasons < max_traced_lines ? fmt::format("; and {} more", more)
                                                            : "; and many more")
                   : "");
}

/// Names the smallest item that contains `cause`. Falls back to the line if several declarations share that
/// item through a component.
Explainer::Reason Explainer::describe(const Revision& revision, Span cause) const {
  const bool is_old = &revision == &before_;
  const auto& paths = is_old ? new_paths_ : old_paths_;
  auto smallest = std::numeric_limits<std::uint32_t>::max();
  std::string name, hosts;
  bool is_cosmetic = false;
  const model::Declaration* unmatched = nullptr;
  const auto consider = [&](const std::string& other, Span around) {
    const auto size = around.end - around.begin;
    if (!is_inside(cause, around) || size > smallest) return false;
    name = size < smallest || name == other ? other : "";
    smallest = size;
    return true;
  };
  for (const auto& [other, span] : revision.names) consider(other, span);
  const auto if_unmatched = [&](const model::Declaration& declaration) {
    const bool is_matched = declaration.kind == schema::BlockType::cluster || !declaration.in_use ||
                            both_versions(declaration.path);
    return is_matched ? nullptr : &declaration;
  };
  for (const auto id : indexes_.try_emplace(&revision, revision).first->second.around(cause)) {
    const auto& declaration = revision.model[id];
    const auto& path = declaration.kind == schema::BlockType::cluster ? "cluster" : declaration.path;
    if (consider(path, declaration.span)) {
      is_cosmetic = paths.contains(path);
      unmatched = if_unmatched(declaration);
    }
    for (const auto& field : declaration.fields) {
      const auto around = field.value.span;
      if (!is_inside(cause, around)) continue;  // skips formatting the name in the common case
      if (consider(fmt::format("{}.{}", path, schema::info(field.field).name), around)) {
        hosts = field.value.span == hosts_span(declaration) ? describe_host_change(path) : "";
        is_cosmetic = field.field == schema::hosts_field(declaration.kind)
                          ? has_same_hosts(path)
                          : schema::info(field.field).name == "name" && paths.contains(path);
        unmatched = if_unmatched(declaration);
      }
    }
  }
  const auto where = format_location(revision, cause);
  if (name.empty()) return describe_line(revision, cause);
  if (unmatched != nullptr) {
    return {where, unmatched->path + (is_old ? " was removed" : " was added"),
            format_location(revision, unmatched->span)};
  }
  return {where, hosts.empty() ? name + " changed" : hosts, where, is_cosmetic};
}

/// Describes an edit outside any named item, such as a row of a data file.
Explainer::Reason Explainer::describe_line(const Revision& revision, Span cause) const {
  const auto now = &revision == &after_ ? cause : removed_.counterpart(cause);
  const auto where = format_location(revision, cause);
  return {where, "",
          now.known() ? format_location(after_, now) + " changed" : "a line was removed, " + where};
}

std::optional<std::pair<model::DeclId, model::DeclId>> Explainer::both_versions(
    const std::string& path) const {
  const auto old = old_declarations_.find(old_paths_.contains(path) ? old_paths_.at(path) : path);
  const auto now = new_declarations_.find(new_paths_.contains(path) ? new_paths_.at(path) : path);
  if (old == old_declarations_.end() || now == new_declarations_.end()) return std::nullopt;
  return std::pair(old->second, now->second);
}

bool Explainer::has_same_hosts(const std::string& path) const {
  const auto ids = both_versions(path);
  if (!ids) return false;
  const auto same = [&](model::HostId old, model::HostId now) {
    const auto &a = before_.model.hosts[old], &b = after_.model.hosts[now];
    return a.name == b.name && a.address == b.address && a.rack == b.rack && a.mac == b.mac;
  };
  return std::ranges::equal(before_.model.hosts_of(ids->first), after_.model.hosts_of(ids->second), same);
}

/// Returns "ops130 and ops140" or "200 hosts from cow00201 to cow00400".
std::string describe_host_range(const std::vector<std::string>& hosts) {
  constexpr std::size_t few = 6;
  if (hosts.size() <= few) return enumerate(hosts);
  return fmt::format("{} hosts from {} to {}", hosts.size(), hosts.front(), hosts.back());
}

/// Returns a sentence such as "db gained ops130", or "" if the hosts are the same.
std::string Explainer::describe_host_change(const std::string& path) const {
  const auto ids = both_versions(path);
  if (!ids) return "";
  const auto old = hosts_of(before_.model, ids->first), now = hosts_of(after_.model, ids->second);
  std::vector<std::string> parts;
  if (const auto gained = set_difference(now, old); !gained.empty()) {
    parts.push_back("gained " + describe_host_range(gained));
  }
  if (const auto lost = set_difference(old, now); !lost.empty()) {
    parts.push_back("lost " + describe_host_range(lost));
  }
  return parts.empty() ? "" : fmt::format("{} {}", path, enumerate(parts));
}

}  // namespace herdc::diff
