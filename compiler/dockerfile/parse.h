#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

/// A Dockerfile parser that covers the constructs which determine the inputs of an image. Constructs that
/// Docker versions parse differently are reported as an `Ambiguity`, so that one file always means one image.
namespace herdc::dockerfile {

/// A half-open range of byte offsets in the file.
struct Range {
  std::size_t begin = 0;
  std::size_t end = 0;
};

struct Word {
  std::string text;
  Range range;
};

struct Instruction {
  std::string keyword;      ///< In uppercase.
  std::vector<Word> flags;  ///< Leading options, such as "--from=x".
  std::vector<Word> words;  ///< The remaining arguments, split at whitespace.
  Range range;
  Range keyword_range;
  Word arguments;             ///< All of `words`, with the original spacing.
  std::vector<Word> sources;  ///< The values of `COPY --from=` and of `from=` in `RUN --mount`.
};

/// A construct that builders reject or that herdc does not understand.
struct SyntaxError {
  std::string message;
  Range range;
  std::string hint;
};

/// A parser directive at the top of the file: `# syntax=…`, `# escape=…` or `# check=…`.
struct Directive {
  std::string name;
  Range range;
};

/// A construct that different versions of Docker parse differently.
struct Ambiguity {
  enum class Kind {
    double_backslash,  ///< A line that ends in `\\` may or may not continue.
    heredoc,           ///< `<<EOF` may start a here-document or be an ordinary word.
    quoted_flag,       ///< A flag contains quotes or a backslash.
  } kind;
  Range range;
};

struct File {
  std::vector<Directive> directives;
  std::vector<Instruction> instructions;
  std::vector<Ambiguity> ambiguities;
  std::vector<SyntaxError> errors;
};
/// Parses a Dockerfile. Syntax errors are collected in the result, and parsing continues after them.
File parse(std::string_view text);
/// Returns the instructions of the final stage, which follow the last FROM.
std::vector<Instruction> last_stage(std::string_view text);

/// An image or a stage that an instruction takes files from.
struct Reference {
  std::string text;
  Range range;
  bool is_from = false;   ///< False for `COPY --from` and `RUN --mount=…,from=…`.
  bool is_stage = false;  ///< True if it names an earlier stage of the file.
};
/// Returns all references in file order.
std::vector<Reference> references(const File& file);
std::vector<Reference> references(std::string_view text);

/// Returns whether `reference` has the form `name[:tag]@sha256:<64 hex digits>`.
bool is_pinned(std::string_view reference);

}  // namespace herdc::dockerfile
