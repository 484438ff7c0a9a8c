#include "compiler/support/diagnostics/sink.h"

#include <algorithm>
#include <iterator>
#include <map>
#include <set>
#include <tuple>

#include "compiler/support/base/text.h"
#include "compiler/support/base/utf8.h"

namespace herdc::diagnostics {

namespace {

/// Returns true if `place` starts inside `region`.
bool starts_in(Span place, Span region) {
  return place.known() && is_inside({place.file, place.begin, place.begin}, region);
}

/// Returns the message without the instance name, so that an error in a component is reported once for all
/// its instances. Failed conditions stay separate, because their values differ.
std::string message_key(const Diagnostic& diagnostic) {
  auto text = diagnostic.message;
  if (diagnostic.parts.empty()) {
    for (const auto& name : diagnostic.instance_names) {
      if (!name.empty()) text = replace_all(text, name, "");
    }
  }
  return text;
}

/// Sorts by span, code and message, and removes duplicates. Of an error and an equal warning, the error
/// stays.
void sort_unique(std::vector<Diagnostic>& list) {
  const auto key = [](const Diagnostic& d) { return std::tie(d.span, d.code.number, d.message); };
  std::stable_sort(list.begin(), list.end(), [&](const auto& a, const auto& b) { return key(a) < key(b); });
  const auto identity = [](const Diagnostic& d) { return std::tuple(d.span, d.code.number, message_key(d)); };
  std::set<std::tuple<Span, int, std::string>> errors, known;
  for (const auto& diagnostic : list) {
    if (is_error(diagnostic.code.severity)) errors.insert(identity(diagnostic));
  }
  std::erase_if(list, [&](const Diagnostic& d) {
    auto own = identity(d);
    return (!is_error(d.code.severity) && errors.contains(own)) || !known.insert(std::move(own)).second;
  });
}

/// Returns true for undefined-name errors. These repeat at every use when the declaration itself is
/// misspelled.
bool is_undefined_name(const Diagnostic& diagnostic) {
  const auto number = diagnostic.code.number;
  return number == catalog::unknown_name.code.number || number == catalog::unknown_member.code.number ||
         number == catalog::no_such_element.code.number;
}

/// Merges `other` into `first`. The combined fix edits every use and is unsafe, because the declaration may
/// be at fault.
void merge_use(Diagnostic& first, const Diagnostic& other, std::size_t places) {
  constexpr std::size_t shown = 3;
  if (places <= shown) first.with_note(other.span, "also used here");
  if (first.fixes.empty()) return;
  auto& fix = first.fixes.front();
  const bool same =
      !other.fixes.empty() && other.fixes.front().title == fix.title && other.span.file == first.span.file;
  if (!same) return first.fixes.clear();  // the fix would miss some uses
  first.fixes.resize(1);
  fix.safe = false;
  fix.edits.insert(fix.edits.end(), other.fixes.front().edits.begin(), other.fixes.front().edits.end());
}

/// Merges errors about the same undefined name into one diagnostic.
std::vector<Diagnostic> merge_repeated_uses(std::vector<Diagnostic> list) {
  std::vector<Diagnostic> result;
  std::map<std::pair<int, std::string>, std::pair<std::size_t, std::size_t>>
      known;  // index of the first, and number of repeats
  for (auto& diagnostic : list) {
    if (is_undefined_name(diagnostic)) {
      const auto [found, fresh] =
          known.try_emplace({diagnostic.code.number, diagnostic.message}, result.size(), 0);
      if (!fresh) {
        merge_use(result[found->second.first], diagnostic, ++found->second.second);
        continue;
      }
    }
    result.push_back(std::move(diagnostic));
  }
  return result;
}

/// Adds the hint about `allow` to a suppressible error.
Diagnostic with_suppression_hint(Diagnostic diagnostic) {
  if (diagnostic.code.severity == Severity::deny) {
    diagnostic.with_hint(fmt::format("if this is intended, add `allow {} because \"…\"` to the block",
                                     code_text(diagnostic.code)));
  }
  return diagnostic;
}

/// Shortens the parts of a diagnostic that can grow with the project, such as the steps of a cycle.
Diagnostic abridged(Diagnostic diagnostic) {
  constexpr std::size_t max_notes = 50, max_characters = 2000;
  const auto shorten = [&](std::string& text) {
    if (text.size() > max_characters) text = utf8::shortened(text, max_characters);
  };
  if (const auto count = diagnostic.notes.size(); count > max_notes) {
    diagnostic.notes.resize(max_notes);
    diagnostic.with_note({}, fmt::format("{} more notes are not shown", count - max_notes));
  }
  shorten(diagnostic.message);
  for (auto& note : diagnostic.notes) shorten(note.text);
  for (auto& hint : diagnostic.hints) shorten(hint);
  return diagnostic;
}

}  // namespace

bool covers(const Suppression& suppression, const Diagnostic& diagnostic) {
  return diagnostic.code.number == suppression.code.number && diagnostic.span != suppression.place &&
         (starts_in(diagnostic.span, suppression.region) ||
          std::any_of(diagnostic.notes.begin(), diagnostic.notes.end(),
                      [&](const Note& note) { return starts_in(note.span, suppression.region); }));
}

Diagnostic& Diagnostic::with_label(std::string text) {
  label = std::move(text);
  return *this;
}

Diagnostic& Diagnostic::with_note(Span place, std::string text) {
  notes.push_back({place, std::move(text)});
  return *this;
}

Diagnostic& Diagnostic::with_hint(const Suggestion& suggestion) {
  if (!suggestion.empty()) hints.push_back(suggestion.text);
  if (suggestion.right.empty()) return *this;
  return with_fix({fmt::format("write `{}`", suggestion.right),
                   suggestion.safe,
                   {{span, suggestion.right, suggestion.wrong}}});
}

Diagnostic& Diagnostic::with_fix(std::string title, std::string text) {
  return with_fix(std::move(title), span, std::move(text));
}

Diagnostic& Diagnostic::with_fix(std::string title, Span place, std::string text) {
  return with_safe_fix(std::move(title), place, std::move(text), false);
}

Diagnostic& Diagnostic::with_safe_fix(std::string title, Span place, std::string text, bool safe) {
  return with_fix({std::move(title), safe, {{place, std::move(text)}}});
}

Diagnostic& Diagnostic::with_fix(Fix fix) {
  if (!fix.edits.empty()) fixes.push_back(std::move(fix));
  return *this;
}

Diagnostic& Diagnostic::with_subjects(std::vector<std::string> names) {
  subjects = std::move(names);
  return *this;
}

Diagnostic& Diagnostic::about(Span the_block) {
  block = the_block;
  return *this;
}

Diagnostic& Diagnostic::as_harm(bool is_harmful) {
  is_harm = is_harmful;
  if (is_harmful) code.severity = std::max(code.severity, Severity::deny);
  return *this;
}

Diagnostic& DiagnosticSink::add(Diagnostic diagnostic) {
  positions_.emplace(diagnostic.code.number, diagnostic.span, list_.size());
  return list_.emplace_back(std::move(diagnostic));
}

Diagnostic* DiagnosticSink::find(const Code& code, Span place) {
  if (hidden_.contains(code.number)) return nullptr;
  const auto matches = [&](const Diagnostic& diagnostic) {
    return diagnostic.code.number == code.number && !is_suppressed(diagnostic);
  };
  if (!place.known()) {
    const auto found = std::ranges::find_if(list_, matches);
    return found == list_.end() ? nullptr : &*found;
  }
  const auto end = positions_.lower_bound({code.number, place, list_.size()});
  for (auto at = positions_.lower_bound({code.number, place, 0}); at != end; ++at) {
    if (auto& diagnostic = list_[std::get<2>(*at)]; matches(diagnostic)) return &diagnostic;
  }
  return nullptr;
}

bool DiagnosticSink::has_syntax_error_in(Span place) const {
  return std::any_of(list_.begin(), list_.end(), [&](const Diagnostic& diagnostic) {
    return is_syntax_error(diagnostic.code) && is_inside(diagnostic.span, place);
  });
}

bool DiagnosticSink::has_blocking_errors() const {
  return std::any_of(list_.begin(), list_.end(), [&](const Diagnostic& d) {
    return is_error(d.code.severity) && !d.is_harm && d.code.number != catalog::missing_pin.code.number &&
           d.code.number != catalog::dns_startup_cycle.code.number && !is_suppressed(d);
  });
}

std::size_t DiagnosticSink::errors() const {
  return static_cast<std::size_t>(std::count_if(list_.begin(), list_.end(), [&](const Diagnostic& d) {
    return is_error(d.code.severity) && !is_tolerated(d) && !is_suppressed(d);
  }));
}

/// ISO dates compare correctly as strings.
bool DiagnosticSink::is_expired(const Suppression& suppression) const {
  return !today_.empty() && !suppression.until.empty() && suppression.until < today_;
}

bool DiagnosticSink::is_suppressed(const Diagnostic& diagnostic) const {
  if (is_plan_check(diagnostic.code)) return false;
  return std::any_of(suppressions_.begin(), suppressions_.end(), [&](const Suppression& suppression) {
    return !is_expired(suppression) && covers(suppression, diagnostic);
  });
}

std::vector<Suppression> DiagnosticSink::expired_suppressions() const {
  std::vector<Suppression> result;
  std::copy_if(suppressions_.begin(), suppressions_.end(), std::back_inserter(result),
               [&](const Suppression& suppression) { return is_expired(suppression); });
  return result;
}

std::vector<Suppression> DiagnosticSink::unused_suppressions() const {
  std::vector<Suppression> result;
  for (const auto& suppression : suppressions_) {
    if (!is_expired(suppression) && !is_plan_check(suppression.code) &&
        std::none_of(list_.begin(), list_.end(), [&](const auto& d) { return covers(suppression, d); })) {
      result.push_back(suppression);
    }
  }
  return result;
}

std::vector<Diagnostic> DiagnosticSink::sorted() const {
  std::vector<Diagnostic> result;
  for (const auto& diagnostic : list_) {
    if (is_suppressed(diagnostic)) continue;
    auto shown = diagnostic;
    if (is_tolerated(shown)) shown.code.severity = Severity::warning;
    result.push_back(with_suppression_hint(std::move(shown)));
  }
  sort_unique(result);
  result = merge_repeated_uses(std::move(result));
  for (auto& diagnostic : result) diagnostic = abridged(std::move(diagnostic));
  return result;
}

std::size_t DiagnosticSink::suppressed_count() const {
  std::vector<Diagnostic> result;
  for (const auto& diagnostic : list_) {
    if (is_suppressed(diagnostic)) result.push_back(diagnostic);
  }
  sort_unique(result);
  return result.size();
}

std::vector<std::pair<Diagnostic, Suppression>> DiagnosticSink::suppressed() const {
  std::vector<std::pair<Diagnostic, Suppression>> result;
  for (const auto& diagnostic : list_) {
    for (const auto& suppression : suppressions_) {
      if (covers(suppression, diagnostic)) result.emplace_back(diagnostic, suppression);
    }
  }
  return result;
}

std::vector<Diagnostic> DiagnosticSink::take_since(std::size_t mark) {
  for (auto i = mark; i < list_.size(); ++i) positions_.erase({list_[i].code.number, list_[i].span, i});
  const auto first = list_.begin() + static_cast<std::ptrdiff_t>(mark);
  std::vector<Diagnostic> taken(std::make_move_iterator(first), std::make_move_iterator(list_.end()));
  list_.erase(first, list_.end());
  return taken;
}

}  // namespace herdc::diagnostics
