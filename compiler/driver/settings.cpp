#include "compiler/driver/settings.h"

#include <fmt/format.h>

#include <array>

#include "compiler/base/spelling.h"
#include "compiler/base/text.h"

namespace herdc::driver {
namespace {

constexpr std::uint64_t max_bytes = 1u << 20;

struct Key {
  std::string_view name;
  std::optional<std::vector<std::string>> Selection::*member;
  std::string (*problem)(const std::string& word);
};
constexpr std::array keys = {Key{"select", &Selection::select, code_problem},
                             Key{"ignore", &Selection::ignore, code_problem},
                             Key{"error-on", &Selection::error_on, error_on_problem}};

/// The part of TOML that three lists of words take: comments, `[check]`, `key = ["a", "b"]` over any lines.
/// See docs/decisions/0171-herd-toml.md.
class Parser {
 public:
  explicit Parser(std::string_view text) : text_(text) {}

  Result<Selection> run() {
    for (next(); !problem_.empty() || at_ < text_.size(); next()) {
      if (!problem_.empty()) return Failure{fmt::format("{}:{}: {}", settings_file, line_, problem_)};
      text_[at_] == '[' ? table() : setting();
    }
    return std::move(found_);
  }

 private:
  void fail(std::string problem) {
    if (problem_.empty()) problem_ = std::move(problem);
  }

  /// To the next character that means something.
  void next() {
    for (bool comment = false; at_ < text_.size() && problem_.empty(); ++at_) {
      const char c = text_[at_];
      comment = c != '\n' && (comment || c == '#');
      if (!comment && c != ' ' && c != '\t' && c != '\r' && c != '\n') return;
      line_ += c == '\n' ? 1 : 0;
    }
  }

  bool take(char c) {
    next();
    if (at_ >= text_.size() || text_[at_] != c) return false;
    return ++at_, true;
  }
  void expect(char c) {
    if (!take(c)) fail(fmt::format("`{}` is expected here", c));
  }

  std::string word() {
    next();
    const auto begin = at_;
    while (at_ < text_.size() &&
           (is_letter(text_[at_]) || is_digit(text_[at_]) || text_[at_] == '-' || text_[at_] == '_'))
      ++at_;
    return std::string(text_.substr(begin, at_ - begin));
  }

  void table() {
    expect('[');
    const auto name = word();
    expect(']');
    if (name != "check") fail(fmt::format("there is one table, `[check]`, and this is `[{}]`", name));
    in_table_ = true;
  }

  void setting() {
    const auto name = word();
    if (name.empty()) return fail("the name of a setting is expected here");
    if (!in_table_) return fail("`[check]` stands before the first setting");
    for (const auto& key : keys)
      if (key.name == name) return values(key);
    std::vector<std::string> names;
    for (const auto& key : keys) names.emplace_back(key.name);
    fail(fmt::format("there is no setting `{}`; {}", name, suggest(name, names, "there are").text));
  }

  void values(const Key& key) {
    auto& words = found_.*key.member;
    if (words) return fail(fmt::format("`{}` is set twice", key.name));
    words.emplace();
    expect('=');
    expect('[');
    while (problem_.empty() && !take(']')) {
      words->push_back(quoted());
      if (auto problem = problem_.empty() ? key.problem(words->back()) : ""; !problem.empty()) fail(problem);
      if (!take(',')) return expect(']');
    }
  }

  std::string quoted() {
    next();
    const char quote = at_ < text_.size() ? text_[at_] : ' ';
    if (quote != '"' && quote != '\'') return fail("a text in quotes is expected here"), "";
    const auto end = text_.find(quote, at_ + 1);
    const auto inside = text_.substr(at_ + 1, end == std::string_view::npos ? end : end - at_ - 1);
    if (end == std::string_view::npos || inside.find_first_of("\\\n") != std::string_view::npos)
      return fail("the text has no end on its line, or an escape, which no setting needs"), "";
    at_ = end + 1;
    return std::string(inside);
  }

  std::string_view text_;
  std::size_t at_ = 0;
  int line_ = 1;
  bool in_table_ = false;
  std::string problem_;
  Selection found_;
};

}  // namespace

Result<Selection> parse_settings(std::string_view text) {
  return Parser(text).run();
}

Result<Selection> read_settings(const FileSystem& project) {
  const std::string path(settings_file);
  if (project.status(path).kind == FileKind::missing) return Selection{};
  const auto text = project.read(path, max_bytes);
  if (!text) return text.failure();
  return parse_settings(*text);
}

}  // namespace herdc::driver
