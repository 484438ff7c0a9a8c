#pragma once

#include <map>
#include <set>
#include <span>
#include <vector>

#include "compiler/plan/indented.h"
#include "compiler/plan/other_paths.h"
#include "compiler/plan/plan.h"

namespace herdc::plan {

/// Finds what was changed among all that a place of one side comes from.
class Causes {
 public:
  Causes(const Side& side, const Side& other, const OtherPaths& paths)
      : side_(side), other_(other), words_(other_words(paths)) {}

  /// The smallest places behind these that the other side does not have; files of the project only.
  std::vector<Span> find(std::span<const Span> places) const;
  /// Whether the line there is another one, and not because of what else is on it.
  bool is_new(Span place) const;
  /// Whether the other side has it, too, but for the paths by which it calls the same declarations.
  bool has_other_paths_only(Span place) const;
  /// What the other side would say for "zk.memory".
  std::string in_other_words(std::string_view text) const { return with_other_words(text, words_); }
  /// Less exact: a place behind these whose line is another one, for whatever is on it; or unknown.
  Span on_another_line(std::span<const Span> places) const;
  /// The line of the other side that has the same key in the same block; unknown unless each side has just
  /// one.
  Span counterpart(Span place) const;

 private:
  Indented::Heads as_the_other_has(Indented::Heads heads) const;
  bool is_on_another_line(Span plain) const;
  /// Whether the other side has what is at this place, were it written with its `words`.
  bool is_there(Span plain, const OtherWords& words) const;
  /// Whether the other side does not read the file that it is in, other than of herd. That may be the same
  /// there: what was changed is the line that names it, if any was.
  bool is_only_read_here(Span cause) const;
  /// Of one file.
  struct Versions {
    Indented own, other;
  };
  Versions& versions(FileId file) const;

  const Side& side_;
  const Side& other_;
  const OtherWords words_;
  mutable std::set<std::string> other_heads_;  ///< what views of them point into
  mutable std::map<FileId, Versions> versions_;
  mutable std::map<Span, std::vector<Span>, ProvenanceLess> known_;
};

}  // namespace herdc::plan
