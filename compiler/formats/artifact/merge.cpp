#include "compiler/formats/artifact/merge.h"

namespace herdc::artifact {

void merge(Document& existing, Document&& added, const MergeRules& rules, const std::string& path) {
  if (existing.is_default) {
    existing = std::move(added);
  } else if (existing.as_object() != nullptr && added.as_object() != nullptr) {
    for (auto& [name, member] : *added.as_object()) {
      if (const auto found = existing.as_object()->find(name); found != existing.as_object()->end()) {
        merge(found->second, std::move(member), rules, path.empty() ? name : path + "." + name);
      } else {
        existing.put(name, std::move(member));
      }
    }
  } else if (existing.as_array() != nullptr && added.as_array() != nullptr && rules.appends(path)) {
    for (auto& item : *added.as_array()) existing.add(std::move(item));
  } else if (existing.as_bool() == nullptr || added.as_bool() == nullptr ||
             *existing.as_bool() != *added.as_bool()) {
    rules.conflict(existing, added, path);
  }
}

}  // namespace herdc::artifact
