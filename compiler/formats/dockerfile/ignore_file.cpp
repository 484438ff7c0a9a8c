#include "compiler/formats/dockerfile/ignore_file.h"

#include <fmt/format.h>

#include <algorithm>

#include "compiler/formats/dockerfile/arguments.h"
#include "compiler/support/base/text.h"
#include "compiler/support/base/utf8.h"

namespace herdc::dockerfile {
namespace {

using PatternToken = IgnoreFile::Token;
using PatternTokens = std::vector<PatternToken>;

/// Removes and returns the first character. An invalid byte is U+FFFD, as in Go.
char32_t take_character(std::string_view& text) {
  const auto decoded = utf8::decode(text, 0);
  text.remove_prefix(std::max<std::size_t>(decoded.size, 1));
  return decoded.size == 0 ? U'\uFFFD' : decoded.code_point;
}

bool take_prefix(std::string_view& text, std::string_view prefix) {
  if (!text.starts_with(prefix)) return false;
  text.remove_prefix(prefix.size());
  return true;
}

std::string_view trim_spaces(std::string_view text) {
  while (const auto size = space_size(text, 0)) text.remove_prefix(size);
  std::size_t end = 0;
  for (std::size_t at = 0; at < text.size();) {
    const auto size = space_size(text, at);
    at += std::max<std::size_t>(size, 1);
    if (size == 0) end = at;
  }
  return text.substr(0, end);
}

/// Normalizes a pattern like Go's `filepath.Clean` and removes a leading slash.
std::string clean_pattern(std::string_view pattern) {
  std::vector<std::string> parts;
  for (auto& part : split(pattern, "/")) {
    if (part.empty() || part == ".") continue;
    if (part == ".." && !parts.empty() && parts.back() != "..") {
      parts.pop_back();
    } else if (part != ".." || !pattern.starts_with('/')) {
      parts.push_back(std::move(part));
    }
  }
  return parts.empty() ? "." : join(parts, "/");
}

/// Removes and returns one character, which may be escaped with a backslash.
Result<char32_t> take_literal(std::string_view& text) {
  if (take_prefix(text, "\\") && (text.empty() || is_letter(text[0]) || is_digit(text[0]) ||
                                  static_cast<unsigned char>(text[0]) >= 0x80)) {
    return Failure{"a backslash can only escape punctuation; separate directories with `/`"};
  }
  return take_character(text);
}

Result<char32_t> take_class_member(std::string_view& text) {
  if (text.empty()) return Failure{"`[` is not closed"};
  if (std::string_view("]-*?").find(text[0]) != std::string_view::npos || text.starts_with("[:")) {
    return Failure{fmt::format("`{}` must be escaped at this position in a character class", text[0])};
  }
  if (static_cast<unsigned char>(text[0]) >= 0x7F) return Failure{"a character class can contain only ASCII"};
  return take_literal(text);
}

/// Parses the rest of a character class after its `[`.
Result<PatternToken> take_class(std::string_view& text) {
  PatternToken token{PatternToken::Kind::one, take_prefix(text, "^"), {}};
  do {
    const auto low = take_class_member(text);
    if (!low) return low.failure();
    const auto high = take_prefix(text, "-") ? take_class_member(text) : low;
    if (!high) return high.failure();
    if (*high < *low) return Failure{"a character range is reversed"};
    token.ranges.emplace_back(*low, *high);
  } while (!take_prefix(text, "]"));
  return token;
}

Result<PatternTokens> compile_pattern(std::string_view text) {
  using Kind = PatternToken::Kind;
  const auto is_plain = [](std::string_view part) { return part.find_first_of("*?[]\\") == part.npos; };
  const bool plain = is_plain(text.substr(text.starts_with("**") ? 2 : 0));
  PatternTokens tokens;
  while (!text.empty()) {
    if (take_prefix(text, "**")) {
      // Docker compares `**name` as a suffix, but reads `a**name` and `**name*` as if a slash followed `**`.
      const bool slash = take_prefix(text, "/");
      tokens.push_back({text.empty() || (plain && !slash) ? Kind::many : Kind::directories, true, {}});
    } else if (text[0] == '*' || text[0] == '?') {
      tokens.push_back({take_character(text) == '*' ? Kind::many : Kind::one, true, {{U'/', U'/'}}});
    } else if (take_prefix(text, "[")) {
      auto token = take_class(text);
      if (!token) return token.failure();
      tokens.push_back(std::move(*token));
    } else if (text[0] == '^' && !plain) {
      return Failure{"`^` must be escaped in a pattern with wildcards"};
    } else {
      const auto c = take_literal(text);
      if (!c) return c.failure();
      tokens.push_back({Kind::one, false, {{*c, *c}}});
    }
  }
  return tokens;
}

/// Returns the longest sequence of plain ASCII characters in a pattern.
std::string longest_literal(const PatternTokens& tokens) {
  std::string longest, current;
  for (const auto& token : tokens) {
    const bool is_one_range =
        token.kind == PatternToken::Kind::one && !token.negated && token.ranges.size() == 1;
    if (is_one_range && token.ranges[0].first == token.ranges[0].second && token.ranges[0].first < 0x80) {
      current += static_cast<char>(token.ranges[0].first);
    } else {
      current.clear();
    }
    if (current.size() > longest.size()) longest = current;
  }
  return longest;
}

bool accepts_character(const PatternToken& token, char32_t c) {
  return token.negated != std::any_of(token.ranges.begin(), token.ranges.end(), [&](const auto& range) {
           return range.first <= c && c <= range.second;
         });
}

/// Runs the pattern over `path` without backtracking. Element i of the result is nonzero if token i can come
/// next; the last element is nonzero if the whole pattern matches.
std::vector<char> run_pattern(const PatternTokens& tokens, std::string_view path) {
  using Kind = PatternToken::Kind;
  constexpr char before = 1;  // The token may also be skipped, if it repeats.
  constexpr char inside = 2;  // `directories` still needs its final slash.
  std::vector<char> states(tokens.size() + 1), next(states.size());
  states[0] = before;
  while (true) {
    for (std::size_t i = 0; i < tokens.size(); ++i) {
      if ((states[i] & before) != 0 && tokens[i].kind != Kind::one) states[i + 1] |= before;
    }
    if (path.empty() || std::all_of(states.begin(), states.end(), [](char s) { return s == 0; })) {
      return states;
    }
    const auto c = take_character(path);
    std::fill(next.begin(), next.end(), 0);
    for (std::size_t i = 0; i < tokens.size(); ++i) {
      if (states[i] == 0 || !accepts_character(tokens[i], c)) continue;
      if (tokens[i].kind == Kind::one) {
        next[i + 1] |= before;
      } else {
        next[i] |= tokens[i].kind == Kind::many || c == '/' ? before : inside;
      }
    }
    states.swap(next);
  }
}

std::string literal_regex(char32_t c) {
  std::string text;
  utf8::append(text, c);
  return std::string_view(R"(.[\()*+?{|^$)").find(text) == std::string_view::npos ? text : "\\" + text;
}

/// Translates a character class. A bracket expression has no escapes, so `]` must come first and `-` last,
/// and
/// `^` must not come first. In the C locale, a UTF-8 character is several bytes.
std::string class_regex(const PatternToken& token) {
  const auto member = [&](char c) {
    return accepts_character(token, static_cast<char32_t>(c)) != token.negated ? std::string(1, c) : "";
  };
  auto members = member(']');
  for (char c = 1; c < 0x7F; ++c) {
    if (c != ']' && c != '^' && c != '-') members += member(c);
  }
  if (token.negated) {
    return "([^" + members + member('^') + "\x80-\xff" + member('-') + "]|[\xc0-\xff][\x80-\xbf]*)";
  }
  return "[" + (members.empty() ? member('-') + member('^') : members + member('^') + member('-')) + "]";
}

std::string token_regex(const PatternToken& token) {
  if (token.kind == PatternToken::Kind::directories) return "(.*/)?";
  if (token.kind == PatternToken::Kind::many) return token.ranges.empty() ? ".*" : "[^/]*";
  const auto low = token.ranges.front().first;
  const bool is_literal =
      !token.negated && token.ranges == decltype(token.ranges)(token.ranges.size(), {low, low});
  return is_literal ? literal_regex(low) : class_regex(token);
}

}  // namespace

Result<IgnoreFile> IgnoreFile::parse(std::string_view text) {
  take_prefix(text, "\xef\xbb\xbf");
  IgnoreFile file;
  std::size_t number = 0;
  for (const auto& line : split(text, "\n")) {
    ++number;
    auto pattern = trim_spaces(line);
    if (line.starts_with('#') || pattern.empty()) continue;
    const auto invalid = [&](std::string_view reason) {
      return Failure{fmt::format("invalid pattern on line {}: {}", number, reason)};
    };
    if (utf8::first_invalid(pattern) || pattern.find('\0') != pattern.npos) return invalid("it is not UTF-8");
    const bool exception = take_prefix(pattern, "!");
    if (pattern.empty()) return invalid("`!` must be followed by a pattern");
    const auto cleaned = clean_pattern(trim_spaces(pattern));
    if (!exception && cleaned.starts_with('!')) return invalid("`!` must come first or be escaped");
    auto tokens = compile_pattern(cleaned);
    if (!tokens) return invalid(tokens.failure().message);
    file.patterns_.push_back({exception, *tokens, longest_literal(*tokens)});
  }
  return file;
}

bool IgnoreFile::Pattern::matches(std::string_view path) const {
  return path.find(literal) != path.npos && run_pattern(tokens, path).back() != 0;
}

bool IgnoreFile::has_match(std::string_view path) const {
  return std::ranges::any_of(
      patterns_, [&](const Pattern& pattern) { return !pattern.exception && pattern.matches(path); });
}

IgnoreFile::Match IgnoreFile::match(std::string_view path, const Match& parent) const {
  Match result{false, parent.patterns};
  result.patterns.resize(patterns_.size());
  for (std::size_t i = 0; i < patterns_.size(); ++i) {
    const auto& pattern = patterns_[i];
    // Like Docker, skip a pattern that cannot change the result. Its match is then not inherited either.
    if (!result.patterns[i] && pattern.exception == result.ignored) {
      result.patterns[i] = pattern.matches(path);
    }
    if (result.patterns[i]) result.ignored = !pattern.exception;
  }
  return result;
}

bool IgnoreFile::has_exception_below(std::string_view directory, const Match& match) const {
  const auto prefix = std::string(directory) + "/";
  // A pattern that matched the directory overrides all earlier ones for everything below it.
  for (auto i = patterns_.size(); i > 0 && !match.patterns[i - 1]; --i) {
    if (!patterns_[i - 1].exception) continue;
    const auto states = run_pattern(patterns_[i - 1].tokens, prefix);
    if (std::any_of(states.begin(), states.end(), [](char state) { return state != 0; })) return true;
  }
  return false;
}

std::vector<IgnoreFile::Rule> IgnoreFile::rules() const {
  std::vector<Rule> rules;
  for (const auto& [exception, tokens, literal] : patterns_) {
    std::string paths;
    std::vector<std::string> directories;
    for (const auto& token : tokens) {
      if (accepts_character(token, '/')) {
        directories.push_back(token.kind == Token::Kind::one ? paths : paths + ".*");
      }
      paths += token_regex(token);
    }
    std::erase(directories, "");
    rules.push_back({exception, paths, join(directories, "|")});
  }
  return rules;
}

}  // namespace herdc::dockerfile
