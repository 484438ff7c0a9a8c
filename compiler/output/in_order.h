#pragma once

#include <map>
#include <string>

namespace herdc::output {

/// Looks up paths that mostly come in the order of the map, each behind the one before.
template <class Row>
class InOrder {
 public:
  explicit InOrder(const std::map<std::string, Row>& rows) : rows_(rows), next_(rows.begin()) {}

  /// Null when there is none.
  const Row* find(const std::string& path) {
    if (next_ == rows_.end() || next_->first != path) next_ = rows_.find(path);
    return next_ == rows_.end() ? nullptr : &(next_++)->second;
  }

 private:
  const std::map<std::string, Row>& rows_;
  typename std::map<std::string, Row>::const_iterator next_;
};

}  // namespace herdc::output
