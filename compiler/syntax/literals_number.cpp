#include <fmt/format.h>

#include "compiler/base/decimal.h"
#include "compiler/base/text.h"
#include "compiler/syntax/literals.h"
#include "compiler/syntax/units.h"

namespace herdc::syntax {
namespace {

struct Parts {
  std::string_view digits, unit, rest;
};

/// Also of `2 GiB`, where a blank has been reported already.
Parts split_number(std::string_view text) {
  std::size_t at = 0;
  const auto take_digits = [&] {
    while (at < text.size() && is_digit(text[at])) ++at;
  };
  take_digits();
  if (at + 1 < text.size() && text[at] == '.' && is_digit(text[at + 1])) {
    ++at;
    take_digits();
  }
  const auto digits = text.substr(0, at);
  while (at < text.size() && (text[at] == ' ' || text[at] == '\t')) ++at;
  const auto unit_begin = at;
  while (at < text.size() && is_letter(text[at])) ++at;
  return {digits, text.substr(unit_begin, at - unit_begin), text.substr(at)};
}

void report_no_number(const Token& token, const Parts& parts, Reporter& reporter) {
  const auto text = reporter.text(token);
  auto& diagnostic = reporter.report(catalog::not_a_number, token, text);
  if (text.starts_with("0x") || text.starts_with("0b") || text.starts_with("0o"))
    diagnostic.with_hint("numbers are decimal");
  else if (parts.rest.starts_with("_"))
    diagnostic.with_hint(fmt::format("digits are not grouped: write `{}`", replace_all(text, "_", "")))
        .with_fix("no groups", replace_all(text, "_", ""));
  else if (parts.rest.starts_with("."))
    diagnostic.with_hint(fmt::format("an address, a version or a name is text: write `\"{}\"`", text))
        .with_fix("quotes", fmt::format("\"{}\"", text));
  else
    diagnostic.with_hint(fmt::format("quote it if it is text: `\"{}\"`", text))
        .with_fix({"quotes", false, {{diagnostic.span, fmt::format("\"{}\"", text)}}});
}

/// `cpus = 512m`, as Kubernetes has it: thousandths.
std::string share_of_cpu(const Token& token, const Parts& parts, const Reporter& reporter) {
  const auto before = reporter.text().substr(0, token.begin);
  const auto name = before.substr(0, before.find_last_not_of(" =") + 1);
  const auto thousandths =
      parts.unit == "m" && name.ends_with("cpus") ? parse_integer(parts.digits) : std::nullopt;
  return thousandths ? fmt::format("{}", static_cast<double>(*thousandths) / 1000) : "";
}

/// `5m` is a time in most places; not where memory is spoken of.
bool is_amount(const Token& token, const Reporter& reporter) {
  const auto before = reporter.text().substr(0, token.begin);
  const auto line = before.substr(before.rfind('\n') + 1);
  return line.find("memory") != std::string_view::npos || line.find("size") != std::string_view::npos ||
         line.find("swap") != std::string_view::npos;
}

/// Returns whether `written` can only mean `unit`. `MB` is 1,000,000 bytes to some tools and 1 MiB to others.
bool is_same_unit(std::string_view written, std::string_view unit) {
  if (written.size() == 1) return false;
  return !unit.ends_with("iB") || to_lower(unit).starts_with(to_lower(written));
}

/// Goes on with the unit that was meant when there is only one.
std::optional<ast::Number> replace_unit(const Token& token, const Parts& parts, Reporter& reporter) {
  const auto meant = intended_units(parts.unit);
  const auto unit_begin = static_cast<std::uint32_t>(parts.unit.data() - reporter.text().data());
  auto& diagnostic = reporter.report(catalog::unknown_unit, unit_begin, token.end, parts.unit);
  if (meant.empty()) {
    diagnostic.with_hint(
        "sizes are written in `B`, `KiB`, `MiB`, `GiB`, `TiB`, durations in `ms`, `s`, `min`, `h`, `d`");
    return std::nullopt;
  }
  if (const auto share = share_of_cpu(token, parts, reporter); !share.empty()) {
    diagnostic.with_hint(fmt::format("a share of a cpu is a number: `{}`", share))
        .with_fix(diagnostics::replacement_fix(reporter.span(token), share));
    return std::nullopt;
  }
  std::string choice = fmt::format("write `{}{}`", parts.digits, meant[0]);
  if (meant.size() > 1)
    choice += fmt::format(" for a duration, or `{}{}` for a size", parts.digits, meant[1]);
  diagnostic.with_hint(choice);
  const auto unit = meant.size() > 1 && is_amount(token, reporter) ? meant[1] : meant[0];
  diagnostic.with_fix({fmt::format("write `{}`", unit),
                       is_same_unit(parts.unit, unit),
                       {{diagnostic.span, std::string(unit)}}});
  if (meant.size() > 1) return std::nullopt;
  return ast::Number{std::string(parts.digits), std::string(meant[0])};
}

bool has_leading_zero(std::string_view digits) {
  return digits.size() > 1 && digits[0] == '0' && digits[1] != '.';
}

void report_leading_zero(const Token& token, const Parts& parts, Reporter& reporter) {
  const auto text = reporter.text(token);
  auto trimmed = text.substr(std::min(text.find_first_not_of('0'), parts.digits.size() - 1));
  if (trimmed.starts_with(".")) trimmed = text.substr(text.find('.') - 1);
  reporter.report(catalog::leading_zero, token, text)
      .with_hint(fmt::format("if the zeros mean something, it is text: write `\"{}\"`; otherwise write `{}`",
                             text, trimmed))
      .with_fix(diagnostics::replacement_fix(reporter.span(token), std::string(trimmed)));
}

}  // namespace

std::optional<ast::Number> read_number(const Token& token, Reporter& reporter) {
  const auto parts = split_number(reporter.text(token));
  if (!parts.rest.empty()) return report_no_number(token, parts, reporter), std::nullopt;
  if (has_leading_zero(parts.digits)) return report_leading_zero(token, parts, reporter), std::nullopt;
  if (!parts.unit.empty() && !is_unit(parts.unit)) return replace_unit(token, parts, reporter);
  return ast::Number{std::string(parts.digits), std::string(parts.unit)};
}

}  // namespace herdc::syntax
