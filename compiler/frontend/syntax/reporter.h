#pragma once

#include <string_view>

#include "compiler/frontend/syntax/tokens.h"
#include "compiler/support/base/limits.h"
#include "compiler/support/diagnostics/sink.h"

namespace herdc::syntax {

/// A diagnostic sink for one file. It takes byte offsets instead of spans, and enforces the limit on errors
/// per file.
class Reporter {
 public:
  Reporter(const SourceMap& sources, FileId file, DiagnosticSink& sink, const Limits& limits = {})
      : text_(sources[file].text), file_(file), sink_(sink), limits_(limits) {}

  template <class... Args>
  diagnostics::Diagnostic& report(const diagnostics::Definition<Args...>& definition, std::uint32_t begin,
                                  std::uint32_t end, const std::type_identity_t<Args>&... args) {
    if (++count_ > limits_.errors) return overflow(begin, end);
    return sink_.report(definition, {file_, begin, end}, args...);
  }
  template <class... Args>
  diagnostics::Diagnostic& report(const diagnostics::Definition<Args...>& definition, const Token& at,
                                  const std::type_identity_t<Args>&... args) {
    return report(definition, at.begin, at.end, args...);
  }

  /// Returns whether the error limit was exceeded. Further diagnostics are discarded.
  bool limit_exceeded() const { return count_ > limits_.errors; }
  const Limits& limits() const { return limits_; }
  std::string_view text() const { return text_; }
  std::string_view text(const Token& token) const {
    return text_.substr(token.begin, token.end - token.begin);
  }
  Span span(std::uint32_t begin, std::uint32_t end) const { return {file_, begin, end}; }
  Span span(const Token& token) const { return span(token.begin, token.end); }

 private:
  diagnostics::Diagnostic& overflow(std::uint32_t begin, std::uint32_t end) {
    if (count_ == limits_.errors + 1) {
      sink_.report(catalog::too_many_errors, span(begin, end), limits_.errors);
    }
    return discarded_ = {};
  }

  std::string_view text_;
  FileId file_;
  DiagnosticSink& sink_;
  Limits limits_;
  std::size_t count_ = 0;
  diagnostics::Diagnostic discarded_;
};

}  // namespace herdc::syntax
