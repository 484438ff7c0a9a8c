#pragma once

#include <map>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "compiler/model/model.h"
#include "tools/plan/preview.h"
#include "tools/plan/source_outline.h"

namespace herdc::diff {

using DeclarationsByPath = std::map<std::string, model::DeclId, std::less<>>;
/// Returns the declarations in use, keyed by their source paths.
DeclarationsByPath declarations_by_path(const model::Model& model);

/// The paths of declarations in the other revision, keyed by their paths in this one.
using PathRenames = std::map<std::string, std::string, std::less<>>;
/// Finds declarations that were renamed only in the source. `service zk { name = "zookeeper" }` deploys the
/// same resource as `service zookeeper { }`, because its kind and emitted name are the same.
PathRenames path_renames(const model::Model& model, const DeclarationsByPath& own,
                         const model::Model& other_model, const DeclarationsByPath& other);

/// The identifiers in which renamed paths differ: "zk" → "zookeeper" for `east.zk["a"]`.
using NameRenames = std::map<std::string, std::string, std::less<>>;
/// Extracts the differing identifiers from renamed paths.
NameRenames name_renames(const PathRenames& paths);

/// Applies renames to the references in a normalized line or line prefix: "zk.connect" → "zookeeper.connect".
/// Keys and string literals stay unchanged, except for interpolations.
std::string apply_renames(std::string_view line, const NameRenames& renames);

/// The source text of one revision that the other revision lacks.
class SourceDiff {
 public:
  SourceDiff(const Revision& revision, const Revision& other, const PathRenames& paths)
      : revision_(revision), other_(other), renames_(name_renames(paths)) {}

  /// Returns the innermost changed spans among `spans` and their transitive inputs. Ignores the standard
  /// library.
  std::vector<Span> find_changed(std::span<const Span> spans) const;
  /// Returns whether the text at `span` was changed, and not just something else on its line.
  bool is_new(Span span) const;
  /// Returns whether the other revision has the same text, apart from renamed declarations.
  bool differs_only_by_renames(Span span) const;
  /// Rewrites a reference such as "zk.memory" with the names of the other revision.
  std::string in_other_names(std::string_view text) const { return apply_renames(text, renames_); }
  /// Returns the first of `spans` and their inputs whose line changed in any way, or an unknown span.
  Span first_changed_line(std::span<const Span> spans) const;
  /// Returns the start of the line in the other revision that has the same key in the same block. The result
  /// is unknown unless that line is unique in both revisions.
  Span counterpart(Span span) const;

 private:
  SourceOutline::Heads heads_in_other(SourceOutline::Heads heads) const;
  bool is_line_changed(Span span) const;
  /// Returns whether the other revision has the text at the span after `renames` are applied to it.
  bool exists_in_other(Span span, const NameRenames& renames) const;
  /// Returns whether `cause` is in a data file that the other revision does not read. Such a file may be
  /// unchanged, so the line that refers to it is the better explanation.
  bool is_in_unshared_data_file(Span cause) const;
  /// The two versions of one file.
  struct Versions {
    SourceOutline own, other;
  };
  Versions& versions(FileId file) const;

  const Revision& revision_;
  const Revision& other_;
  const NameRenames renames_;
  mutable std::set<std::string> other_heads_;  ///< owns the strings in renamed `Heads`
  mutable std::map<FileId, Versions> versions_;
  mutable std::map<Span, std::vector<Span>, ProvenanceLess> cache_;
};

/// The source spans that make the images of one revision differ from those of the other, including changes to
/// their base images.
class ImageDiff {
 public:
  ImageDiff(const Revision& revision, const Revision& other) : revision_(revision), other_(other) {}

  /// Appends the origin of each digest in `text`: the tag of a base if that changed, and otherwise herd.lock.
  void add_digest_origins(std::string_view text, std::vector<Span>& spans) const;
  /// Appends the origins of the changed lines of each image whose reference occurs in `text`.
  void add_changed_origins(std::string_view text, std::vector<Span>& spans) const;
  /// Returns "the image web changed" if `text` refers to a changed image, and "" otherwise. This covers
  /// changes that have no line, such as a file mode.
  std::string describe_change(std::string_view text) const;

 private:
  bool add_base(std::string_view digest, std::vector<Span>& spans) const;
  const std::vector<Span>& changed_origins(model::DeclId image, const image::Context& context) const;

  const Revision& revision_;
  const Revision& other_;
  mutable std::map<model::DeclId, std::vector<Span>> cache_;
};

/// An interval index from source spans to declarations, for plans with thousands of separate causes.
class DeclarationIndex {
 public:
  explicit DeclarationIndex(const Revision& revision);

  /// Returns the declarations whose name or one of whose field values contains `span`.
  std::set<model::DeclId> around(Span span) const;

 private:
  struct Entry {
    Span span;
    model::DeclId declaration;
    std::uint32_t reach = 0;  ///< the largest end of this and all earlier spans in the file
  };
  std::vector<Entry> entries_;  ///< sorted by span
};

}  // namespace herdc::diff
