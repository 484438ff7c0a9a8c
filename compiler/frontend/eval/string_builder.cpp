#include "compiler/frontend/eval/string_builder.h"

#include <algorithm>

namespace herdc::sema {
namespace {

/// Removes the first line from `text` and returns it with its newline.
std::string_view take_line(std::string_view& text) {
  const auto line = text.substr(0, std::min(text.find('\n'), text.size() - 1) + 1);
  text.remove_prefix(line.size());
  return line;
}

}  // namespace

void StringBuilder::add(std::string_view text, Span origin) {
  text_ += text;
  if (!ev_.provenance().enabled()) return;
  do {  // An empty string is an origin too: with another value, the line would differ.
    if (at_line_start_) lines_.emplace_back();
    lines_.back().push_back(origin);
    at_line_start_ = take_line(text).ends_with('\n');
  } while (!text.empty());
}

void StringBuilder::add(std::string_view text, const Value& value) {
  const bool ends_line = text.ends_with('\n') && ev_.provenance().enabled();
  if (value.lines == nullptr)
    add(text, value.span);
  else
    for (const auto origin : *value.lines)
      add(take_line(text), ev_.provenance().derive(origin, {value.span.without_provenance()}));
  ended_line_ = ends_line ? lines_.back().front() : Span{};
}

void StringBuilder::add(const ast::StringPart& literal) {
  std::string_view text = literal.literal;
  if (!ev_.provenance().enabled()) return add(text, literal.span);
  const std::string_view file = ev_.sources()[literal.span.file].text;
  auto source = ev_.sources().text(literal.span);
  auto at = literal.span.begin;
  const auto take_source_line = [&] {
    const auto line = take_line(source);
    const Span span{literal.span.file, at,
                    at + static_cast<std::uint32_t>(line.size()) - line.ends_with('\n')};
    at += static_cast<std::uint32_t>(line.size());
    return span;
  };
  // The newline after the opening quotes is not part of the string.
  if (file.substr(0, at).ends_with("\"\"\"") && (source.starts_with('\n') || source.starts_with("\r\n")))
    take_source_line();
  if (std::ranges::count(source, '\n') != std::ranges::count(text, '\n'))  // it has `\n` escapes
    return add(text, literal.span);
  // After a value that ends with a newline, the rest of the source line is a line of its own.
  while (!text.empty())
    add(take_line(text), ev_.provenance().derive(take_source_line(), {std::exchange(ended_line_, {})}));
}

EvalResult StringBuilder::finish(Span span) && {
  if (!ev_.budget().spend_bytes(text_.size(), span)) return std::nullopt;
  Value value{std::move(text_), span};
  if (lines_.size() < 2) return value;
  std::vector<Span> lines;
  for (const auto& origins : lines_) lines.push_back(ev_.provenance().derive(origins.front(), origins));
  value.lines = std::make_shared<const std::vector<Span>>(std::move(lines));
  return value;
}

}  // namespace herdc::sema
