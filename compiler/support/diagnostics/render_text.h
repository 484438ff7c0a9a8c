#pragma once

#include <map>
#include <string>
#include <vector>

#include "compiler/support/base/limits.h"
#include "compiler/support/diagnostics/sink.h"

namespace herdc::diagnostics {

/// Options for rendering diagnostics.
struct TextStyle {
  bool color = false;
  std::size_t width = 0;                   ///< in columns; 0 disables wrapping
  std::string root = "";                   ///< prefix for project paths, such as "east/"
  std::size_t per_code = Limits{}.errors;  ///< maximum number of diagnostics printed for one code
};

/// Prefixes a project path with `root`. Standard library paths (`std:…`) are returned unchanged.
std::string path_from(std::string_view root, std::string_view path);

/// Renders a diagnostic with its location, source excerpt, notes and hints. Escapes control and bidirectional
/// characters, so the result is safe for a terminal.
std::string render_text(const Diagnostic& diagnostic, const SourceMap& sources, const TextStyle& style);

/// Renders the totals ("2 errors, 1 warning") and a pointer to `herdc explain`. `suppressed` is the number of
/// suppressed diagnostics. Returns "" if there is nothing to count.
std::string render_summary(const std::vector<Diagnostic>& list, std::size_t suppressed = 0);

/// Limits how many diagnostics of each code are printed, so that a flood of one code hides no other code.
class Quota {
 public:
  explicit Quota(std::size_t per_code) : per_code_(per_code) {}

  /// Counts `diagnostic` and returns whether to print it.
  bool admit(const Diagnostic& diagnostic) { return ++counts_[code_text(diagnostic.code)] <= per_code_; }
  /// Returns the number of diagnostics that were not admitted.
  std::size_t omitted() const;
  /// Returns one line for each code that exceeded the limit, or "".
  std::string summary() const;

 private:
  std::size_t per_code_;
  std::map<std::string, std::size_t> counts_;
};

/// Renders up to `style.per_code` diagnostics of each code, followed by the totals.
std::string render_text(const std::vector<Diagnostic>& list, const SourceMap& sources, const TextStyle& style,
                        std::size_t suppressed = 0);

}  // namespace herdc::diagnostics
