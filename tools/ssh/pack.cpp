#include <archive.h>
#include <archive_entry.h>
#include <herdc/embedded_session_script.h>

#include "compiler/support/base/assert.h"
#include "compiler/support/base/hash.h"
#include "tools/ssh/transport.h"

namespace herdc::remote {
namespace {

Files with_session_script(Files files) {
  files["session.pl"] = {std::string(embedded::session_script.front().bytes)};
  return files;
}

}  // namespace

unsigned mode_of(const std::string& path, const File& file) {
  if (path.starts_with("secrets/")) return 0600;
  return file.is_executable ? 0755 : 0644;
}

std::string pack(const Files& files) {
  std::string bytes;
  const auto append = [](archive*, void* output, const void* data, std::size_t size) {
    static_cast<std::string*>(output)->append(static_cast<const char*>(data), size);
    return static_cast<la_ssize_t>(size);
  };
  auto* writer = archive_write_new();
  archive_write_set_format_gnutar(writer);
  archive_write_add_filter_gzip(writer);
  archive_write_set_options(writer, "gzip:compression-level=1,gzip:!timestamp");
  archive_write_set_bytes_in_last_block(writer, 1);
  bool is_written = archive_write_open(writer, &bytes, nullptr, append, nullptr) == ARCHIVE_OK;
  for (const auto& [path, file] : files) {
    auto* entry = archive_entry_new();
    archive_entry_set_pathname(entry, path.c_str());
    archive_entry_set_filetype(entry, AE_IFREG);
    archive_entry_set_perm(entry, mode_of(path, file));
    archive_entry_set_size(entry, std::ssize(file.bytes));
    is_written &= archive_write_header(writer, entry) == ARCHIVE_OK &&
                  archive_write_data(writer, file.bytes.data(), file.bytes.size()) == std::ssize(file.bytes);
    archive_entry_free(entry);
  }
  is_written &= archive_write_free(writer) == ARCHIVE_OK;
  HERDC_ASSERT(is_written, "writing an archive to memory cannot fail");
  return bytes;
}

SharedFiles::SharedFiles(Files contents)
    : files(std::move(contents)), archive(pack(with_session_script(files))), digest(sha256(archive)) {}

}  // namespace herdc::remote
