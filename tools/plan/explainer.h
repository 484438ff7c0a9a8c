#pragma once

#include <map>
#include <optional>
#include <string>

#include "tools/plan/changed_lines.h"
#include "tools/plan/source_diff.h"

namespace herdc::diff {

/// Returns the span of the field that lists the hosts of a service, a proxy or a machine group.
Span hosts_span(const model::Declaration& declaration);

/// The source-level explanation of changes: which line sets a property, and which edit made it change.
///
/// The methods that take `before` and `after` accept null for the revision that lacks the property. `lines`
/// are the changed lines of a multi-line property.
class Explainer {
 public:
  Explainer(const Revision& before, const Revision& after);

  /// Returns the location that sets the property, such as "cluster.herd:22". It is marked with
  /// `old_revision_suffix` if it exists only in the old sources.
  std::string location(const backend::Property* before, const backend::Property* after,
                       const std::vector<ChangedLine>& lines) const;
  std::string location(const backend::Resource& now) const { return after_.sources.place(now.place); }
  /// Returns the location of a resource's declaration or, for a standard library image, that of its user.
  std::string declaration_location(const backend::Resource& resource, bool is_new) const;
  /// Describes the edits that changed the property. Returns "" if only the line at `location` was edited.
  std::string explain(const ResourceChange& planned, const backend::Property* before,
                      const backend::Property* after, const std::vector<ChangedLine>& lines) const;
  /// Formats `lines` as a diff with section headings and a source location for each line.
  std::vector<std::string> format_lines(const backend::Property* before, const backend::Property* after,
                                        const std::vector<ChangedLine>& lines) const;
  /// Describes the edits that added (`is_new`) or removed a resource. Returns "" if its declaration itself
  /// was added or removed.
  std::string explain_presence(const backend::Resource& resource, bool is_new) const;
  /// Returns whether the service `old` exists only in the old revision and `now` only in the new one.
  bool is_service_rename(const std::string& old, const std::string& now) const;

 private:
  /// An edit to the sources.
  struct Reason {
    std::string location;      ///< the edited line: "cluster.herd:12"
    std::string summary;       ///< a summary that several lines may share, or "": "web.config changed"
    std::string text;          ///< shown after `summary`, usually the location
    bool is_cosmetic = false;  ///< the edit denotes the same hosts or declarations in another way
  };

  /// A `remove` that only one revision has, and the value that it removes from the other.
  struct Removal {
    const model::Value* value;
    Reason reason;
  };
  using Removals = std::map<std::string, std::vector<Removal>>;  ///< by declaration name

  /// A span in one of the two revisions.
  struct Location {
    const Revision& revision;
    Span span;
  };

  /// Formats a span, and marks it if it is in the old sources. The standard library is the same in both.
  std::string format_location(const Revision& revision, Span span) const;
  Location locate(const backend::Property* before, const backend::Property* after,
                  const std::vector<ChangedLine>& lines) const;
  /// Returns the origins of a property in one revision. Of a multi-line property, only `lines` are
  /// considered.
  std::vector<Span> origins_of(const backend::Property* property, const std::vector<ChangedLine>& lines,
                               bool is_new) const;
  /// Returns the edits among the inputs of `now` or, if there are none, the removed inputs of `old`.
  std::vector<Reason> changed_inputs(const std::vector<Span>& old, const std::vector<Span>& now) const;
  /// Describes the changed inputs that a value reads in both revisions, when its own line changed as well.
  std::string explain_other_inputs(const std::vector<Span>& old, const std::vector<Span>& now,
                                   Span own) const;
  static std::string format_reasons(const std::vector<Reason>& reasons);
  /// Describes an added or removed `change` block that contributes to these spans, or returns "".
  std::string explain_by_change_block(const std::vector<Span>& old, const std::vector<Span>& now) const;
  /// Describes the `remove` that was added for `path`, or dropped if the declaration `is_new`; else returns
  /// "".
  std::string explain_by_remove(std::string_view path, bool is_new) const;
  /// Returns the edits to the whole field that contains `at`, or to the `from` clause that supplies it.
  std::vector<Reason> explain_by_layers(const ResourceChange& planned, const Location& at) const;
  Reason describe(const Revision& revision, const Revision::From& from) const;
  Removals removals(const Revision& revision, const Revision& other,
                    const DeclarationsByPath& of_other) const;
  /// Returns the added `remove`s that delete these spans from `name`, or the dropped ones if they are new.
  std::vector<Reason> explain_by_removed_field(const std::string& name, const std::vector<Span>& spans,
                                               bool is_new) const;
  /// Combines `explain_by_removed_field` and `changed_inputs` without duplicates.
  std::vector<Reason> removals_and_changed_inputs(const std::string& name, const std::vector<Span>& old,
                                                  const std::vector<Span>& now) const;
  Reason describe_line(const Revision& revision, Span cause) const;
  /// Returns the old and the new id of the declaration that has `path` in either revision.
  std::optional<std::pair<model::DeclId, model::DeclId>> both_versions(const std::string& path) const;
  bool has_same_hosts(const std::string& path) const;
  Reason describe(const Revision& revision, Span cause) const;
  /// Returns the cached result of `describe`.
  const Reason& reason_of(const Revision& revision, Span cause) const;
  std::string describe_host_change(const std::string& path) const;

  const Revision& before_;
  const Revision& after_;
  const DeclarationsByPath old_declarations_, new_declarations_;
  const PathRenames new_paths_, old_paths_;  ///< keyed by the old and by the new paths
  const SourceDiff removed_, added_;
  const ImageDiff old_images_, new_images_;
  const Removals added_removals_, dropped_removals_;
  mutable std::map<const Revision*, DeclarationIndex> indexes_;  ///< built on demand
  mutable std::map<std::pair<bool, Span>, Reason> cache_;        ///< by (in the new revision, cause)
};

}  // namespace herdc::diff
