#pragma once

#include <deque>
#include <optional>
#include <set>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "compiler/support/base/format_string.h"
#include "compiler/support/base/spelling.h"
#include "compiler/support/diagnostics/catalog.h"
#include "compiler/support/diagnostics/fix.h"
#include "compiler/support/source/source_map.h"

namespace herdc::diagnostics {

/// Additional context for a diagnostic, such as the other side of a conflict.
struct Note {
  Span span;  ///< unknown if the note has no location
  std::string text;
};

/// A subexpression of a failed condition and its value, such as "count(self.hosts)" and "2".
struct Part {
  std::string text;
  std::string value;
};

/// An error or warning. `message` states the problem, `label` is printed under the carets, and `hints` say
/// how to fix it. All three are lowercase and have no final period.
struct Diagnostic {
  Code code;
  Span span;
  std::string message;
  std::string label;
  std::vector<Note> notes;
  std::vector<std::string> hints;
  std::vector<Part> parts = {};  ///< explains a failed condition
  /// The path and name of the outermost component instance in which the problem occurred. Used to deduplicate
  /// across instances.
  std::vector<std::string> instance_names = {};
  std::vector<Fix> fixes = {};  ///< alternatives, best first
  /// The block that the diagnostic concerns, if no note points to it. Distinguishes the instances of a
  /// component.
  Span block = {};
  /// The names under which the user can turn off this check of `herdc plan`; see `model::subjects_of`.
  std::vector<std::string> subjects = {};
  bool is_harm = false;  ///< see `as_harm`

  // Defined out of line to avoid a false GCC 12 warning at -O3.
  Diagnostic& with_label(std::string text);
  Diagnostic& with_note(Span place, std::string text);
  /// Adds a hint unless it is empty, and a fix if the suggestion has a replacement.
  Diagnostic& with_hint(const Suggestion& suggestion);
  /// Suggests replacing the diagnostic's span, or `place`, with `text`. The fix is not safe (see `Fix`).
  Diagnostic& with_fix(std::string title, std::string text);
  Diagnostic& with_fix(std::string title, Span place, std::string text);
  Diagnostic& with_fix(Fix fix);
  /// Adds a fix that replaces `place` with `text`, and that `--fix` applies if `safe` is true.
  Diagnostic& with_safe_fix(std::string title, Span place, std::string text, bool safe = true);
  Diagnostic& with_subjects(std::vector<std::string> names);
  Diagnostic& about(Span the_block);
  /// If `is_harmful`, makes this an error about a source that works, but loses data, leaks or gives a wrong
  /// result. A warning becomes an error that `allow` can suppress. Such an error does not stop later phases,
  /// and is only a warning after `DiagnosticSink::tolerate_harm`.
  Diagnostic& as_harm(bool is_harmful = true);
};

/// Returns whether `code` is reported by the scanner or the parser (HERD1000 to HERD1999).
inline bool is_syntax_error(const Code& code) {
  return code.number / 1000 == 1;
}

/// An `allow CODE because "…" until "…"` statement, which suppresses `code` inside `region`.
struct Suppression {
  Code code;
  Span region;
  Span place;              ///< the span of the code in the statement
  std::string until = "";  ///< the last valid day as YYYY-MM-DD; "" if it never expires
  std::string reason = "";
};

/// Returns whether `suppression` applies to `diagnostic`, regardless of its expiry date.
///
/// It applies if the diagnostic or one of its notes starts in the region. A note is enough, because the
/// diagnostic may be in a component that the block instantiates. It never applies to a diagnostic about
/// itself.
bool covers(const Suppression& suppression, const Diagnostic& diagnostic);

/// Collects the diagnostics of a compilation and applies suppressions.
class DiagnosticSink {
 public:
  /// Reports a diagnostic from the catalog. Returns it for adding notes and hints; later reports do not
  /// invalidate the reference. To change its span, use `take_since` and `add`.
  template <class... Args>
  Diagnostic& report(const Definition<Args...>& definition, Span span,
                     const std::type_identity_t<Args>&... args) {
    return add({definition.code,
                span,
                fmt::vformat(format_text(definition.text), fmt::make_format_args(args...)),
                {},
                {},
                {}});
  }
  Diagnostic& add(Diagnostic diagnostic);

