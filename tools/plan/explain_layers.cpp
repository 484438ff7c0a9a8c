// Explains values that appear or disappear although their own lines are unchanged, because another layer
// starts or stops overriding or removing them.

#include <fmt/format.h>

#include <algorithm>
#include <tuple>

#include "compiler/checks/model_diff.h"
#include "compiler/model/views.h"
#include "compiler/support/base/text.h"
#include "tools/plan/explainer.h"

namespace herdc::diff {
namespace {

using model::Declaration;

/// Returns whether `value` or one of its parts is defined at `span`.
bool contains_span(model::AnyView value, Span span) {
  if (value.raw() == nullptr) return false;
  if (value.span() == span) return true;
  const auto in_part = [&](const model::Value& part) { return contains_span(model::AnyView(part), span); };
  const auto in_entry = [&](const auto& entry) { return in_part(entry.second); };
  const auto record = value.as<model::Record>();
  return std::ranges::any_of(value.as_list().items(), in_part) ||
         std::ranges::any_of(value.as_map().items(), in_entry) ||
         (record && std::ranges::any_of(record->fields, in_entry)) ||
         (value.varies() && std::ranges::any_of(value.as<model::PerHost>()->values, in_entry));
}

/// Returns the value that `removed` would delete from `declaration`, or null if there is none.
const model::Value* removed_value(const model::RemovedField& removed, const Declaration& declaration) {
  const model::AnyView value(declaration.find(removed.field));
  if (removed.entry.empty()) return value.raw();
  const auto record = value.as<model::Record>();
  if (!record) return value.as_map()[removed.entry].raw();
  const auto field = schema::find_field(record->shape, removed.entry);
  return field ? record->find(*field) : nullptr;
}

/// Returns a key that identifies a component in both revisions: its name, or its location in a library.
std::string name_of_component(const Revision& revision, Span body) {
  for (const auto& [name, span] : revision.names) {
    if (is_inside(body, span)) return name;
  }
  return revision.sources.place(body);
}

/// Returns the head of each `change` block that contributes to these spans, keyed by the text of its body.
std::map<std::string_view, Span> contributing_changes(const Revision& revision,
                                                      const std::vector<Span>& spans) {
  if (revision.changes.empty()) return {};
  const auto behind = revision.origins.transitive_inputs(spans);
  std::map<std::string_view, Span> heads;
  for (const auto& change : revision.changes) {
    if (std::ranges::any_of(behind, [&](Span span) { return is_inside(span, change.body); })) {
      heads.emplace(revision.sources.text(change.body), change.head);
    }
  }
  return heads;
}

/// A declaration in one revision.
struct DeclarationVersion {
  const Revision& revision;
  const Declaration& declaration;

  std::vector<schema::FieldId> fields_at(Span span) const {
    std::vector<schema::FieldId> found;
    for (const auto& field : declaration.fields) {
      if (contains_span(model::AnyView(field.value), span)) found.push_back(field.field);
    }
    return found;
  }

  std::vector<Span> field_spans(const std::vector<schema::FieldId>& fields) const {
    std::vector<Span> spans;
    for (const auto field : fields) {
      if (const auto* value = declaration.find(field)) spans.push_back(value->span);
    }
    return spans;
  }

  /// Returns whether the declaration derives from a component of `other`, matched by name or by body.
  bool is_made_from(Span component, const Revision& other) const {
    return std::ranges::any_of(declaration.made_from, [&](Span body) {
      return revision.sources.text(body) == other.sources.text(component) ||
             name_of_component(revision, body) == name_of_component(other, component);
    });
  }

  /// Returns whether a component that `other` does not derive from contributes to these spans.
  bool has_own_component(const std::vector<Span>& spans, const DeclarationVersion& other) const {
    const auto behind = revision.origins.transitive_inputs(spans);
    return std::ranges::any_of(declaration.made_from, [&](Span body) {
      return std::ranges::any_of(behind, [&](Span span) { return is_inside(span, body); }) &&
             !other.is_made_from(body, revision);
    });
  }

