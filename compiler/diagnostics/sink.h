#pragma once

#include <deque>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "compiler/base/spelling.h"
#include "compiler/diagnostics/catalog.h"
#include "compiler/diagnostics/fix.h"
#include "compiler/source/source_map.h"

namespace herdc::diagnostics {

/// A second place that takes part: the other side of a conflict, the instance that uses a component.
struct Note {
  Span span;  ///< unknown for a sentence that has no place
  std::string text;
};

/// One part of a condition and what it was: "count(self.hosts)", "2".
struct Part {
  std::string text;
  std::string value;
};

/// One mistake. `message` says the situation; `label`, under the carets, what is special about this place;
/// `hints` the ways out, in full sentences without a period.
struct Diagnostic {
  Code code;
  Span span;
  std::string message;
  std::string label;
  std::vector<Note> notes;
  std::vector<std::string> hints;
  std::vector<Part> parts = {};  ///< why a condition does not hold
  /// Path and name of the outermost block whose component has the mistake. The same mistake for another one
  /// is not said again.
  std::vector<std::string> made_for = {};
  std::vector<Fix> fixes = {};  ///< each alone is enough; the best comes first
  /// Of the block that it is about, where no note has its place: several may be made from one component.
  Span block = {};

  // Not inline: at -O3 gcc 12 warns without cause about moving a literal's string into the vectors.
  Diagnostic& with_label(std::string text);
  Diagnostic& with_note(Span place, std::string text);
  /// An empty hint (no near name was found, say) is left out. A near name is offered as a fix, too.
  Diagnostic& with_hint(const Suggestion& suggestion);
  /// Suggests replacing the diagnostic's span, or `place`, with `text`. The fix is not safe (see `Fix`).
  Diagnostic& with_fix(std::string title, std::string text);
  Diagnostic& with_fix(std::string title, Span place, std::string text);
  Diagnostic& with_fix(Fix fix);
  /// Adds a fix that replaces `place` with `text`, and that `--fix` applies if `safe` is true.
  Diagnostic& with_safe_fix(std::string title, Span place, std::string text, bool safe = true);
  Diagnostic& about(Span the_block);
  Diagnostic& with_part(std::string text, std::string value);
};

/// Returns whether `code` is reported by the scanner or the parser (HERD1000 to HERD1999).
inline bool is_syntax_error(const Code& code) {
  return code.number / 1000 == 1;
}

/// `allow HERD4110 because "…" until "2027-01-01"`: no warning of this code about anything inside `region`.
struct Suppression {
  Code code;
  Span region;
  Span place;              ///< of the code
  std::string until = "";  ///< last day on which it holds, as 2027-01-01; "" for no end
};

/// Collects what the phases find. A diagnostic with the code, place and message of an earlier one is dropped
/// when the list is taken.
class DiagnosticSink {
 public:
  /// The reference stays good as long as the sink.
  template <class... Args>
  Diagnostic& report(const Definition<Args...>& definition, Span span,
                     const std::type_identity_t<Args>&... args) {
    return add({definition.code,
                span,
                fmt::vformat(fmt::string_view(definition.text), fmt::make_format_args(args...)),
                {},
                {},
                {}});
  }
  Diagnostic& add(Diagnostic diagnostic);

  /// The first one of this code, for what turns out to be the same mistake; at `place` only when that is
  /// known. Null when there is none that is shown.
  Diagnostic* find(const Code& code, Span place = {});
  /// Returns whether a syntax error was reported inside `place`.
  bool has_syntax_error_in(Span place) const;
  /// Numbers of codes that nobody wants to hear of: nothing may be said by way of them only.
  void hide(std::set<int> numbers) { hidden_ = std::move(numbers); }

  bool has_errors() const { return errors() > 0; }
  std::size_t errors() const;
  /// What stands at `place` was left out, because of a mistake that is reported.
  void left_out(Span place) {
    if (!left_out_) left_out_ = place;
  }
  /// The first of them when no mistake is reported at all: then the compiler is wrong, not its input.
  std::optional<Span> unexplained() const { return has_errors() ? std::nullopt : left_out_; }
  void allow(Suppression allowance) { allowances_.push_back(std::move(allowance)); }
  /// As 2026-11-25. Until it is said, no allowance expires.
  void set_today(std::string today) { today_ = std::move(today); }
  const std::string& today() const { return today_; }
  std::vector<Suppression> expired_allowances() const;
  /// Those that keep nothing from being shown.
  std::vector<Suppression> unused_allowances() const;
  /// Ordered by file (in order of the map), place and code; without what is allowed.
  std::vector<Diagnostic> sorted() const;
  /// How many are not in `sorted` because they are allowed.
  std::size_t allowed() const;

  /// A place in the list, for `take_since`.
  std::size_t mark() const { return list_.size(); }
  /// Takes back what was reported after `mark`.
  std::vector<Diagnostic> take_since(std::size_t mark);

 private:
  bool is_expired(const Suppression& allowance) const;
  bool is_allowed(const Diagnostic& diagnostic) const;

  std::deque<Diagnostic> list_;
  std::vector<Suppression> allowances_;
  std::set<int> hidden_;
  std::string today_;
  std::optional<Span> left_out_;
};

}  // namespace herdc::diagnostics

namespace herdc {
namespace catalog = diagnostics::catalog;
using diagnostics::DiagnosticSink;
}  // namespace herdc
