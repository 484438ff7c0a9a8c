#include "compiler/support/platform/repository.h"

#include <filesystem>
#include <mutex>

#include "compiler/support/base/memory_file_system.h"

namespace herdc::platform {
namespace {

namespace fs = std::filesystem;

class NestedFileSystem : public FileSystem {
 public:
  NestedFileSystem(std::unique_ptr<FileSystem> project, std::string location, OpenRepository open)
      : project_(std::move(project)), location_(std::move(location)), open_(std::move(open)) {}

  FileStatus status(const std::string& path) const override {
    const auto [files, inner] = resolve(path);
    return files.status(inner);
  }
  Result<std::string> read(const std::string& path, std::uint64_t max_bytes) const override {
    const auto [files, inner] = resolve(path);
    return files.read(inner, max_bytes);
  }
  Result<std::vector<std::string>> list(const std::string& path) const override {
    const auto [files, inner] = resolve(path);
    return files.list(inner);
  }
  Result<std::string> read_part(const std::string& path, std::uint64_t offset,
                                std::size_t size) const override {
    const auto [files, inner] = resolve(path);
    return files.read_part(inner, offset, size);
  }
  Result<std::string> read_link(const std::string& path) const override {
    const auto [files, inner] = resolve(path);
    return files.read_link(inner);
  }
  bool is_stored_as(const std::string& path, std::string_view bytes) const override {
    const auto [files, inner] = resolve(path);
    return files.is_stored_as(inner, bytes);
  }
  std::string location() const override { return location_; }

 private:
  /// Returns the file system that has `path`, and the path in it. Nothing exists outside the repository.
  std::pair<const FileSystem&, std::string> resolve(const std::string& path) const {
    if (levels_up(path) == 0) return {*project_, path};
    const auto inner = normalize_path(join_path(location_, path));
    if (levels_up(inner) > 0) return {nothing_, path};
    std::call_once(opened_, [&] { repository_ = open_(); });
    return {repository_ != nullptr ? *repository_ : nothing_, inner};
  }

  const std::unique_ptr<FileSystem> project_;
  const std::string location_;
  const OpenRepository open_;
  const MemoryFileSystem empty_{};
  const FileSystem& nothing_ = empty_;
  mutable std::once_flag opened_;
  mutable std::unique_ptr<FileSystem> repository_;
};

}  // namespace

std::optional<std::string> find_top(const std::string& directory) {
  std::error_code ignored;
  const auto start = fs::canonical(directory.empty() ? "." : directory, ignored);
  for (auto top = start; top.has_relative_path(); top = top.parent_path()) {
    if (fs::exists(top / ".git" / "HEAD", ignored) || fs::is_regular_file(top / ".git", ignored)) {
      return top.string();
    }
  }
  return std::nullopt;
}

std::string find_location(const std::string& directory) {
  const auto top = find_top(directory);
  if (!top) return "";
  std::error_code ignored;
  return normalize_path(fs::relative(directory.empty() ? "." : directory, *top, ignored).string());
}

std::unique_ptr<FileSystem> within_repository(std::unique_ptr<FileSystem> project, std::string location,
                                              OpenRepository open) {
  return std::make_unique<NestedFileSystem>(std::move(project), std::move(location), std::move(open));
}

Result<std::unique_ptr<FileSystem>> open_working_tree(const std::string& directory,
                                                      Environment& environment) {
  auto project = environment.open(directory);
  if (!project) return project;
  const auto location = find_location(directory);
  const auto top = join_path(directory, path_to_top(location));
  return within_repository(std::move(*project), location, [top, open = environment.open] {
    auto files = open(top);
    return files ? std::move(*files) : nullptr;
  });
}

}  // namespace herdc::platform
