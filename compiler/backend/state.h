#pragma once

#include <memory>
#include <set>
#include <string>
#include <vector>

#include "compiler/artifact/tree.h"
#include "compiler/source/span.h"

namespace herdc::backend {

/// What a new value does to what runs, weakest first. `none`: only what is made anew gets it. `refuse`: the
/// program that runs it takes no other value. `move`: what runs goes, and another one comes elsewhere.
enum class Effect { none, update_in_place, reload, restart, drain, replace, refuse, move };

/// One thing that a script tells a program, under the name that the script's own --plan has for it.
struct Property {
  std::string name;   ///< "memory", "env MESOS_ZK"
  std::string value;  ///< "set" for what is there or not
  Effect effect = Effect::replace;
  Span origin;
  std::shared_ptr<const std::string> lines = {};  ///< in place of a value: text that is compared line by line
  /// When one side has none, nothing differs: the id of an image, or what a program takes when told nothing.
  bool may_be_unknown = false;
  bool stays = false;  ///< on the machine when the source has it no more
  /// Of each of its lines, or of its value. Without it `origin` is all, and of a file what the tree knows.
  std::shared_ptr<const artifact::LineOrigins> origins = {};
  /// Of what is in a list: the begin of the name up to its number, "healthChecks.0". Another number alone is
  /// no difference.
  std::string element = {};
};

/// Something that runs on a machine, or that others run: a container, an agent, an app, an image.
struct Resource {
  std::string kind;  ///< "service"
  std::string name;  ///< "zookeeper"
  std::string host;  ///< "" for what has no machine of its own
  Span place;
  bool gated = false;                ///< one after the other, each asked for before
  std::vector<Property> properties;  ///< empty when none of its files has changed
};

using State = std::vector<Resource>;

/// A value and all that went into it.
inline Property property(std::string name, std::string value, Effect effect,
                         const std::vector<Span>& origins) {
  const auto first = origins.empty() ? Span{} : origins.front();
  artifact::LineOrigins of_value;
  of_value.add(origins);
  return {std::move(name),
          std::move(value),
          effect,
          first,
          {},
          false,
          false,
          std::make_shared<const artifact::LineOrigins>(std::move(of_value))};
}

/// A list that is compared line by line.
struct Lines {
  std::string text;
  artifact::LineOrigins origins;

  void add(const std::string& line, std::span<const Span> from) {
    text += line + "\n";
    origins.add(from);
  }
};
inline Property property(std::string name, Lines lines, Effect effect, Span origin) {
  return {std::move(name),
          "",
          effect,
          origin,
          std::make_shared<const std::string>(std::move(lines.text)),
          false,
          false,
          std::make_shared<const artifact::LineOrigins>(std::move(lines.origins))};
}

/// The text of a file of the tree, which outlives the state.
inline std::shared_ptr<const std::string> lines_of(const artifact::Artifact& file) {
  return {std::shared_ptr<const std::string>(), &file.bytes};
}

/// What its lines come from, likewise.
inline std::shared_ptr<const artifact::LineOrigins> origins_of(const artifact::Artifact& file) {
  return {std::shared_ptr<const artifact::LineOrigins>(), &file.origins};
}

/// The tree that two compilations are compared by. What only has files that are the same needs no properties.
struct Compared {
  const artifact::Tree& tree;
  const std::set<std::string>& changed;  ///< paths that differ between the two trees

  bool differs(const std::string& path) const { return changed.contains(path); }
  /// Whether anything below the directory does; it ends with `/`.
  bool differs_below(const std::string& directory) const {
    const auto next = changed.lower_bound(directory);
    return next != changed.end() && next->starts_with(directory);
  }
};

}  // namespace herdc::backend
