#include "compiler/syntax/explain_site.h"

/// What stands between the kind of a block and its body.
namespace herdc::syntax {
namespace {

using K = TokenKind;
using antlr_fence::Rule;

/// `a.example.com` of `route a.example.com {`, and `\(web.domain)` of `route web.domain {`.
std::string host_name(const Site& site, std::uint32_t begin) {
  const auto text = site.reporter.text().substr(begin);
  const auto name = text.substr(0, text.find_first_of(" \t\r\n{"));
  return std::count(name.begin(), name.end(), '.') > 1 ? std::string(name) : fmt::format("\\({})", name);
}

/// The token behind the path that begins at `first`: `std.zookeeper.server`.
std::uint32_t end_of_path(const Site& site, std::uint32_t first) {
  auto end = first + 1;
  while (site.kind(end) == K::dot && site.kind(end + 1) == K::identifier) end += 2;
  return end;
}

/// `component KIND NAME` stands in the same file.
bool is_component(const Site& site, std::string_view kind, std::string_view name) {
  const auto head = fmt::format("component {} {} ", kind, name);
  return site.reporter.text().find(head) != std::string_view::npos;
}

/// The path of a component, and `missing` in front of it; `head` is what stands there then.
bool report_missing_from(const Site& site, std::uint32_t first, std::uint32_t end, std::string_view head,
                         const std::string& missing = "from ") {
  const auto begin = site.tokens[first].begin, last = site.tokens[end - 1].end;
  const auto path = site.reporter.text().substr(begin, last - begin);
  site.reporter.report(catalog::bad_label, begin, last, path)
      .with_hint(
          fmt::format("what a block is made from stands behind `from`: `{} from {} {{ … }}`", head, path))
      .with_fix({fmt::format("write `{}`", missing.substr(0, missing.size() - 1)),
                 false,
                 {{site.reporter.span(begin, begin), missing}}});
  return true;
}

/// `service zookeeper std.zookeeper.server {`, and the same without a name.
bool explain_missing_from(const Site& site) {
  const auto kind = site.text(site.item);
  if (site.here() == K::identifier) {
    const auto end = end_of_path(site, site.at);
    if (end == site.at + 1 && !is_component(site, kind, site.text(site.at))) return false;
    return report_missing_from(site, site.at, end, fmt::format("{} {}", kind, site.text(site.item + 1)));
  }
  const auto first = site.item + 1, end = end_of_path(site, first);
  if (site.text(first) != "std" || end < first + 3) return false;
  const auto module = site.text(first + 2);
  return report_missing_from(site, first, end, fmt::format("{} {}", kind, module),
                             fmt::format("{} from ", module));
}

}  // namespace

/// `app site for name, a in apps web {`
bool explain_clause_without_from(const Site& site) {
  const K clause = site.kind(site.item + 2);
  const bool header = site.first() == K::identifier && site.kind(site.item + 1) == K::identifier &&
                      (clause == K::for_ || clause == K::if_);
  if (!header || site.here() != K::identifier || !ends_operand(site.before())) return false;
  const auto end = end_of_path(site, site.at);
  if (site.kind(end) != K::brace_open) return false;
  for (auto i = site.item; i < site.at; ++i)
    if (site.kind(i) == K::brace_open) return false;
  return report_missing_from(site, site.at, end,
                             fmt::format("{} {} …", site.text(site.item), site.text(site.item + 1)));
}

bool explain_label(const Site& site) {
  if (site.rule != Rule::block && site.rule != Rule::item) return false;
  if (site.read() == 1 && site.here() == K::number) {
    site.reporter.report(catalog::bad_label, site.token(), site.text(site.at))
        .with_hint("a name begins with a letter");
    return true;
  }
  if (site.read() < 2 || site.first() != K::identifier) return false;
  const bool continued = site.here() == K::identifier || site.here() == K::dot || site.here() == K::number ||
                         site.here() == K::minus;
  if (!continued || site.read() != 2) return false;
  if (one_of(site.text(site.at), {"extends", "is", "of", "with", "uses", "inherits"})) {
    site.reporter.report(catalog::header_order, site.token(), site.text(site.at))
        .with_hint("an instance of a component is written `kind name from path { … }`")
        .with_fix(diagnostics::replacement_fix(site.reporter.span(site.token()), "from"));
    return true;
  }
  if (explain_missing_from(site)) return true;
  const auto& last = site.here() == K::dot ? site.tokens[site.at + 1] : site.token();
  const auto& label = site.tokens[site.item + 1];
  site.reporter
      .report(catalog::bad_label, label.begin, last.end,
              site.reporter.text().substr(label.begin, last.end - label.begin))
      .with_hint(
          site.text(site.item) == "route"
              ? fmt::format("a host name is text: `route \"{}\" {{ … }}`", host_name(site, label.begin))
              : fmt::format("a block has one name, of letters, digits and dashes: `{}-{}`",
                            site.reporter.text(label), site.reporter.text(last)));
  return true;
}

bool explain_header(const Site& site) {
  const bool word =
      site.here() == K::for_ || site.here() == K::if_ || site.here() == K::from || site.here() == K::as;
  if (!word || site.first() != K::identifier || !site.in({Rule::block, Rule::body, Rule::item, Rule::file}))
    return false;
  if (site.kind(site.item + 1) == K::equals || site.kind(site.item + 1) == K::append) return false;
  site.reporter.report(catalog::header_order, site.token(), site.text(site.at))
      .with_hint("the order is `kind name for x in list if condition from component { … }`");
  return true;
}

}  // namespace herdc::syntax
