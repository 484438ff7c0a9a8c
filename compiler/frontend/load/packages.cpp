#include "compiler/frontend/load/packages.h"

#include <fmt/format.h>

#include "compiler/formats/dockerfile/git_ignore.h"
#include "compiler/frontend/load/paths.h"
#include "compiler/model/validation/declared_names.h"
#include "compiler/support/base/git_text.h"
#include "compiler/support/base/hash.h"
#include "compiler/support/base/json.h"

namespace herdc::sema {
namespace {

constexpr std::string_view example = R"({"name": "metrics", "version": "1.0"})";

constexpr std::uint64_t max_package_file_bytes = 64u << 10;

/// Returns why `document` is not a valid package manifest, or "" if it is valid.
std::string validate_manifest(const json::Value& document) {
  if (document.object() == nullptr) return "expected an object: {\"name\": \"…\", \"version\": \"…\"}";
  for (const auto& [name, value] : *document.object()) {
    if (name != "name" && name != "version") {
      return fmt::format("unknown key `{}`; expected `name` and `version`", name);
    }
  }
  const auto name = document.text_at("name");
  if (name.empty()) return "missing `name`";
  if (is_root(name)) return fmt::format("the name `{}` is reserved", name);
  if (const auto problem = validate_declared_name(name); !problem.empty()) {
    return fmt::format("invalid name `{}`: {}", name, problem);
  }
  return document.text_at("version").empty() ? "missing `version`" : "";
}

}  // namespace

Result<std::string> package_digest(const std::string& root, const FileSystem& files) {
  std::vector<std::string> found;
  if (const auto problem = collect_files(files, root, found)) return Failure{*problem};
  for (const auto& ignored : dockerfile::git_ignored_files(files, found, root)) std::erase(found, ignored);
  std::string listing;
  for (const auto& path : found) {
    const auto bytes = files.read(path, max_input_bytes);
    if (!bytes) return Failure{fmt::format("`{}`: {}", path, bytes.failure().message)};
    listing += fmt::format("{} {} {}\n", sha256(normalize_line_endings(*bytes)),
                           files.status(path).executable ? "x" : "-", path.substr(root.size() + 1));
  }
  return "sha256:" + sha256(listing);
}

std::optional<Package> open_package(const std::string& root, Span use, const FileSystem& files,
                                    SourceMap& sources, DiagnosticSink& sink) {
  const auto path = fmt::format("{}/{}", root, package_file);
  auto text = files.read(path, max_package_file_bytes);
  if (!text) {
    sink.report(catalog::bad_package, use, root, text.failure().message)
        .with_hint(
            fmt::format("a package is a directory that contains a `{}` file: {}", package_file, example));
    return std::nullopt;
  }
  const auto document = json::parse(*text);
  const Span span{sources.add(path, *text), 0, 0};
  const auto problem = document ? validate_manifest(*document) : document.failure().message;
  if (!problem.empty()) {
    sink.report(catalog::bad_package, span, root, problem)
        .with_note(use, "used here")
        .with_hint(fmt::format("the file must contain the package's name and version: {}", example));
    return std::nullopt;
  }
  auto digest = package_digest(root, files);
  if (digest) return Package{root, document->text_at("name"), *digest, use, false, {}, {}};
  sink.report(catalog::bad_package, use, root, digest.failure().message);
  return std::nullopt;
}

std::string enclosing_package(const std::string& path, const std::string& around, const FileSystem& files) {
  for (auto at = path; at != around && !at.empty(); at = parent_of(at)) {
    if (files.status(fmt::format("{}/{}", at, package_file)).kind == FileKind::regular) return at;
  }
  return "";
}

}  // namespace herdc::sema
