#pragma once

#include <cstdint>
#include <string_view>
#include <unordered_set>
#include <vector>

#include "compiler/source/span.h"

namespace herdc::sema {

/// What expressions name, whichever environment they are for.
class References {
 public:
  void add(Span declared) { declared_.insert(key(declared)); }
  /// `web.host_name`: whose it is only values tell, so it may be anybody's.
  void add_member(std::string_view name) { members_.insert(name); }
  /// `${zk.connect}` in a text, where `zk` is declared: no value will stand there.
  struct Literal {
    Span text;
    std::string_view written;
  };
  void add_literal(Literal literal) { literals_.push_back(literal); }
  /// Of expressions that stand behind these.
  void add(const References& later) {
    declared_.insert(later.declared_.begin(), later.declared_.end());
    members_.insert(later.members_.begin(), later.members_.end());
    literals_.insert(literals_.end(), later.literals_.begin(), later.literals_.end());
  }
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
