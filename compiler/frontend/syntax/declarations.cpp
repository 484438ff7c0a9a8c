#include "compiler/frontend/syntax/declarations.h"

#include "compiler/frontend/syntax/parse.h"
#include "compiler/frontend/syntax/recovery/delimiters.h"

namespace herdc::syntax {
namespace {

using K = TokenKind;

/// After this many unbalanced declarations, strict matching is skipped. This keeps error recovery linear.
constexpr std::size_t max_unbalanced = 16;

}  // namespace

bool DeclarationSplitter::skip_to_declaration() {
  while (raw_[at_].kind == K::newline || raw_[at_].kind == K::comma || closes(raw_[at_].kind)) {
    if (closes(raw_[at_].kind)) {
      report_bracket_error(reporter_, BracketError{BracketError::stray, raw_[at_], {}});
    }
    repaired_ = repaired_ || closes(raw_[at_].kind);
    ++at_;
  }
  return raw_[at_].kind != K::end;
}

/// Detects a premature `}`: it is followed by indented lines and another `}` in column 0. Reports it and
/// skips the lines in between, because the block that they belong to is unknown.
bool DeclarationSplitter::skip_after_early_close() {
  const bool indented = raw_[at_].starts_line && indentation(reporter_.text(), raw_[at_].begin) > 0;
  if (!indented || raw_[last_].kind != K::brace_close || at_ < early_close_checked_) return false;
  auto next = at_;
  std::size_t depth = 0;
  for (; raw_[next].kind != K::end; ++next) {
    const bool closes_nothing = closes(raw_[next].kind) && depth == 0;
    const bool at_margin = raw_[next].starts_line && indentation(reporter_.text(), raw_[next].begin) == 0;
    if (closes_nothing || (at_margin && !closes(raw_[next].kind))) break;
    if (closes(raw_[next].kind)) --depth;
    if (opens(raw_[next].kind)) ++depth;
  }
  early_close_checked_ = next;
  if (raw_[next].kind != K::brace_close) return false;
  report_bracket_error(reporter_, BracketError{BracketError::too_early, raw_[last_], raw_[next]});
  repaired_ = true;
  at_ = next + 1;
  return true;
}

std::size_t DeclarationSplitter::last_token_before(std::size_t index) const {
  do --index;
  while (index > 0 && raw_[index].kind == K::newline);
  return index;
}

MatchedDeclaration DeclarationSplitter::match_declaration(std::size_t begin) {
  if (unbalanced_ < max_unbalanced) {
    auto strict =
        match_brackets(raw_, begin, reporter_.text(), MatchMode::strict, reporter_.limits().nesting);
    const bool endless = strict.too_deep && raw_[strict.end].kind == K::end;
    if (strict.balanced || endless) return strict;
    ++unbalanced_;
  }
  return match_brackets(raw_, begin, reporter_.text(), MatchMode::repair, reporter_.limits().nesting);
}

std::optional<std::vector<Token>> DeclarationSplitter::next() {
  while (skip_to_declaration()) {
    if (skip_after_early_close()) continue;
    auto declaration = match_declaration(at_);
    report_bracket_errors(reporter_, declaration);
    repaired_ = repaired_ || !declaration.balanced || declaration.too_deep;
    at_ = declaration.end;
    last_ = last_token_before(at_);
    if (!declaration.too_deep) return std::move(declaration.tokens);
  }
  return std::nullopt;
}

}  // namespace herdc::syntax
