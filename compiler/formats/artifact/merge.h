#pragma once

#include <functional>
#include <string>

#include "compiler/formats/artifact/document.h"

namespace herdc::artifact {

/// What a backend decides when it merges the raw fields of a declaration. A path is like "container.volumes".
struct MergeRules {
  /// Returns whether the items of a raw list are appended to the generated list at `path`.
  std::function<bool(const std::string& path)> appends;
  /// Called for a raw value that would override a generated one, which is kept.
  std::function<void(const Document& existing, const Document& added, const std::string& path)> conflict;
};

/// Merges `added` into `existing`: objects member by member, and lists as `rules` say. A raw value replaces
/// one that `is_default`, and may repeat a bool.
void merge(Document& existing, Document&& added, const MergeRules& rules, const std::string& path = "");

}  // namespace herdc::artifact
