#include "compiler/eval/context_files.h"

#include <fmt/format.h>

#include "compiler/base/git_names.h"
#include "compiler/dockerfile/ignore_file.h"
#include "compiler/load/paths.h"

namespace herdc::sema {
namespace {

std::string context_child(const std::string& directory, const std::string& name) {
  return directory.empty() ? name : directory + "/" + name;
}

struct ContextWalk {
  const FileSystem& files;
  dockerfile::IgnoreFile ignore;
  std::string dockerfile;
  std::string ignore_path;
  ContextListing listing;

  /// Adds the contents of `directory`, whose path in the context is `relative`.
  Status visit(const std::string& directory, const std::string& relative,
               const dockerfile::IgnoreFile::Match& parent) {
    const auto names = files.list(directory);
    if (!names) return names.failure();
    const auto count = [&] { return listing.files.size() + listing.placeholders.size(); };
    const auto before = count();
    bool has_git_metadata = false;
    for (const auto& name : *names) {
      const auto path = context_child(directory, name), inner = context_child(relative, name);
      const auto match = ignore.match(inner, parent);
      const bool required = !dockerfile.empty() && (path == dockerfile || path == ignore_path);
      const bool ignored = match.ignored && !required;
      if (is_git_metadata(name)) {
        has_git_metadata |= !ignored;
      } else if (ignored && !ignore.has_exception_below(inner)) {
        continue;
      } else if (files.status(path).kind == FileKind::directory) {
        if (auto status = visit(path, inner, match); !status) return status;
      } else if (!ignored) {
        if (auto problem = collect_files(files, path, listing.files)) return Failure{*problem};
      }
    }
    if (has_git_metadata && count() == before) listing.placeholders.push_back(directory);
    return success();
  }
};

}  // namespace

Result<ContextListing> list_context(const FileSystem& files, const std::string& directory,
                                    const std::string& dockerfile) {
  const auto exists = [&](const std::string& path) { return files.status(path).kind != FileKind::missing; };
  ContextWalk walk{files, {}, dockerfile, dockerfile + ".dockerignore", {}};
  if (dockerfile.empty() || !exists(walk.ignore_path))
    walk.ignore_path = context_child(directory, ".dockerignore");
  if (exists(walk.ignore_path)) {
    const auto text = files.read(walk.ignore_path, max_input_bytes);
    if (!text) return text.failure();
    auto ignore = dockerfile::IgnoreFile::parse(*text);
    if (!ignore) return Failure{fmt::format("`{}` has an {}", walk.ignore_path, ignore.failure().message)};
    walk.ignore = std::move(*ignore);
  }
  if (const auto status = walk.visit(directory, "", {}); !status) return status.failure();
  return std::move(walk.listing);
}

}  // namespace herdc::sema
