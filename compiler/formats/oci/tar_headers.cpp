#include "compiler/formats/oci/tar_headers.h"

#include <algorithm>
#include <array>
#include <charconv>

namespace herdc::oci {
namespace {

constexpr std::size_t block_bytes = 512;

/// Returns the type of a ustar header block, or '?' for another format.
char ustar_type(std::string_view block) {
  constexpr std::size_t type_offset = 156, magic_offset = 257, padding_offset = 500;
  const bool has_magic = block.substr(magic_offset)
                             .starts_with(std::string_view("ustar\0"
                                                           "00",
                                                           8));
  const bool has_padding =
      block.find_first_not_of('\0', padding_offset) == block.npos;  // unlike star's format
  return has_magic && has_padding ? block[type_offset] : '?';
}

/// `record` is "KEY=VALUE\n".
bool is_portable_record(std::string_view record) {
  constexpr std::array<std::string_view, 10> keys = {"atime", "ctime", "gid",  "gname", "linkpath",
                                                     "mtime", "path",  "size", "uid",   "uname"};
  const auto key = record.substr(0, record.find('='));
  const bool has_value = record.size() > key.size() + 2;
  return key.starts_with("SCHILY.xattr.") || (has_value && std::ranges::count(keys, key) > 0);
}

/// `records` has the form "LENGTH KEY=VALUE\n" repeatedly, and is padded with zeros.
bool are_portable_records(std::string_view records) {
  while (records.find_first_not_of('\0') != records.npos) {
    std::size_t length = 0;
    std::from_chars(records.data(), records.data() + records.size(), length);
    const auto space = records.find(' ');
    if (length > records.size() || space >= length) return false;
    if (!is_portable_record(records.substr(space + 1, length - space - 1))) return false;
    records.remove_prefix(length);
  }
  return true;
}

}  // namespace

bool has_portable_headers(std::string_view blocks, bool is_directory) {
  if (blocks.size() < block_bytes) return false;
  const std::string_view member_types = is_directory ? "5" : "012346";
  if (member_types.find(ustar_type(blocks.substr(blocks.size() - block_bytes))) == blocks.npos) return false;
  blocks.remove_suffix(block_bytes);
  return blocks.empty() || (ustar_type(blocks.substr(0, block_bytes)) == 'x' &&
                            are_portable_records(blocks.substr(block_bytes)));
}

}  // namespace herdc::oci
