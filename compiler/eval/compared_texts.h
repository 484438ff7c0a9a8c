#pragma once

#include <map>
#include <set>
#include <string>

#include "compiler/diagnostics/sink.h"
#include "compiler/syntax/ast.h"

namespace herdc::sema {

/// `a.shape == "web"`, asked of each row of a data file: a text that is near one that they have, and that
/// none of them has, is misspelt.
class ComparedTexts {
 public:
  /// `written` is the text in the source, `found` what stands in the data.
  void see(const ast::Expr& written, const std::string& found);
  /// What somebody else saw of the same sources.
  void add(const ComparedTexts& others);
  void report_misspelt(DiagnosticSink& sink) const;

 private:
  struct Comparison {
    Span span;
    std::string written;
    bool ever_equal = false;
    std::set<std::string> found;
  };
  std::map<const ast::Expr*, Comparison> comparisons_;
};

}  // namespace herdc::sema
