#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "compiler/support/base/result.h"

namespace herdc::dockerfile {

/// The patterns of a `.dockerignore` file. A default-constructed object ignores nothing.
///
/// Source: moby/patternmatcher 0.6 (`ignorefile.ReadAll`, `Pattern.compile`, `MatchesUsingParentResults`) and
/// the directory walk of BuildKit (tonistiigi/fsutil, `filter.go`).
class IgnoreFile {
 public:
  /// Parses the contents of an ignore file.
  ///
  /// Fails, naming the line, for a pattern that Docker rejects or that only works because Docker translates
  /// patterns to regular expressions (`\d`, `[[:alpha:]]`).
  static Result<IgnoreFile> parse(std::string_view text);

  struct Match {
    bool ignored = false;
    std::vector<bool> patterns;  ///< Which patterns matched the path or one of its directories.
  };

  /// Matches `path`, which is relative to the context. `parent` is the result for the directory that contains
  /// it, or `{}` at the top of the context.
  Match match(std::string_view path, const Match& parent) const;

  /// Returns whether any pattern matches `path` itself. Unlike `match`, it usually allocates no memory.
  bool has_match(std::string_view path) const;

  /// Returns whether a `!` pattern can restore something below the ignored `directory`, whose result is
  /// `match`. If none can, the directory does not need to be listed.
  bool has_exception_below(std::string_view directory, const Match& match) const;

  /// A pattern as POSIX extended regular expressions, which match whole paths bytewise (in the C locale).
  struct Rule {
    bool exception;
    std::string paths;        ///< Matches the paths that the pattern matches.
    std::string directories;  ///< Matches the directories that can contain such a path; empty if none can.
  };
  /// Translates the patterns, in order, for images/build.sh.
  std::vector<Rule> rules() const;

  /// One element of a pattern.
  struct Token {
    enum class Kind : std::uint8_t {
      one,          ///< One character of the set.
      many,         ///< Any number of characters of the set.
      directories,  ///< Nothing, or any string that ends with `/`.
    } kind;
    bool negated;
    std::vector<std::pair<char32_t, char32_t>> ranges;
  };

 private:
  struct Pattern {
    bool exception;
    std::vector<Token> tokens;
    std::string literal;  ///< occurs in every path that matches, which rules out most paths quickly

    bool matches(std::string_view path) const;
  };
  std::vector<Pattern> patterns_;
};

}  // namespace herdc::dockerfile
