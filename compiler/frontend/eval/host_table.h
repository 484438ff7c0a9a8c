#pragma once

#include <map>
#include <optional>
#include <string>

#include "compiler/model/model.h"
#include "compiler/support/base/assert.h"

namespace herdc::sema {

/// The hosts that have been defined so far. They keep their ids in the model.
class HostTable {
 public:
  using Id = model::HostId;

  const IdVector<Id, model::Host>& all() const { return all_; }
  const std::map<std::string, Id, std::less<>>& by_name() const { return by_name_; }
  const model::Host& operator[](Id id) const { return all_[id]; }

  std::optional<Id> find(const std::string& name) const {
    const auto found = by_name_.find(name);
    return found == by_name_.end() ? std::nullopt : std::optional(found->second);
  }

  /// Adds a host. Its name must not be in use.
  Id add(model::Host host) {
    const auto id = all_.push(std::move(host));
    const bool is_new = by_name_.emplace(all_[id].name, id).second;
    HERDC_ASSERT(is_new, "host names are unique");
    return id;
  }

 private:
  IdVector<Id, model::Host> all_;
  std::map<std::string, Id, std::less<>> by_name_;
};

}  // namespace herdc::sema
