#pragma once

#include <algorithm>
#include <functional>
#include <map>
#include <optional>
#include <string>

#include "compiler/model/model.h"

namespace herdc::sema {

using model::HostId;

/// The hosts that exist so far, with what is known of them; each has a name of its own. Ids are those of the
/// model.
class Hosts {
 public:
  const IdVector<HostId, model::Host>& all() const { return all_; }
  const std::map<std::string, HostId, std::less<>>& by_name() const { return by_name_; }
  const model::Host& operator[](HostId id) const { return all_[id]; }

  std::optional<HostId> find(const std::string& name) const {
    const auto found = by_name_.find(name);
    return found == by_name_.end() ? std::nullopt : std::optional(found->second);
  }
  /// Whose name nobody has.
  HostId add(model::Host host) {
    const auto id = all_.push(std::move(host));
    by_name_.emplace(all_[id].name, id);
    return id;
  }
  /// Whether the others were made of the same machines in the same order, as far as they got: then their ids
  /// mean the same here.
  bool begin_with(const Hosts& others) const {
    return others.all_.size() <= all_.size() &&
           std::equal(others.all_.begin(), others.all_.end(), all_.begin(), [](const auto& a, const auto& b) {
             return a.name == b.name && a.machines == b.machines;
           });
  }

 private:
  IdVector<HostId, model::Host> all_;
  std::map<std::string, HostId, std::less<>> by_name_;
};

}  // namespace herdc::sema
