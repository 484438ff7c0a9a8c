#include "compiler/images/layout.h"

#include <algorithm>
#include <vector>

#include "compiler/formats/dockerfile/arguments.h"
#include "compiler/support/base/regex.h"
#include "compiler/support/base/text.h"
#include "compiler/support/base/utf8.h"

// Builders join lines by deleting only the backslash and the newline. A line can therefore end even inside a
// string, but the next one can be indented only where additional spaces have no meaning.
// Source: `processLine` in BuildKit's `parser.go`.
namespace herdc::image {
namespace {

constexpr std::size_t max_columns = 120;
constexpr std::size_t clause_indent = 4;
constexpr std::size_t argument_indent = 8;

/// A part of an instruction that stays on one line, including the spaces after it.
struct Fragment {
  std::string_view text;
  std::size_t indent = 0;  ///< Applies if the fragment starts a line.
  bool starts_line = false;
};

/// Returns whether a shell certainly ends `word` where `split_quoted` does. It may not if quotes are nested,
/// as in `"$(a "b c")"`, or if unquoted spaces are data, as in `${a#b c}`.
bool is_simple_shell_word(std::string_view word) {
  static const std::string escape_or_expansion = R"(\\.|\$\w|\$\{\w+\}|\$\([\w ./-]*\))";
  static const Regex pattern(R"(\[|\(?([^'"\\$`(\[]|'[^']*'|"([^"\\$`]|)" + escape_or_expansion +
                             R"()*"|\$\(|)" + escape_or_expansion + ")*");
  return pattern.matches(word) && word.find("case ") == std::string_view::npos;
}

/// Returns whether a continuation line can start with `rest`. Builders drop comment lines, and disagree about
/// non-ASCII indentation.
bool can_start_line(std::string_view rest) {
  rest = trim(rest);
  return !rest.empty() && !rest.starts_with('#') && dockerfile::space_size(rest, 0) == 0;
}

/// Returns the words of `line` before which spaces can be inserted, as views into `line`.
std::vector<std::string_view> indentable_words(std::string_view line, bool is_shell) {
  auto words = dockerfile::split_quoted(line, '\\').words;
  if (is_shell) {
    const auto last = std::ranges::find_if_not(words, is_simple_shell_word);
    if (last != words.end()) words.erase(last + 1, words.end());
  }
  return words;
}

/// Splits `line` before each word that can be indented. Each command of a list starts a line, and so does the
/// command of a health check.
std::vector<Fragment> split_into_words(std::string_view line, bool is_shell) {
  std::vector<Fragment> fragments = {{line}};
  const auto words = indentable_words(line, is_shell);
  for (std::size_t i = 1; i < words.size(); ++i) {
    if (!can_start_line(words[i])) continue;
    const auto rest = line.substr(static_cast<std::size_t>(words[i].data() - line.data()));
    const bool is_clause = is_shell ? words[i] == "&&" || words[i - 1].ends_with(';') : words[i] == "CMD";
    fragments.back().text.remove_suffix(rest.size());
    fragments.push_back({rest, is_shell && !is_clause ? argument_indent : clause_indent, is_clause});
  }
  return fragments;
}

/// Splits a long string after its spaces and after each `\n`, so that a script keeps its lines.
std::vector<Fragment> split_string(const Fragment& whole) {
  std::vector<Fragment> fragments = {whole};
  for (std::size_t at = 1; at < whole.text.size(); ++at) {
    const auto before = whole.text.substr(0, at), rest = whole.text.substr(at);
    const bool ends_line = before.ends_with("\\n") && !rest.starts_with('"');
    const bool ends_word = before.ends_with(' ') && !rest.starts_with(' ');
    if (!(ends_line || ends_word) || !can_start_line(rest)) continue;
    auto& previous = fragments.back().text;
    if (trim(previous.substr(0, previous.size() - rest.size())).empty()) continue;
    previous.remove_suffix(rest.size());
    fragments.push_back({rest, 0, ends_line});
  }
  return fragments;
}

/// Fills lines with the fragments of `line`. `is_continued` reserves a column for a final backslash.
std::string wrap_line(std::string_view line, bool is_shell, bool is_continued) {
  const auto columns_of = [&](std::string_view part) {
    return utf8::width(part) + (is_continued || part.end() != line.end() ? 1 : 0);
  };
  if (columns_of(line) <= max_columns) return std::string(line);

  std::string result;
  std::size_t column = 0;
  for (const auto& word : split_into_words(line, is_shell)) {
    const bool is_short = word.indent + columns_of(word.text) <= max_columns;
    for (const auto& fragment : is_short ? std::vector{word} : split_string(word)) {
      const auto columns = columns_of(fragment.text);
      const bool is_oversized = columns > max_columns;
      // A keyword gets a line of its own only if that keeps the next one within the limit.
      const bool stays = result.empty() || (is_oversized && result.find(' ') == result.size() - 1);
      if (!stays && (fragment.starts_line || column + columns > max_columns)) {
        column = is_oversized ? fragment.indent : std::min(fragment.indent, max_columns - columns);
        result += "\\\n" + std::string(column, ' ');
      }
      result += fragment.text;
      column += utf8::width(fragment.text);
    }
  }
  return result;
}

}  // namespace

std::string wrap_instruction(std::string_view keyword, std::string_view arguments) {
  const bool is_shell = keyword == "RUN" && !arguments.starts_with('[');
  auto lines = split(std::string(keyword) + " " + replace_all(arguments, "\n", " \n"), "\n");
  for (auto& line : lines) line = wrap_line(line, is_shell, &line != &lines.back());
  return join(lines, "\\\n");
}

std::string dockerfile_reference(dockerfile::ImageName name) {
  const auto parts = split(name.repository, "/");
  if (parts.size() == 3 && name.repository.starts_with("docker.io/library/")) {
    name.repository = "docker.io/" + parts.back();
  }
  return name.text();
}

}  // namespace herdc::image