  /// Returns the first visible diagnostic with `code`, at `place` if that is known, or null.
  Diagnostic* find(const Code& code, Span place = {});
  /// Returns whether a syntax error was reported inside `place`.
  bool has_syntax_error_in(Span place) const;
  /// Marks codes that the user has deselected. `find` skips them, so that no other problem is merged into a
  /// diagnostic that will not be shown.
  void hide(std::set<int> numbers) { hidden_ = std::move(numbers); }
  /// Treats the errors of `Diagnostic::as_harm` as warnings. This is for an earlier version of the source,
  /// which cannot be edited and may have been deployed by a release that accepted it.
  void tolerate_harm(bool tolerates = true) { tolerates_harm_ = tolerates; }
  bool tolerates_harm() const { return tolerates_harm_; }

  bool has_errors() const { return errors() > 0; }
  /// Returns whether an error may have left the model incomplete or inconsistent, so that later checks and
  /// generators cannot rely on it. A missing pin, a DNS startup cycle and harm only prevent writing the
  /// output.
  bool has_blocking_errors() const;
  /// Returns the number of errors that are not suppressed.
  std::size_t errors() const;
  /// Records that the construct at `place` was skipped because of an error that should have been reported.
  void mark_skipped(Span place) {
    if (!left_out_) left_out_ = place;
  }
  /// Returns the first skipped construct if no error explains it, which indicates a compiler bug.
  std::optional<Span> unexplained() const { return has_blocking_errors() ? std::nullopt : left_out_; }
  /// Adds a suppression. That of a plan check is only stored, because it depends on the baseline whether it
  /// counts.
  void allow(Suppression suppression) { suppressions_.push_back(std::move(suppression)); }
  const std::vector<Suppression>& suppressions() const { return suppressions_; }
  bool is_expired(const Suppression& suppression) const;
  /// Sets the date (YYYY-MM-DD) against which suppressions expire. Without a date, none expires.
  void set_today(std::string today) { today_ = std::move(today); }
  const std::string& today() const { return today_; }
  std::vector<Suppression> expired_suppressions() const;
  /// Returns the unexpired suppressions that match no diagnostic, except those of plan checks.
  std::vector<Suppression> unused_suppressions() const;
  /// Returns the unsuppressed diagnostics without duplicates, sorted by file, position and code.
  std::vector<Diagnostic> sorted() const;
  /// Returns the number of suppressed diagnostics.
  std::size_t suppressed_count() const;

  /// Returns each diagnostic with each suppression that covers it, expired or not, in the order of reporting.
  std::vector<std::pair<Diagnostic, Suppression>> suppressed() const;

  /// Returns the current position in the list, for `take_since`.
  std::size_t mark() const { return list_.size(); }
  /// Removes and returns the diagnostics reported after `mark`.
  std::vector<Diagnostic> take_since(std::size_t mark);

 private:
  bool is_suppressed(const Diagnostic& diagnostic) const;
  bool is_tolerated(const Diagnostic& diagnostic) const { return tolerates_harm_ && diagnostic.is_harm; }

  std::deque<Diagnostic> list_;
  std::set<std::tuple<int, Span, std::size_t>> positions_;  ///< the code, span and index of each, for `find`
  std::vector<Suppression> suppressions_;
  std::set<int> hidden_;
  std::string today_;
  std::optional<Span> left_out_;
  bool tolerates_harm_ = false;
};

}  // namespace herdc::diagnostics

namespace herdc {
namespace catalog = diagnostics::catalog;
using diagnostics::DiagnosticSink;
}  // namespace herdc
