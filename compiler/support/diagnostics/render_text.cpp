#include "compiler/support/diagnostics/render_text.h"

#include <fmt/format.h>

#include <algorithm>

#include "compiler/support/base/text.h"
#include "compiler/support/base/utf8.h"
#include "compiler/support/base/wrap.h"

namespace herdc::diagnostics {
namespace {

constexpr std::size_t widest_excerpt = 96;  // columns of a source line if no width is set

struct Paint {
  bool on;
  std::string operator()(std::string_view escape, std::string_view text) const {
    return on ? fmt::format("\x1b[{}m{}\x1b[0m", escape, text) : std::string(text);
  }
};

std::string_view severity_word(Severity severity) {
  switch (severity) {
    case Severity::error:
    case Severity::deny:
      return "error";
    case Severity::warning:
      return "warning";
    case Severity::note:
      return "note";
  }
  return "";
}

std::string_view severity_color(Severity severity) {
  return is_error(severity) ? "1;31" : "1;33";
}

/// An escaped section of a source line, and the position of the carets under it.
struct Excerpt {
  std::string text;
  std::size_t caret_column = 0;
  std::size_t caret_width = 1;
};

std::string shown(std::string_view bytes) {
  return printable(replace_all(bytes, "\t", "  "));
}

bool is_inside_character(std::string_view line, std::size_t at) {
  return at < line.size() && (static_cast<unsigned char>(line[at]) & 0xC0) == 0x80;
}

/// Returns the last `most` columns before `end`.
std::string tail(std::string_view line, std::size_t end, std::size_t most) {
  std::size_t from = end > most * 4 ? end - most * 4 : 0;
  while (from > 0 && is_inside_character(line, from)) ++from;
  auto text = shown(line.substr(from, end - from));
  const auto length = utf8::width(text);
  if (from == 0 && length <= most) return text;
  std::size_t at = 0;
  for (auto left = length; left + 1 > most && at < text.size();) {
    const auto glyph = utf8::glyph_at(text, at);
    at += glyph.size;
    left -= glyph.width;
  }
  return "…" + text.substr(at);
}

/// Returns the first `most` columns from `begin`. Scans no further, because a line can be megabytes long.
std::string head(std::string_view line, std::size_t begin, std::size_t end, std::size_t most) {
  std::size_t to = std::min(end, begin + (most + 1) * 4);
  while (to < end && is_inside_character(line, to)) ++to;
  if (most == 0) return "";
  const auto text = shown(line.substr(begin, to - begin));
  return utf8::width(text) <= most ? text : std::string(utf8::fit(text, most - 1)).append("…");
}

/// Shortens a line to `width` columns, keeping [begin, end) and as much context as fits.
Excerpt cut(std::string_view line, std::size_t begin, std::size_t end, std::size_t width) {
  const auto at = head(line, begin, end, width - 2);
  const auto room = width - utf8::width(at);
  const auto after_length = utf8::width(head(line, end, line.size(), room));
  const auto before = tail(line, begin, std::max(room / 2, room - std::min(room, after_length)));
  const auto left = room - std::min(room, utf8::width(before));
  Excerpt excerpt;
  excerpt.text = before + at + head(line, end, line.size(), left);
  excerpt.caret_column = utf8::width(before);
  excerpt.caret_width = std::max<std::size_t>(1, utf8::width(at));
  return excerpt;
}

/// Adds the space after a colon, unless `prose` was wrapped to the next line.
std::string after_colon(const std::string& prose) {
  return prose.starts_with('\n') ? prose : " " + prose;
}

class Renderer {
 public:
  Renderer(const SourceMap& sources, const TextStyle& style)
      : sources_(sources), style_(style), paint_{style.color} {}

  std::string render(const Diagnostic& d) const {
    const auto color = severity_color(d.code.severity);
    const auto head = fmt::format("{}[{}]", severity_word(d.code.severity), code_text(d.code));
    const auto place = d.span.known() ? place_of(d.span) + ": " : "";
    const bool is_one_line = d.code.severity == Severity::note;
    const auto message = is_one_line ? printable(d.message)
                                     : prose(printable(d.message), 4, utf8::width(place) + head.size() + 2);
    std::string text =
        fmt::format("{}{}:{}\n", place, paint_(color, head), paint_("1", after_colon(message)));
    if (d.span.known() && !is_one_line) text += excerpt(d.span, "^", printable(d.label), color);
    text += parts(d.parts);
    for (const auto& note : d.notes) text += render({note.span, printable(note.text)});
    for (const auto& hint : d.hints) {
      text += fmt::format("  {} {}\n", paint_("1;32", "help:"), prose(printable(hint), 8, 8));
    }
    return text;
  }

 private:
  std::string prose(std::string_view text, std::size_t indent, std::size_t used) const {
    return wrapped(text, {style_.width, indent, used});
  }

  std::string place_of(Span span) const {
    const auto at = sources_.start(span);
    return fmt::format("{}:{}:{}", printable(path_from(style_.root, sources_[span.file].path)), at.line,
                       at.column);
  }

  Excerpt excerpt_of(Span span, std::size_t width) const {
    const auto line_number = sources_.start(span).line;
    const auto line = sources_.line(span.file, line_number);
    const std::size_t begin =
        std::min<std::size_t>(span.begin - sources_[span.file].line_starts[line_number - 1], line.size());
    const std::size_t end = std::clamp<std::size_t>(begin + (span.end - span.begin), begin, line.size());
    return cut(line, begin, end, width);
  }

