#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <utility>

namespace herdc::model {

/// The tables that have been derived from one model; see tables.h. It is safe to use from several threads.
///
/// Tables point into their model, so a copy of the cache is empty.
class TableCache {
 public:
  using Key = std::pair<std::uintptr_t, std::uint32_t>;
  using Table = std::shared_ptr<const void>;

  TableCache() = default;
  TableCache(const TableCache&) noexcept {}
  TableCache& operator=(const TableCache&) noexcept {
    tables_.clear();
    return *this;
  }

  /// Returns the table for `key`, and calls `derive` if there is none yet. `derive` may use other tables.
  Table get(Key key, const std::function<Table()>& derive) const;

 private:
  mutable std::mutex mutex_;
  mutable std::map<Key, Table> tables_;
};

}  // namespace herdc::model
