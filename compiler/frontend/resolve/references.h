#pragma once

#include <cstdint>
#include <string_view>
#include <unordered_set>
#include <vector>

#include "compiler/support/source/span.h"

namespace herdc::sema {

/// The names that expressions refer to, across all environments.
class References {
 public:
  void add(Span declared) { declared_.insert(key(declared)); }
  /// Records a member access such as `web.host_name`. The owner is unknown before evaluation, so it counts as
  /// a use of every declaration with that name.
  void add_member(std::string_view name) { members_.insert(name); }
  /// A string fragment such as `${zk.connect}` that names a declaration but is not interpolated.
  struct Literal {
    Span text;
    std::string_view written;
  };
  void add_literal(Literal literal) { literals_.push_back(literal); }
  const std::vector<Literal>& literals() const { return literals_; }
  bool has(std::string_view name, Span declared) const {
    return declared_.contains(key(declared)) || members_.contains(name);
  }

 private:
  static std::uint64_t key(Span span) { return std::uint64_t{span.file.index} << 32 | span.begin; }

  std::unordered_set<std::uint64_t> declared_;
  std::unordered_set<std::string_view> members_;
  std::vector<Literal> literals_;
};

}  // namespace herdc::sema
