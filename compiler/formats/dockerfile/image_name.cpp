#include "compiler/formats/dockerfile/image_name.h"

#include <utility>

#include "compiler/support/base/regex.h"
#include "compiler/support/base/text.h"

namespace herdc::dockerfile {
namespace {

constexpr std::string_view docker_hub = "docker.io";
constexpr std::size_t max_repository_bytes = 255;
constexpr std::size_t max_tag_bytes = 128;

/// Splits a repository into its registry and its path, and fills in Docker's defaults for both.
std::pair<std::string, std::string> split_registry(std::string_view repository) {
  const auto slash = repository.find('/');
  const auto first = repository.substr(0, slash);
  const bool has_registry = slash != std::string_view::npos &&
                            (first == "localhost" || first.find_first_of(".:") != std::string_view::npos ||
                             to_lower(first) != first);
  std::string registry(has_registry && first != "index.docker.io" ? first : docker_hub);
  std::string path(has_registry ? repository.substr(slash + 1) : repository);
  if (registry == docker_hub && path.find('/') == std::string::npos) path.insert(0, "library/");
  return {std::move(registry), std::move(path)};
}

Result<std::string> normalize_repository(std::string_view repository) {
  static const std::string label = "[a-zA-Z0-9]([a-zA-Z0-9-]*[a-zA-Z0-9])?";
  static const std::string component = "[a-z0-9]+(([._]|__|-+)[a-z0-9]+)*";
  static const Regex registry_grammar("(" + label + "(\\." + label + ")*|\\[[a-fA-F0-9:]+\\])(:[0-9]+)?");
  static const Regex path_grammar(component + "(/" + component + ")*");
  const auto [registry, path] = split_registry(repository);
  if (!registry_grammar.matches(registry)) return Failure{"the registry must have the form host[:port]"};
  if (path.size() > max_repository_bytes || !path_grammar.matches(path)) {
    return Failure{
        "the repository must consist of lowercase letters and digits, separated by `/`, `.`, `_` or `-`"};
  }
  return registry + "/" + path;
}

bool is_sha256_digits(std::string_view text) {
  return text.size() == 64 && text.find_first_not_of("0123456789abcdef") == std::string_view::npos;
}

bool is_sha256_digest(std::string_view text) {
  constexpr std::string_view prefix = "sha256:";
  return text.starts_with(prefix) && is_sha256_digits(text.substr(prefix.size()));
}

}  // namespace

std::string ImageName::text() const {
  return repository + (tag.empty() ? "" : ":" + tag) + (digest.empty() ? "" : "@" + digest);
}

Result<ImageName> parse_image_name(std::string_view text) {
  // A counted repetition makes a pattern slow to compile, so the length is checked separately.
  static const Regex tag_grammar("\\w[\\w.-]*");
  if (text.empty()) return Failure{"it is empty"};
  if (is_sha256_digits(text) || is_sha256_digest(text)) {
    return Failure{"an image ID does not name a repository"};
  }
  ImageName name;
  if (const auto at = text.find('@'); at != std::string_view::npos) {
    name.digest = text.substr(at + 1);
    if (!is_sha256_digest(name.digest)) {
      return Failure{"the digest must be \"sha256:\" and 64 hexadecimal digits"};
    }
    text = text.substr(0, at);
  }
  if (const auto colon = text.find_last_of(":/"); colon != std::string_view::npos && text[colon] == ':') {
    name.tag = text.substr(colon + 1);
    if (name.tag.size() > max_tag_bytes || !tag_grammar.matches(name.tag)) {
      return Failure{"a tag consists of up to 128 letters, digits, `_`, `.` and `-`"};
    }
    text = text.substr(0, colon);
  }
  auto repository = normalize_repository(text);
  if (!repository) return repository.failure();
  name.repository = std::move(*repository);
  if (name.tag.empty() && name.digest.empty()) name.tag = "latest";
  return name;
}

}  // namespace herdc::dockerfile
