#pragma once

#include <map>
#include <optional>
#include <string>

#include "compiler/plan/by_place.h"
#include "compiler/plan/causes.h"
#include "compiler/plan/changed_images.h"
#include "compiler/plan/changed_lines.h"

namespace herdc::plan {

/// What says where it runs, or which machines there are.
Span place_of_hosts(const model::Declaration& declaration);

/// Where a difference comes from: the line that wrote it, and, when another one was changed, what that is.
class Reasons {
 public:
  Reasons(const Side& before, const Side& after);

  /// "cluster.herd:22"; for what is gone "cluster.herd:22 before". `lines` are those that differ, if it has
  /// any.
  std::string place(const backend::Property* before, const backend::Property* after,
                    const std::vector<ChangedLine>& lines) const;
  std::string place(const backend::Resource& now) const { return after_.sources.place(now.place); }
  /// Where a resource of one side is declared; of a library's image who uses it.
  std::string declared(const backend::Resource& resource, bool is_new) const;
  /// "" when nothing but the line itself was changed: `place` says all.
  std::string why(const Step& step, const backend::Property* before, const backend::Property* after,
                  const std::vector<ChangedLine>& lines) const;
  /// `+ new` and `- gone`, each with what wrote it.
  std::vector<std::string> with_places(const backend::Property* before, const backend::Property* after,
                                       const std::vector<ChangedLine>& lines) const;
  /// Why a resource of one side runs on a host where it did not, or not any more; or is there at all, when
  /// the line that declares it was not changed.
  std::string why_here(const backend::Resource& resource, bool is_new) const;
  /// Whether one service took the place of the other, by their emitted names: what runs in it knows no names
  /// of ours.
  bool is_renamed(const std::string& old, const std::string& now) const;

 private:
  struct Reason {
    std::string place;     ///< "cluster.herd:12"
    std::string what;      ///< "web.config changed", be it in several places; "" when `text` says all
    std::string text;      ///< "cluster.herd:12"
    bool respelt = false;  ///< the same machines or declarations, written in another way
  };

  /// A `remove` that one side has, and the value that the other one has for lack of it.
  struct Removal {
    const model::Value* value;
    Reason reason;
  };
  using Removals = std::map<std::string, std::vector<Removal>>;  ///< by the name of the declaration

  /// What is shown as the place of a difference.
  struct Written {
    const Side& side;
    Span span;
  };

  /// With a mark when the earlier sources have it there; herdc's own are the same for both.
  std::string place_in(const Side& side, Span span) const;
  Written written(const backend::Property* before, const backend::Property* after,
                  const std::vector<ChangedLine>& lines) const;
  /// What a property comes from; when it has lines, what those of them do that the other side does not have.
  std::vector<Span> origins_of(const backend::Property* property, const std::vector<ChangedLine>& lines,
                               bool is_new) const;
  /// What was changed behind the places of now; when all of that is as it was, what is gone of before.
  std::vector<Reason> changes_behind(const std::vector<Span>& old, const std::vector<Span>& now) const;
  /// Of a value whose own line was changed: what it reads on both sides and was changed, too. Else "".
  std::string why_besides(const std::vector<Span>& old, const std::vector<Span>& now, Span own) const;
  /// Of "zookeeper, marathon": who starts after whom since, or does not any more.
  std::string why_in_order(const std::string& before, const std::string& after) const;
  static std::string in_words(const std::vector<Reason>& reasons);
  /// A `change` that has a say in these places on one side only, and is new or gone. "" when there is none.
  std::string by_change(const std::vector<Span>& old, const std::vector<Span>& now) const;
  /// What became of the machine's address, or of the hosts of its group.
  std::vector<Reason> by_machine(const std::string& host) const;
  /// The `remove` of `path` that is new; or that is gone, when what it names `is_new`. "" when there is none.
  std::string by_removal(std::string_view path, bool is_new) const;
  /// What became of the whole field that a value is `at`, or of the `from` that brings it.
  std::vector<Reason> by_layers(const Step& step, const Written& at) const;
  Reason describe(const Side& side, const Side::From& from) const;
  Removals removals(const Side& side, const Side& other, const Declarations& of_other) const;
  /// Each `remove` that takes what is at these places from `name`; or that did, when that `is_new`.
  std::vector<Reason> by_removed_field(const std::string& name, const std::vector<Span>& places,
                                       bool is_new) const;
  /// Those, and `changes_behind` as far as they say more.
  std::vector<Reason> removed_or_changed(const std::string& name, const std::vector<Span>& old,
                                         const std::vector<Span>& now) const;
  /// The `use` by which only one side reads the file of a known place; "" when there is none.
  std::string by_use(Span place, bool is_new) const;
  Reason describe_line(const Side& side, Span cause) const;
  /// Before and now, of what either side calls so.
  std::optional<std::pair<model::DeclId, model::DeclId>> both_versions(const std::string& path) const;
  bool has_same_hosts(const std::string& path) const;
  Reason describe(const Side& side, Span cause) const;
  /// The same, found once.
  const Reason& reason_of(const Side& side, Span cause) const;
  std::string change_of_hosts(const std::string& path) const;

  const Side& before_;
  const Side& after_;
  const Declarations old_, now_;            ///< by path
  const OtherPaths new_paths_, old_paths_;  ///< by those of before, and by those of now
  const Causes gone_, new_;
  const ChangedImages old_images_, new_images_;
  const Removals new_removals_, gone_removals_;
  mutable std::map<const Side*, ByPlace> by_place_;          ///< once a cause needs a name
  mutable std::map<std::pair<bool, Span>, Reason> reasons_;  ///< by whether it is there now, and the cause
};

}  // namespace herdc::plan
