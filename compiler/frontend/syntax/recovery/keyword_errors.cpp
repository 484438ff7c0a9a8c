#include "compiler/frontend/syntax/recovery/error_site.h"

#include "compiler/support/base/spelling.h"

namespace herdc::syntax {
namespace {

using K = TokenKind;
using antlr_adapter::Rule;

/// Suggests the keyword that the item's first word misspells. `use` is only suggested before a `.herd` path,
/// because it is also close to `user`.
Suggestion suggest_keyword(const ErrorSite& site) {
  const auto word = site.text(site.item);
  if (site.kind(site.item + 1) == K::string && site.text(site.item + 1).ends_with(".herd\"")) {
    return did_you_mean(word, {"use"});
  }
  return did_you_mean(word, {"param", "let", "output", "component", "require", "allow", "change", "remove"});
}

/// `outptu url = "x"`, `requre a == b : "why"`
bool explain_first_word(const ErrorSite& site) {
  if (site.first() != K::identifier || site.read() == 0) return false;
  const auto intended = suggest_keyword(site);
  if (!intended.sure && intended.right != "use") return false;
  site.reporter.report(catalog::foreign_declaration, site.tokens[site.item], site.text(site.item))
      .with_hint(intended);
  return true;
}

/// `service web form worker {`
bool explain_clause_word(const ErrorSite& site) {
  if (site.read() != 2 || site.first() != K::identifier || site.here() != K::identifier) return false;
  const bool loops = site.kind(site.at + 2) == K::in || site.kind(site.at + 2) == K::comma;
  const auto intended = did_you_mean(site.text(site.at), {loops ? "for" : "from"});
  if (!intended.sure) return false;
  site.reporter.report(catalog::unexpected, site.token(), site.text(site.at)).with_hint(intended);
  return true;
}

}  // namespace

bool explain_spelling(const ErrorSite& site) {
  if (!site.in({Rule::item, Rule::block, Rule::field, Rule::file, Rule::body})) return false;
  return explain_first_word(site) || explain_clause_word(site);
}

namespace {

/// Returns the unexpected token, or the previous token if the line ends prematurely.
const Token& error_token(const ErrorSite& site) {
  return site.at_end() ? site.previous() : site.token();
}

bool explain_param(const ErrorSite& site) {
  if (!site.in({Rule::param, Rule::type})) return false;
  const bool untyped = site.read() == 2;
  site.reporter
      .report(catalog::malformed_declaration, error_token(site), "param",
              untyped            ? "missing type"
              : site.read() == 1 ? "missing name"
                                 : "malformed type")
      .with_hint(
          "write `param name : type`, or `param name : int = 1` with a default; `list(string)` and `\"tcp\" "
          "| \"udp\"` are also types")
      .with_fix(untyped && site.here() == K::identifier
                    ? diagnostics::replacement_fix(
                          site.reporter.span(site.previous().end, site.previous().end), " :")
                    : diagnostics::Fix{});
  return true;
}

bool explain_binding(const ErrorSite& site) {
  if (site.rule != Rule::binding) return false;
  const auto word = site.text(site.item);
  auto& diagnostic = site.reporter.report(catalog::malformed_declaration, error_token(site), word,
                                          site.here() == K::colon ? "a type annotation is not allowed"
                                          : site.read() == 1      ? "missing name"
                                                                  : "expected `=` and a value");
  diagnostic.with_hint(fmt::format("write `{} name = value`", word));
  return true;
}

bool explain_use(const ErrorSite& site) {
  if (site.rule != Rule::use && site.first() != K::use) return false;
  const bool standard = site.here() == K::identifier && site.text(site.at) == "std";
  site.reporter
      .report(catalog::malformed_declaration, error_token(site), "use",
              site.here() == K::string_head ? "the path cannot contain interpolations"
                                            : "expected a quoted file or directory path")
      .with_hint(standard ? "`std` needs no `use`: refer to `std.zookeeper.image` directly"
                          : "write `use \"platform.herd\"`, or `use \"vendor/x\" as x`")
      .with_fix(site.here() == K::identifier && !standard
                    ? diagnostics::replacement_fix(site.reporter.span(site.token()),
                                                   fmt::format("\"{}.herd\"", site.text(site.at)))
                    : diagnostics::Fix{});
  return true;
}

bool explain_allow(const ErrorSite& site) {
  if (site.rule != Rule::allow) return false;
  site.reporter
      .report(catalog::malformed_declaration, error_token(site), "allow",
              "expected a diagnostic code and a reason")
      .with_hint("write `allow HERD4110 because \"why\"`, optionally followed by `until \"2027-01-31\"`");
  return true;
}

bool explain_component(const ErrorSite& site) {
  if (site.rule != Rule::component) return false;
  site.reporter
      .report(catalog::malformed_declaration, error_token(site), "component",
              site.read() < 3 ? "expected a kind and a name" : "missing body")
      .with_hint("write `component service name { … }`, optionally with `from base` before the body");
  return true;
}

bool explain_change(const ErrorSite& site) {
  if (!site.in({Rule::change, Rule::remove, Rule::path}) ||
      (site.first() != K::change && site.first() != K::remove)) {
    return false;
  }
  const bool change = site.first() == K::change;
  site.reporter
      .report(catalog::malformed_declaration, error_token(site), site.text(site.item),
              site.read() == 1 ? "missing target"
              : change         ? "missing body"
                               : "unexpected token after the path")
      .with_hint(change ? "write `change name { … }`, `change name.part { … }` or `change every kind { … }`"
                        : "write `remove name` or `remove env.NAME`");
  return true;
}

/// In `require x, "why"` the comma ends the item, so the message is parsed as a separate item.
bool explain_require(const ErrorSite& site) {
  if (site.first() != K::string || site.read() != 1 || site.item < 2 ||
      site.kind(site.item - 1) != K::comma) {
    return false;
  }
  for (auto i = site.item - 1; i-- > 0 && site.kind(i) != K::newline;) {
    if (site.kind(i) != K::require) continue;
    site.reporter
        .report(catalog::malformed_declaration, site.tokens[site.item - 1], "require",
                "expected `:` before the message")
        .with_hint("write `require condition : \"why\"`")
        .with_fix(diagnostics::replacement_fix(site.reporter.span(site.tokens[site.item - 1]), " :"));
    return true;
  }
  return false;
}

}  // namespace

bool explain_keyword_item(const ErrorSite& site) {
  const bool keyword_sets_field = site.read() == 1 && (site.here() == K::equals || site.here() == K::append ||
                                                       site.here() == K::brace_open);
  if (keyword_sets_field || (is_keyword(site.here()) && site.here() != K::string)) return false;
  return explain_require(site) || explain_change(site) || explain_param(site) || explain_binding(site) ||
         explain_use(site) || explain_allow(site) || explain_component(site);
}

}  // namespace herdc::syntax
