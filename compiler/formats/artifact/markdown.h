#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace herdc::artifact {

/// A part of a Markdown document, for GitHub, GitLab and editors. All data enters Markdown through this
/// class, so that it cannot become markup, a link, a mention or a quick action.
class Markdown {
 public:
  Markdown() = default;
  /// Takes a string literal as markup.
  template <std::size_t size>
  Markdown(const char (&markup)[size]) : source_(markup) {}
  /// Takes documentation that is compiled into herdc as markup. Never pass a string of a project or a host.
  static Markdown built_in(std::string_view markup);

  /// Formats prose as one line. Keeps its `code spans`, and makes one of each word that a renderer could
  /// interpret, because a backslash prevents neither a link nor a mention.
  static Markdown text(std::string_view prose);
  /// Formats a code span. Line breaks and control characters are escaped.
  static Markdown code(std::string_view text);
  /// Formats a fenced block, which must start a line. Control characters are escaped.
  static Markdown code_block(const Markdown& language, std::string_view lines);

  /// Each returns whole lines. Their arguments must not have line breaks.
  static Markdown list_item(const Markdown& content);
  static Markdown table_head(const std::vector<Markdown>& titles);
  static Markdown table_row(const std::vector<Markdown>& cells);

  static Markdown join(const std::vector<Markdown>& parts, const Markdown& separator);
  Markdown& operator+=(const Markdown& other);
  friend Markdown operator+(Markdown left, const Markdown& right) { return left += right; }

  bool empty() const { return source_.empty(); }
  const std::string& source() const { return source_; }

 private:
  std::string source_;
};

}  // namespace herdc::artifact