  /// Returns the changed `from` clauses of the declaration and of its components.
  std::vector<Revision::From> changed_froms(const SourceDiff& causes) const {
    std::vector keys{declaration.span};
    keys.insert(keys.end(), declaration.made_from.rbegin(), declaration.made_from.rend());
    std::vector<Revision::From> froms;
    for (const auto key : keys) {
      if (const auto from = revision.froms.find(key);
          from != revision.froms.end() && causes.is_new(from->second.component)) {
        froms.push_back(from->second);
      }
    }
    return froms;
  }
};

}  // namespace

std::vector<Explainer::Reason> Explainer::explain_by_layers(const ResourceChange& planned,
                                                            const Location& at) const {
  if (planned.kind == nullptr || planned.kind->declared_by.empty() || !at.span.known()) return {};
  auto type = planned.kind->declared_by.front();
  if (planned.kind->represents(schema::BlockType::service)) {
    for (const auto& [service, block] : after_.model.runners) {
      if (after_.model[block].name == planned.name) type = after_.model[block].kind;
    }
  }
  const auto* before = checks::find_by_name(before_.model, type, planned.name);
  const auto* after = checks::find_by_name(after_.model, type, planned.name);
  if (before == nullptr || after == nullptr) return {};
  const DeclarationVersion old{before_, *before}, now{after_, *after};
  const auto fields = (&at.revision == &after_ ? now : old).fields_at(at.span);
  const auto old_spans = old.field_spans(fields), spans = now.field_spans(fields);
  std::vector<Reason> found;
  if (old.has_own_component(old_spans, now) || now.has_own_component(spans, old)) {
    for (const auto& from : now.changed_froms(added_)) found.push_back(describe(after_, from));
    if (found.empty()) {
      for (const auto& from : old.changed_froms(removed_)) found.push_back(describe(before_, from));
    }
  }
  if (found.empty()) found = changed_inputs(old_spans, spans);
  if (!found.empty()) return found;
  const auto line = added_.first_changed_line(spans);  // for example, `env = { … }` became `env { … }`
  if (!line.known()) return {};
  return {describe_line(after_, line)};
}

Explainer::Reason Explainer::describe(const Revision& revision, const Revision::From& from) const {
  const auto name = revision.sources.text(from.name), component = revision.sources.text(from.component);
  const auto where = format_location(revision, from.component);
  return {where,
          &revision == &after_ ? fmt::format("{} now derives from {}", name, component)
                               : fmt::format("{} no longer derives from {}", name, component),
          where};
}

Explainer::Removals Explainer::removals(const Revision& revision, const Revision& other,
                                        const DeclarationsByPath& of_other) const {
  std::set<std::tuple<std::string, schema::FieldId, std::string>> in_other;
  for (const auto& removed : other.removed) {
    in_other.emplace(removed.declaration, removed.field, removed.entry);
  }
  Removals found;
  for (const auto& removed : revision.removed) {
    if (in_other.contains({removed.declaration, removed.field, removed.entry}) ||
        !of_other.contains(removed.declaration)) {
      continue;
    }
    const auto& declaration = other.model[of_other.at(removed.declaration)];
    const auto where = format_location(revision, removed.span);
    const auto summary = fmt::format("remove {} was {}", printable(revision.sources.text(removed.span)),
                                     &revision == &after_ ? "added" : "deleted");
    if (const auto* value = removed_value(removed, declaration)) {
      found[declaration.name].push_back({value, {where, summary, where}});
    }
  }
  return found;
}

std::vector<Explainer::Reason> Explainer::explain_by_removed_field(const std::string& name,
                                                                   const std::vector<Span>& spans,
                                                                   bool is_new) const {
  const auto& removals = is_new ? dropped_removals_ : added_removals_;

  std::vector<Reason> reasons;
  if (!removals.contains(name)) return reasons;
  for (const auto& removal : removals.at(name)) {
    if (std::ranges::any_of(spans,
                            [&](Span span) { return contains_span(model::AnyView(removal.value), span); })) {
      reasons.push_back(removal.reason);
    }
  }
  return reasons;
}

std::string Explainer::explain_by_change_block(const std::vector<Span>& old,
                                               const std::vector<Span>& now) const {
  const auto before = contributing_changes(before_, old), after = contributing_changes(after_, now);
  for (const bool is_new : {true, false}) {
    const auto& revision = is_new ? after_ : before_;
    for (const auto& [body, head] : is_new ? after : before) {
      if (!(is_new ? before : after).contains(body) && (is_new ? added_ : removed_).is_new(head)) {
        return fmt::format("{} was {}, {}", printable(revision.sources.text(head)),
                           is_new ? "added" : "deleted", format_location(revision, head));
      }
    }
  }
  return "";
}

std::string Explainer::explain_by_remove(std::string_view path, bool is_new) const {
  const auto& revision = is_new ? before_ : after_;
  std::vector<Span> found;
  for (const auto span : revision.removals) {
    const std::string target(revision.sources.text(span));
    const bool names_it = path == target || path.ends_with("." + target) || path.starts_with(target + "[");
    if (names_it && (is_new ? removed_ : added_).is_new(span)) found.push_back(span);
  }
  if (found.empty()) return "";
  const auto where = found.size() == 1
                         ? format_location(revision, found.front())  // the text does not identify the owner
                         : fmt::format("in {} places", found.size());
  return fmt::format("remove {} was {}, {}", printable(revision.sources.text(found.front())),
                     is_new ? "deleted" : "added", where);
}

std::vector<Explainer::Reason> Explainer::removals_and_changed_inputs(const std::string& name,
                                                                      const std::vector<Span>& old,
                                                                      const std::vector<Span>& now) const {
  auto found = explain_by_removed_field(name, old, false);
  std::ranges::move(explain_by_removed_field(name, now, true), std::back_inserter(found));
  auto changed = changed_inputs(found.empty() ? old : std::vector<Span>(), now);
  std::erase_if(changed, [&](const Reason& one) {
    return std::ranges::count(found, one.location, &Reason::location) > 0;
  });
  std::ranges::move(changed, std::back_inserter(found));
  return found;
}

}  // namespace herdc::diff
