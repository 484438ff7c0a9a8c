#include "compiler/frontend/eval/context_files.h"

#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <set>

#include "compiler/formats/dockerfile/git_ignore.h"
#include "compiler/formats/dockerfile/ignore_file.h"
#include "compiler/formats/dockerfile/root_files.h"
#include "compiler/formats/dockerfile/secrets.h"
#include "compiler/frontend/load/paths.h"
#include "compiler/model/secrets_file.h"
#include "compiler/support/base/git_names.h"
#include "compiler/support/base/text.h"

namespace herdc::sema {
namespace {

using model::SourceContext;

constexpr std::size_t head_bytes = 64u << 10;

/// A predicate on project paths that selects what is left out whatever the ignore file says.
using IsExcluded = std::function<bool(const std::string& path, FileKind kind)>;

struct ContextWalk {
  const FileSystem& files;
  const dockerfile::IgnoreFile& ignore;
  const IsExcluded& is_excluded;
  SourceContext& context;

  /// Adds the contents of `directory`, which is relative to the context.
  Status visit(const std::string& directory, const dockerfile::IgnoreFile::Match& parent) {
    const auto names = files.list(join_path(context.directory, directory));
    if (!names) return names.failure();
    for (const auto& name : *names) {
      const auto inner = join_path(directory, name), path = join_path(context.directory, inner);
      const auto match = ignore.match(inner, parent);
      if (match.ignored && !ignore.has_exception_below(inner, match)) continue;
      const auto status = files.status(path);
      if (is_excluded(path, status.kind)) continue;
      if (!match.ignored) {
        context.entries.push_back(
            {inner, status.kind, status.kind == FileKind::regular && status.executable});
      }
      if (status.kind == FileKind::directory) {
        if (auto visited = visit(inner, match); !visited) return visited;
      }
    }
    return success();
  }
};

/// Reads an ignore file, which may be a symbolic link to a file in the context `directory`.
Result<std::string> read_ignore_file(const FileSystem& files, const std::string& directory,
                                     std::string path) {
  if (path.empty()) return std::string();
  if (files.status(path).kind == FileKind::symlink) {
    const auto target = files.read_link(path);
    if (!target) return target;
    const auto resolved = normalize_path(join_path(parent_path(path), *target));
    if (target->starts_with('/') || !is_within(resolved, directory)) {
      return Failure{fmt::format("`{}` is a symbolic link that leaves the build context", path)};
    }
    path = resolved;
  }
  return files.read(path, max_input_bytes);
}

Result<SourceContext> walk_context(const FileSystem& files, const std::string& directory,
                                   const std::string& ignore_path, const IsExcluded& is_excluded) {
  const auto text = read_ignore_file(files, directory, ignore_path);
  if (!text) return text.failure();
  const auto ignore = dockerfile::IgnoreFile::parse(*text);
  if (!ignore) return Failure{fmt::format("`{}` has an {}", ignore_path, ignore.failure().message)};
  SourceContext context{directory, ignore_path, *text, {}, {}};
  if (const auto status = ContextWalk{files, *ignore, is_excluded, context}.visit("", {}); !status) {
    return status.failure();
  }
  return context;
}

std::string if_exists(const FileSystem& files, const std::string& path) {
  return files.status(path).kind == FileKind::missing ? "" : path;
}

/// Returns the `secret_kind` and the `root_evidence` of a regular file, with a newline between them.
Result<std::string> inspect_file(const FileSystem& files, const std::string& path) {
  const auto head = files.read_part(path, 0, head_bytes);
  if (!head) return head;
  const auto read = [&](std::uint64_t offset, std::size_t size) {
    if (offset + size <= head->size()) return head->substr(offset, size);
    auto part = files.read_part(path, offset, size);
    return part ? std::move(*part) : std::string();
  };
  const auto root_evidence = head->size() < head_bytes
                                 ? dockerfile::packed_root_evidence(*head)
                                 : dockerfile::packed_root_evidence(read, files.status(path).size);
  return fmt::format("{}\n{}", dockerfile::secret_file_kind(path, *head).value_or(""), root_evidence);
}

/// Returns whether a line of an environment file assigns a secret that is not an obvious placeholder.
/// Front-end frameworks send the variables with certain prefixes to every browser, so those are public.
bool assigns_secret(std::string_view line) {
  constexpr std::string_view placeholders[] = {"changeme", "change_me", "change-me", "your_", "your-", "xxx"};
  constexpr std::string_view public_prefixes[] = {"EXPO_PUBLIC_", "GATSBY_", "NEXT_PUBLIC_",
                                                  "NUXT_PUBLIC_", "PUBLIC_", "REACT_APP_",
                                                  "VITE_",        "VUE_APP_"};
  line = trim(line.substr(0, line.find(" #")), " \t\r");
  const auto equals = line.find('=');
  if (line.starts_with('#') || equals == std::string_view::npos) return false;
  const auto words = trim(line.substr(0, equals)), value = trim(line.substr(equals + 1), " \t\"'");
  const auto name = words.substr(words.rfind(' ') + 1);  // after `export`
  const auto is_public = [&](auto prefix) { return name.starts_with(prefix); };
  const auto is_placeholder = [lower = to_lower(value)](auto word) { return lower.find(word) != lower.npos; };
  return dockerfile::find_secret(name, value, "") && std::ranges::none_of(public_prefixes, is_public) &&
         std::ranges::none_of(placeholders, is_placeholder);
}

/// Returns "yes" if a file with a `secret_kind` has a key or a password, and "" otherwise.
Result<std::string> find_secret_contents(const FileSystem& files, const std::string& path) {
  const auto head = files.read_part(path, 0, head_bytes);
  if (!head) return head;
  const bool is_key = dockerfile::secret_file_kind("", *head).has_value();
  return std::string(is_key || std::ranges::any_of(split(*head, "\n"), assigns_secret) ? "yes" : "");
}

/// Sets the members of the entry at `path` that depend on its contents.
Status inspect_entry(const FileSystem& files, const std::string& path, model::ContextEntry& entry) {
  if (entry.kind == FileKind::directory) return success();
  if (entry.kind == FileKind::symlink) {
    const auto target = files.read_link(path);
    if (!target) return target.failure();
    entry.link_target = *target;
    return success();
  }
  const auto findings = files.summary(path, "findings", [&] { return inspect_file(files, path); });
  if (!findings) return findings.failure();
  if (const auto newline = findings->find('\n'); newline != std::string::npos) {
    entry.secret_kind = findings->substr(0, newline);
    entry.root_evidence = findings->substr(newline + 1);
  }
  if (entry.secret_kind.empty()) return success();
  const auto secret = files.summary(path, "secret", [&] { return find_secret_contents(files, path); });
  if (!secret) return secret.failure();
  entry.has_secret = !secret->empty();
  return success();
}

}  // namespace

Result<DirectoryListing> list_directory(const FileSystem& files, const std::string& directory) {
  const auto context =
      walk_context(files, directory, if_exists(files, join_path(directory, ".dockerignore")),
                   [&](const std::string& path, FileKind) {
                     return parent_path(path) != directory && is_git_metadata(base_name(parent_path(path)));
                   });
  if (!context) return context.failure();
  DirectoryListing listing;
  std::set<std::string> with_metadata;
  for (const auto& entry : context->entries) {
    const auto path = join_path(directory, entry.path);
    if (is_git_metadata(base_name(path))) {
      with_metadata.insert(parent_path(path));
    } else if (entry.kind != FileKind::directory) {
      if (auto problem = collect_files(files, path, listing.files)) return Failure{*problem};
    }
  }
  // Subdirectories come first, because a placeholder in one keeps its parents too.
  for (auto path = with_metadata.rbegin(); path != with_metadata.rend(); ++path) {
    const auto is_below = [&](const std::string& other) { return other.starts_with(*path + "/"); };
    if (std::ranges::none_of(listing.files, is_below) &&
        std::ranges::none_of(listing.placeholders, is_below)) {
      listing.placeholders.insert(listing.placeholders.begin(), *path);
    }
  }
  return listing;
}

std::string find_ignore_file(const FileSystem& files, const std::string& directory,
                             const std::string& dockerfile) {
  const auto own = if_exists(files, dockerfile + ".dockerignore");
  return own.empty() ? if_exists(files, join_path(directory, ".dockerignore")) : own;
}

Result<SourceContext> scan_context(const FileSystem& files, const std::string& directory,
                                   const std::string& ignore_path) {
  auto context = walk_context(files, directory, ignore_path, [&](const std::string& path, FileKind kind) {
    const auto is_file = [&](const std::string& other) {
      return files.status(other).kind == FileKind::regular;
    };
    const auto name = base_name(path);
    // The manifest identifies a generated directory wherever `--output` has put it.
    return name == "herd.lock" || model::is_secrets_file_name(name) || name == ".git" ||
           name.find(".herd-volume") != name.npos || kind == FileKind::other || path == "generated" ||
           (name == "generated" && is_file(join_path(parent_path(path), "herd.lock"))) ||
           (kind == FileKind::directory && is_file(path + "/herd.manifest.json"));
  });
  if (!context) return context;
  std::vector<std::string> paths;
  for (auto& entry : context->entries) {
    auto path = join_path(directory, entry.path);
    if (const auto status = inspect_entry(files, path, entry); !status) return status.failure();
    if (entry.kind != FileKind::directory) paths.push_back(std::move(path));
  }
  context->git_ignored = dockerfile::git_ignored_files(files, paths);
  return context;
}

}  // namespace herdc::sema
