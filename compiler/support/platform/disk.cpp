#include "compiler/support/platform/disk.h"

#include <dirent.h>
#include <fcntl.h>
#include <fmt/format.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <climits>
#include <cstring>
#include <filesystem>
#include <memory>

#include "compiler/support/base/text.h"
#include "compiler/support/platform/random.h"
#include "compiler/support/platform/repository.h"
#include "compiler/support/platform/system.h"

namespace herdc::platform {
namespace {

bool write_all(int fd, std::string_view bytes) {
  while (!bytes.empty()) {
    const auto count = uninterrupted([&] { return ::write(fd, bytes.data(), bytes.size()); });
    if (count < 0) return false;
    bytes.remove_prefix(static_cast<std::size_t>(count));
  }
  return true;
}

/// Stops reading after more than `max_bytes`.
bool read_all(int fd, std::uint64_t expected, std::uint64_t max_bytes, std::string& bytes) {
  bytes.resize(std::min(expected, max_bytes) + 1);  // the extra byte detects EOF in the same call
  std::size_t used = 0;
  while (used <= max_bytes) {
    if (used == bytes.size()) bytes.resize(bytes.size() * 2);
    const auto count = uninterrupted([&] { return ::read(fd, bytes.data() + used, bytes.size() - used); });
    if (count < 0) return false;
    used += static_cast<std::size_t>(count);
    if (count == 0 || (used == expected && used < bytes.size())) break;
  }
  bytes.resize(used);
  return true;
}

/// Some file systems report a full disk only on close. Linux closes the descriptor even after EINTR.
bool close_checked(Descriptor file) {
  return ::close(file.release()) == 0 || errno == EINTR;
}

struct CloseDirectory {
  void operator()(DIR* directory) const { ::closedir(directory); }
};

}  // namespace

Failure system_failure(std::string_view what, std::string_view path) {
  const int error = errno;
  const std::string reason = error == ELOOP ? "symbolic links are not followed" : std::strerror(error);
  return {fmt::format("cannot {} `{}`: {}", what, path, reason), error};
}

Descriptor& Descriptor::operator=(Descriptor&& other) noexcept {
  std::swap(fd_, other.fd_);
  return *this;
}

Descriptor::~Descriptor() {
  if (fd_ >= 0) ::close(fd_);
}

Result<Directory> Directory::open(const std::string& path) {
  constexpr int flags = O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC;
  Descriptor fd(uninterrupted([&] { return ::open(path.c_str(), flags); }));
  if (fd.get() < 0) return system_failure("open the directory", path);
  return Directory(std::move(fd), path);
}

Result<Directory> Directory::open_below(const std::string& path) const {
  auto fd = open_beneath(descriptor_.get(), path.empty() ? "." : path, O_RDONLY | O_DIRECTORY);
  if (fd.get() < 0) return system_failure("open the directory", display_path(path));
  return Directory(std::move(fd), display_path(path));
}

Result<Directory> Directory::make_below(const std::string& path) const {
  auto found = open_below(path);
  if (found || found.failure().error_number != ENOENT || path.empty()) return found;
  const auto parent = make_below(parent_path(path));
  if (!parent) return parent.failure();
  const auto status = parent->create_directory(base_name(path), 0755);
  // Another thread may have created it meanwhile.
  if (!status && status.failure().error_number != EEXIST) return status.failure();
  return open_below(path);
}

Directory Directory::with_display_path(std::string display_path) && {
  display_path_ = std::move(display_path);
  return std::move(*this);
}

std::string Directory::display_path(std::string_view name) const {
  return join_path(display_path_, name);
}

Entry Directory::self() const {
  Entry entry;
  stat_entry(descriptor_.get(), "", entry);
  return entry;
}

Result<Entry> Directory::entry(const std::string& name) const {
  Entry entry;
  if (!stat_entry(descriptor_.get(), name.c_str(), entry) && errno != ENOENT) {
    return system_failure("stat", display_path(name));
  }
  return entry;
}

Result<std::vector<std::string>> Directory::names() const {
  // Reopen instead of dup(2): duplicated descriptors share their read position.
  auto fd = open_beneath(descriptor_.get(), ".", O_RDONLY | O_DIRECTORY);
  if (fd.get() < 0) return system_failure("list", display_path());
  const std::unique_ptr<DIR, CloseDirectory> directory(::fdopendir(fd.get()));
  if (!directory) return system_failure("list", display_path());
  (void)fd.release();  // closedir closes it
  std::vector<std::string> found;
  errno = 0;
  while (const dirent* entry = ::readdir(directory.get())) found.emplace_back(entry->d_name);
  if (errno != 0) return system_failure("list", display_path());
  std::erase_if(found, [](const std::string& name) { return name == "." || name == ".."; });
  std::ranges::sort(found);
  return found;
}

Result<bool> Directory::empty() const {
  const auto found = names();
  if (!found) return found.failure();
  return found->empty();
}

Result<Descriptor> Directory::open_file(const std::string& name, int flags, unsigned mode,
                                        std::string_view what) const {
  auto fd = open_beneath(descriptor_.get(), name, flags, mode);
  if (fd.get() < 0) return system_failure(what, display_path(name));
  return fd;
}

Result<Descriptor> Directory::open_regular(const std::string& path, Entry* opened) const {
  auto file = open_file(path, O_RDONLY | O_NONBLOCK, 0, "read");
  if (!file) return file;
  Entry entry;
  if (!stat_entry(file->get(), "", entry)) return system_failure("read", display_path(path));
  if (entry.kind != FileKind::regular) {
    return Failure{fmt::format("cannot read `{}`: it is not a regular file", display_path(path)), EINVAL};
  }
  if (opened != nullptr) *opened = entry;
  return file;
}

Result<std::string> Directory::read(const std::string& name, std::uint64_t max_bytes, Entry* read) const {
  Entry entry;
  const auto file = open_regular(name, &entry);
  if (!file) return file.failure();
  std::string bytes;
  if (!read_all(file->get(), entry.size, max_bytes, bytes)) return system_failure("read", display_path(name));
  if (read != nullptr) *read = entry;
  if (bytes.size() <= max_bytes) return bytes;
  return Failure{fmt::format("cannot read `{}`: it is larger than {} bytes", display_path(name), max_bytes),
                 EFBIG};
}

namespace {

/// Restores permission bits that the umask or a default ACL removed. Checks first, because fchmod dirties the
/// inode.
bool set_mode(int fd, unsigned mode) {
  struct stat status{};
  const bool has_it = ::fstat(fd, &status) == 0 && (status.st_mode & 07777) == mode;
  return has_it || ::fchmod(fd, mode) == 0;
}

}  // namespace

Status Directory::create_file(const std::string& name, std::string_view bytes, unsigned mode) const {
  auto file = open_file(name, O_WRONLY | O_CREAT | O_EXCL, mode, "create");
  if (!file) return file.failure();
  const bool written = write_all(file->get(), bytes) && set_mode(file->get(), mode);
  if (!written || !close_checked(std::move(*file))) return system_failure("write", display_path(name));
  return success();
}

Status Directory::create_directory(const std::string& name, unsigned mode) const {
  if (uninterrupted([&] { return ::mkdirat(fd(), name.c_str(), mode); }) != 0) {
    return system_failure("create the directory", display_path(name));
  }
  const auto created = open_below(name);
  if (!created) return created.failure();
  if (::fchmod(created->fd(), mode) != 0) return system_failure("set the mode of", display_path(name));
  return success();
}

Status Directory::rename_to(const std::string& name, const Directory& to, const std::string& new_name) const {
  if (uninterrupted([&] { return ::renameat(fd(), name.c_str(), to.fd(), new_name.c_str()); }) != 0) {
    return system_failure("replace", to.display_path(new_name));
  }
  return success();
}

Status Directory::remove_file(const std::string& name) const {
  if (uninterrupted([&] { return ::unlinkat(fd(), name.c_str(), 0); }) != 0) {
    return system_failure("remove", display_path(name));
  }
  return success();
}

Status Directory::remove_directory(const std::string& name) const {
  if (uninterrupted([&] { return ::unlinkat(fd(), name.c_str(), AT_REMOVEDIR); }) != 0) {
    return system_failure("remove the directory", display_path(name));
  }
  return success();
}

Status Directory::remove_all(const std::string& name) const {
  const auto found = entry(name);
  if (!found) return found.failure();
  if (!found->exists()) return success();
  if (found->kind != FileKind::directory) return remove_file(name);
  const auto directory = open_below(name);
  if (!directory) return directory.failure();
  const auto names = directory->names();
  if (!names) return names.failure();
  for (const auto& below : *names) {
    if (const auto status = directory->remove_all(below); !status) return status;
  }
  return remove_directory(name);
}

Status Directory::lock() const {
  if (uninterrupted([&] { return ::flock(fd(), LOCK_EX); }) == 0) return success();
  return system_failure("lock the directory", display_path());
}

Status Directory::sync() const {
  if (flush_file(fd()) != 0) return system_failure("sync the directory", display_path());
  return success();
}

Status Directory::sync_file_system() const {
  if (!flush_tree(*this)) return system_failure("sync the file system of", display_path());
  return success();
}

Result<DiskFileSystem> DiskFileSystem::open(const std::string& root) {
  Descriptor fd(::open(root.empty() ? "." : root.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  if (fd.get() < 0) return system_failure("open the directory", root);
  return DiskFileSystem(Directory(std::move(fd), ""));
}

namespace {

/// Opens the directory that contains `path`.
Descriptor open_parent(const Directory& root, const std::string& path) {
  if (base_name(path) == ".." || path.starts_with('/')) return errno = EXDEV, Descriptor(-1);
  return open_for_lookup(root.fd(), path.find('/') == std::string::npos ? "." : parent_path(path));
}

}  // namespace

Entry DiskFileSystem::entry(const std::string& path) const {
  const auto parent = open_parent(root_, path);
  if (parent.get() < 0) return {errno == ELOOP ? FileKind::symlink : FileKind::missing};
  Entry entry;
  if (!stat_entry(parent.get(), base_name(path).c_str(), entry)) return {};
  return entry;
}

FileStatus DiskFileSystem::status(const std::string& path) const {
  const auto found = entry(path);
  return {found.kind, (found.mode & 0111) != 0, found.size};
}

Result<std::string> DiskFileSystem::read(const std::string& path, std::uint64_t max_bytes) const {
  return root_.read(path.empty() ? "." : path, max_bytes);
}

Result<std::vector<std::string>> DiskFileSystem::list(const std::string& path) const {
  auto fd = open_beneath(root_.fd(), path.empty() ? "." : path, O_RDONLY | O_DIRECTORY);
  if (fd.get() < 0) return system_failure("list", path);
  return Directory(std::move(fd), path).names();
}

Result<std::string> DiskFileSystem::read_part(const std::string& path, std::uint64_t offset,
                                              std::size_t size) const {
  const auto file = root_.open_file(path, O_RDONLY | O_NONBLOCK, 0, "read");
  if (!file) return file.failure();
  Entry entry;
  if (!stat_entry(file->get(), "", entry)) return system_failure("read", path);
  std::string bytes(std::min<std::uint64_t>(size, entry.size - std::min(offset, entry.size)), '\0');
  for (std::size_t used = 0; used < bytes.size();) {
    const auto count = uninterrupted([&] {
      return ::pread(file->get(), bytes.data() + used, bytes.size() - used,
                     static_cast<off_t>(offset + used));
    });
    if (count < 0) return system_failure("read", path);
    if (count == 0) bytes.resize(used);
    used += static_cast<std::size_t>(count);
  }
  return bytes;
}

Result<std::string> DiskFileSystem::read_link(const std::string& path) const {
  const auto parent = open_parent(root_, path);
  char target[PATH_MAX];
  const auto size =
      parent.get() < 0 ? -1 : ::readlinkat(parent.get(), base_name(path).c_str(), target, sizeof target);
  if (size < 0) return system_failure("read the link", path);
  return std::string(target, static_cast<std::size_t>(size));
}

namespace {

/// Copies mode and owner from the replaced file. Ignores EPERM, because only root may change the owner.
bool copy_attributes(int fd, const struct stat& old) {
  if (::fchown(fd, old.st_uid, old.st_gid) != 0 && errno != EPERM) return false;
  return ::fchmod(fd, old.st_mode & 07777) == 0;
}

/// Repeats a failure of the system as one to write `file`.
Failure write_failure(const Destination& file, int error_number) {
  errno = error_number;
  return system_failure("write", file.display_path());
}

enum class Missing { fail, create };

/// Opens the directory that contains `file`, without following a link below the root.
Result<Directory> directory_of(const Destination& file, Missing missing = Missing::fail) {
  // A path that leaves the root is resolved from the top of the repository.
  const auto location = levels_up(file.path) > 0 ? find_location(file.root) : "";
  const auto path = normalize_path(join_path(location, file.path));
  if (file.path.starts_with('/') || levels_up(path) > 0 ||
      std::ranges::count(split(to_lower(path), "/"), ".git") > 0) {
    return Failure{fmt::format("cannot write `{}`: it is outside the project", file.display_path()), EXDEV};
  }
  const auto top = Directory::open(join_path(join_path(file.root, path_to_top(location)), "."));
  if (!top) return write_failure(file, top.failure().error_number);
  auto parent =
      missing == Missing::create ? top->make_below(parent_path(path)) : top->open_below(parent_path(path));
  if (!parent) return write_failure(file, parent.failure().error_number);
  return std::move(*parent).with_display_path(parent_path(file.display_path()));
}

struct Replacement {
  bool is_flushed = true;
  bool keeps_attributes = false;  ///< the file must exist and be writable
};

/// Writes a temporary file next to `file`, and renames it.
Status publish(const Destination& file, std::string_view bytes, Replacement how) {
  const auto parent = directory_of(file);
  if (!parent) return parent.failure();
  const auto name = base_name(file.path), staged = ".herdc-" + random_hex(6);
  struct stat old{};
  if (::fstatat(parent->fd(), name.c_str(), &old, AT_SYMLINK_NOFOLLOW) == 0 && S_ISLNK(old.st_mode)) {
    return write_failure(file, ELOOP);
  }
  if (how.keeps_attributes && ::faccessat(parent->fd(), name.c_str(), W_OK, 0) != 0) {
    return write_failure(file, errno);
  }
  auto output = open_beneath(parent->fd(), staged, O_WRONLY | O_CREAT | O_EXCL, 0600);
  const int fd = output.get();
  if (fd < 0) return write_failure(file, errno);
  const bool is_written = write_all(fd, bytes) &&
                          (how.keeps_attributes ? copy_attributes(fd, old) : set_mode(fd, 0644)) &&
                          (!how.is_flushed || flush_file(fd) == 0) && close_checked(std::move(output));
  if (is_written && ::renameat(parent->fd(), staged.c_str(), parent->fd(), name.c_str()) == 0) {
    return success();
  }
  const auto problem = write_failure(file, errno);
  (void)parent->remove_file(staged);
  return problem;
}

}  // namespace

Destination Destination::in_own_directory(const std::string& path) {
  const auto slash = path.rfind('/');
  return {slash == std::string::npos ? "." : path.substr(0, slash + 1), base_name(path)};
}

Destination Destination::from_argument(const std::string& path) {
  const bool is_below = !path.starts_with('/') && std::ranges::count(split(path, "/"), "..") == 0;
  return is_below ? Destination{".", normalize_path(path)} : in_own_directory(path);
}

std::string Destination::display_path() const {
  return (std::filesystem::path(root) / path).lexically_normal().string();
}

Status check_new_file(const Destination& file) {
  const auto parent = directory_of(file);
  if (!parent) return parent.failure().error_number == ENOENT ? success() : parent.failure();
  const auto found = parent->entry(base_name(file.path));
  if (!found) return found.failure();
  return found->exists() ? Failure{fmt::format("`{}` already exists", file.display_path())} : success();
}

Status make_parents(const Destination& file) {
  if (auto made = make_directories(file.root); !made) return made;
  const auto parent = directory_of(file, Missing::create);
  return parent ? success() : parent.failure();
}

Status create_file(const Destination& file, std::string_view bytes, unsigned mode) {
  if (auto made = make_parents(file); !made) return made;
  const auto parent = directory_of(file);
  return parent ? parent->create_file(base_name(file.path), bytes, mode) : parent.failure();
}

Status replace_file(const Destination& file, std::string_view bytes) {
  return publish(file, bytes, {});
}

Status rewrite_file(const Destination& file, std::string_view bytes) {
  return publish(file, bytes, {.keeps_attributes = true});
}

Status replace_cache_file(const std::string& path, std::string_view bytes) {
  return publish(Destination::in_own_directory(path), bytes, {.is_flushed = false});
}

Status make_directories(const std::string& path) {
  std::error_code error;
  std::filesystem::create_directories(path, error);
  if (!error) return success();
  return Failure{fmt::format("cannot create the directory `{}`: {}", path, error.message()), error.value()};
}

}  // namespace herdc::platform
