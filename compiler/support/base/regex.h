#pragma once

#include <memory>
#include <string_view>

namespace re2 {
class RE2;
}

namespace herdc {

/// A compiled regular expression in RE2 syntax. It matches bytes, in time linear in the input.
class Regex {
 public:
  /// Compiles `pattern`. Check `valid()` if the pattern is user input.
  explicit Regex(std::string_view pattern);

  /// Returns false if the pattern has a syntax error or is too large.
  bool valid() const;
  /// Returns true if the whole of `text` matches. An invalid pattern matches nothing.
  bool matches(std::string_view text) const;

 private:
  std::shared_ptr<const re2::RE2> compiled_;
};

}  // namespace herdc
