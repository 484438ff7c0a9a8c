#include "compiler/syntax/rewrites.h"

namespace herdc::syntax {
namespace {

using K = TokenKind;
using diagnostics::Fix;

/// What stands between values, so that none goes on over it.
bool separates(K kind) {
  return kind == K::equals || kind == K::append || kind == K::comma || kind == K::colon ||
         kind == K::newline || kind == K::end || kind == K::require || kind == K::if_ || kind == K::then ||
         kind == K::else_ || kind == K::and_ || kind == K::or_ || kind == K::for_;
}

/// The first token of the value that ends before the place; `stops` also end it.
template <class Stops>
std::uint32_t begin_of_value(const Site& site, std::uint32_t at, Stops stops) {
  for (int depth = 0; at > site.item; --at) {
    const K before = site.kind(at - 1);
    if (depth == 0 && (opens(before) || separates(before) || stops(before))) break;
    depth += (closes(before) ? 1 : 0) - (opens(before) ? 1 : 0);
  }
  return at;
}

bool never(K) {
  return false;
}

/// The token at which what begins here ends: one of that kind, or the end of the value.
std::uint32_t find_end(const Site& site, std::uint32_t at, K kind) {
  for (int depth = 0; site.kind(at) != K::end && site.kind(at) != K::newline; ++at) {
    if (depth == 0 && (site.kind(at) == kind || closes(site.kind(at)))) break;
    depth += (opens(site.kind(at)) ? 1 : 0) - (closes(site.kind(at)) ? 1 : 0);
  }
  return at;
}

std::string text(const Site& site, std::uint32_t first, std::uint32_t behind) {
  const auto begin = site.tokens[first].begin;
  return std::string(site.reporter.text().substr(begin, site.tokens[behind - 1].end - begin));
}

Span before(const Site& site, std::uint32_t at) {
  return site.reporter.span(site.tokens[at].begin, site.tokens[at].begin);
}

/// Tokens first to behind, with the blanks before them.
Span with_blanks(const Site& site, std::uint32_t first, std::uint32_t behind) {
  return site.reporter.span(site.tokens[first - 1].end, site.tokens[behind - 1].end);
}

}  // namespace

Fix as_call(const Site& site) {
  const auto name = site.at - 1, dot = site.at - 2;
  const auto value = begin_of_value(site, dot, [](K kind) { return is_infix(kind); });
  const bool alone = closes(site.after());
  return {"make the value its argument",
          false,
          {{before(site, value), fmt::format("{}(", site.text(name))},
           {site.reporter.span(site.tokens[dot].begin, site.token().end), alone ? "" : ", "}}};
}

Fix choice_in_front(const Site& site) {
  const auto end = find_end(site, site.at + 1, K::else_);
  if (site.kind(end) != K::else_ || end == site.at + 1) return {};
  return {"put the condition in front",
          false,
          {{before(site, begin_of_value(site, site.at, never)),
            fmt::format("if {} then ", text(site, site.at + 1, end))},
           {with_blanks(site, site.at, end), ""}}};
}

Fix loop_in_front(const Site& site) {
  const auto end = find_end(site, site.at + 1, K::end);
  if (!closes(site.kind(end)) || end == site.at + 1) return {};
  return {"put the `for` in front",
          false,
          {{before(site, begin_of_value(site, site.at, never)), text(site, site.at, end) + ": "},
           {with_blanks(site, site.at, end), ""}}};
}

Fix not_in_front(const Site& site) {
  return {"put the `not` in front",
          false,
          {{before(site, begin_of_value(site, site.at, never)), "not "},
           {with_blanks(site, site.at, site.at + 1), ""}}};
}

Fix compared_twice(const Site& site) {
  const auto value = begin_of_value(site, site.at, is_comparison);
  return {"compare twice",
          false,
          {{site.reporter.span(site.previous().end, site.previous().end),
            fmt::format(" and {}", text(site, value, site.at))}}};
}

Fix without_rest(const Site& site) {
  const auto end = find_end(site, site.at, K::comma);
  return {fmt::format("leave `{}` out", text(site, site.at, end)),
          false,
          {{with_blanks(site, site.at, end), ""}}};
}

Fix without_braces(const Site& site) {
  const auto end = find_end(site, site.at + 1, K::end);
  if (end == site.at + 1 || site.kind(end) != K::brace_close || site.kind(end + 1) != K::brace_close)
    return {};
  return diagnostics::replacement_fix(site.reporter.span(site.previous().begin, site.tokens[end + 1].end),
                                      text(site, site.at + 1, end));
}

}  // namespace herdc::syntax
