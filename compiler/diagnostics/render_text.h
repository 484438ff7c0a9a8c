#pragma once

#include <map>
#include <string>
#include <vector>

#include "compiler/base/limits.h"
#include "compiler/diagnostics/sink.h"

namespace herdc::diagnostics {

struct TextStyle {
  bool color = false;
  std::size_t width = 0;                     ///< columns; 0: lines are as long as they are
  std::string root = "";                     ///< what stands before paths of the project: "", or "east/"
  std::size_t per_code = Limits{}.mistakes;  ///< maximum number of diagnostics printed for one code
};

/// As somebody sees it who stands where `root` begins; what is built in (`std:…`) stays as it is.
std::string path_from(std::string_view root, std::string_view path);

/// The form for people: place, code, message, an excerpt with carets, notes, hints. Nothing of the input
/// reaches the terminal raw: control and bidirectional characters are shown as escapes.
std::string render_text(const Diagnostic& diagnostic, const SourceMap& sources, const TextStyle& style);

/// The numbers ("2 errors, 1 warning, 3 allowed"), and how to learn more or to allow a warning; "" when there
/// is nothing.
std::string render_closing(const std::vector<Diagnostic>& list, std::size_t allowed = 0);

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
                        std::size_t allowed = 0);

}  // namespace herdc::diagnostics
