#include "compiler/support/base/regex.h"

#include <re2/re2.h>

namespace herdc {

Regex::Regex(std::string_view pattern) {
  RE2::Options options(RE2::Latin1);
  options.set_log_errors(false);
  compiled_ = std::make_shared<const RE2>(re2::StringPiece(pattern.data(), pattern.size()), options);
}

bool Regex::valid() const {
  return compiled_->ok();
}

bool Regex::matches(std::string_view text) const {
  return RE2::FullMatch(re2::StringPiece(text.data(), text.size()), *compiled_);
}

}  // namespace herdc
