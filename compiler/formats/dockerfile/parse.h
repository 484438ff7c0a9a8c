#pragma once

#include <cstddef>
#include <map>
#include <string>
#include <string_view>
#include <vector>

/// A Dockerfile parser that covers the constructs which determine the inputs of an image. Constructs that
/// builders parse differently are reported as an `Ambiguity`, so that one file always means one image.
/// Source: BuildKit 0.32, `frontend/dockerfile`.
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

/// A here-document of RUN, COPY or ADD.
struct Heredoc {
  std::string name;  ///< The terminator, without quotes.
  Range marker;      ///< `<<EOF` in the instruction.
  Range gap;         ///< The spaces in `<< EOF`, which only recent builders accept; usually empty.
  Word body;         ///< The lines before the terminator, as they are written.
};

struct Instruction {
  std::string keyword;      ///< In uppercase.
  std::vector<Word> flags;  ///< Leading options, such as "--from=x", without quotes.
  std::vector<Word> words;  ///< The remaining arguments, split at whitespace.
  Range range;              ///< Excludes the bodies of here-documents.
  Range keyword_range;
  Word arguments;             ///< All of `words`, with the original spacing.
  std::vector<Word> sources;  ///< The values of `COPY --from=` and of `from=` in `RUN --mount`.
  std::vector<Heredoc> heredocs;
  std::vector<Instruction> trigger;  ///< For ONBUILD, the one instruction that it defers.
  char escape = '\\';                ///< The escape character of the file.
};

/// A construct that builders reject or that herdc does not understand.
struct SyntaxError {
  std::string message;
  Range range;
  std::string hint;
};

/// A parser directive at the top of the file: `# syntax=…`, `# escape=…` or `# check=…`.
struct Directive {
  std::string name;  ///< In lowercase.
  Word value;
  Range range;
};

/// A construct that builders parse differently.
struct Ambiguity {
  std::string construct;  ///< A noun phrase: "a line that ends in two escape characters".
  Range range;
  std::string hint;
};

struct File {
  std::vector<Directive> directives;
  std::vector<Instruction> instructions;
  std::vector<Ambiguity> ambiguities;
  std::vector<SyntaxError> errors;
};
/// Parses a Dockerfile. Syntax errors are collected in the result, and parsing continues after them.
File parse(std::string_view text);

/// The options of `docker build` that change the meaning of a Dockerfile.
struct BuildOptions {
  std::map<std::string, std::string> build_args;
  std::string target;               ///< The name of a stage, or empty for the last stage.
  std::string platform;             ///< "linux/arm64", or empty for `default_platform`.
  std::string build_platform = {};  ///< That of the builder, or empty for `default_platform`.
};

/// The platform that is assumed for the builder, and for an image that does not specify one.
inline constexpr std::string_view default_platform = "linux/amd64";

/// An image or a stage that a Dockerfile needs.
struct Reference {
  enum class Kind { from, copy, mount, syntax };
  std::string text;  ///< With variables expanded. Empty if the reference is invalid.
  Range range;       ///< The reference as it is written.
  Kind kind = Kind::from;
  std::string platform;   ///< The platform for which it is pulled, such as "linux/amd64".
  bool is_stage = false;  ///< True if it names an earlier stage of the file.
  bool is_used = true;    ///< False if the target does not depend on the stage that contains it.
};
/// Returns all references in file order, including those of unused stages and of ONBUILD triggers.
std::vector<Reference> references(const File& file, const BuildOptions& options);

/// Returns whether `reference` names an image, and is not a stage, `scratch` or invalid.
inline bool is_image(const Reference& reference) {
  return !reference.is_stage && !reference.text.empty() && reference.text != "scratch";
}

/// Returns the instructions that form the target stage, after those of the stages that it is built on.
///
/// Each stage starts with its FROM. The result is empty if the target does not exist.
std::vector<Instruction> stage_chain(const File& file, const BuildOptions& options);

/// Returns the image that the first instruction of `stage_chain` names. All members are empty if there is
/// none.
Reference first_from(const File& file, const BuildOptions& options);

/// A construct that old builders do not support, with the first versions that do, such as "23.0".
struct Feature {
  std::string name;          ///< "COPY --link"
  Range range;               ///< Its first use.
  std::string_view docker;   ///< Empty if a `# syntax=` line selects the frontend.
  std::string_view buildah;  ///< Empty if no version supports it.
};
/// Returns each feature that the file uses once, in file order. Docker needs BuildKit for all of them.
std::vector<Feature> required_features(const File& file);

}  // namespace herdc::dockerfile
