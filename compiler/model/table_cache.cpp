#include "compiler/model/table_cache.h"

namespace herdc::model {

// `derive` runs without the lock. If two threads derive one table, their results are equal.
TableCache::Table TableCache::get(Key key, const std::function<Table()>& derive) const {
  {
    const std::scoped_lock lock(mutex_);
    if (const auto found = tables_.find(key); found != tables_.end()) return found->second;
  }
  auto table = derive();
  const std::scoped_lock lock(mutex_);
  return tables_.try_emplace(key, std::move(table)).first->second;
}

}  // namespace herdc::model