  std::string excerpt(Span span, std::string_view mark, std::string_view label,
                      std::string_view color) const {
    const auto number = std::to_string(sources_.start(span).line);
    const auto gutter = number.size() + 4;
    const auto shown = excerpt_of(span, style_.width == 0 ? widest_excerpt : style_.width - gutter);
    const auto margin = fmt::format(" {} {} ", std::string(number.size(), ' '), paint_("34", "|"));
    std::string marks;
    for (std::size_t i = 0; i < shown.caret_width; ++i) marks += mark;
    const auto used = gutter + shown.caret_column + shown.caret_width + 1;
    const bool beside = style_.width == 0 || used + utf8::width(label) <= style_.width;
    if (beside && !label.empty()) marks += fmt::format(" {}", label);
    auto text = fmt::format(" {} {}\n{}{}{}\n", paint_("34", number + " |"), shown.text, margin,
                            std::string(shown.caret_column, ' '), paint_(color, marks));
    if (beside) return text;
    const auto below = wrapped(label, {style_.width - gutter, 0, 0});
    for (const auto& line : split(below, "\n")) text += fmt::format("{}{}\n", margin, paint_(color, line));
    return text;
  }

  std::string render(const Note& note) const {
    const auto place = note.span.known() ? " " + place_of(note.span) + ":" : "";
    const auto text = after_colon(prose(note.text, 8, 8 + utf8::width(place)));
    return fmt::format("  {}{}{}\n{}", paint_("1", "note:"), place, text,
                       note.span.known() ? excerpt(note.span, "-", "", "1;34") : "");
  }

  /// Renders the subexpressions of a failed condition with their values aligned.
  std::string parts(const std::vector<Part>& parts) const {
    if (parts.empty()) return "";
    std::size_t width = 0;
    for (const auto& part : parts) width = std::max(width, utf8::width(printable(part.text)));
    auto text = fmt::format("  {}\n", paint_("1", "where:"));
    for (const auto& part : parts) {
      const auto name = printable(part.text);
      const auto row =
          fmt::format("{}{} = {}", name, std::string(width - utf8::width(name), ' '), printable(part.value));
      text += fmt::format("    {}\n", prose(row, 8, 4));
    }
    return text;
  }

  const SourceMap& sources_;
  const TextStyle& style_;
  Paint paint_;
};

std::string numbers(const std::vector<Diagnostic>& list, std::size_t suppressed) {
  const auto errors = static_cast<std::size_t>(
      std::count_if(list.begin(), list.end(), [](const auto& d) { return is_error(d.code.severity); }));
  std::vector<std::string> parts;
  if (errors > 0) parts.push_back(count_noun(errors, "error"));
  const auto notes = static_cast<std::size_t>(std::count_if(
      list.begin(), list.end(), [](const auto& d) { return d.code.severity == Severity::note; }));
  if (errors + notes < list.size()) parts.push_back(count_noun(list.size() - errors - notes, "warning"));
  if (notes > 0) parts.push_back(count_noun(notes, "note"));
  if (suppressed > 0) parts.push_back(fmt::format("{} suppressed", count_noun(suppressed, "warning")));
  return join(parts, ", ");
}

}  // namespace

std::string path_from(std::string_view root, std::string_view path) {
  return path.starts_with("std:") ? std::string(path) : fmt::format("{}{}", root, path);
}

std::string render_text(const Diagnostic& diagnostic, const SourceMap& sources, const TextStyle& style) {
  return Renderer(sources, style).render(diagnostic);
}

std::string render_summary(const std::vector<Diagnostic>& list, std::size_t suppressed) {
  if (list.empty()) return suppressed > 0 ? numbers(list, suppressed) + "\n" : "";
  const auto worst =  // prefer an error to a warning
      std::find_if(list.begin(), list.end(), [](const auto& d) { return is_error(d.code.severity); });
  const auto& explained = worst == list.end() ? list.front() : *worst;
  auto text = fmt::format("{}; run `herdc explain {}` for details\n", numbers(list, suppressed),
                          code_text(explained.code));
  for (const auto& d : list) {
    if (d.code.severity == Severity::warning && d.span.known()) {
      return text + fmt::format("to suppress a warning, add `allow {} because \"…\"` to its block\n",
                                code_text(d.code));
    }
  }
  return text;
}

std::string render_text(const std::vector<Diagnostic>& list, const SourceMap& sources, const TextStyle& style,
                        std::size_t suppressed) {
  std::string text;
  Quota quota(style.per_code);
  for (const auto& diagnostic : list) {
    if (quota.admit(diagnostic)) text += render_text(diagnostic, sources, style) + "\n";
  }
  return text + quota.summary() + render_summary(list, suppressed);
}

std::size_t Quota::omitted() const {
  std::size_t total = 0;
  for (const auto& [code, count] : counts_) total += count - std::min(count, per_code_);
  return total;
}

std::string Quota::summary() const {
  std::string text;
  for (const auto& [code, count] : counts_) {
    if (count > per_code_) {
      text += fmt::format("{} more of {} not shown; use `--max errors=N` to show more\n", count - per_code_,
                          code);
    }
  }
  return text;
}

}  // namespace herdc::diagnostics
