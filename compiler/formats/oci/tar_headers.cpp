#include "compiler/formats/oci/tar_headers.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <optional>
#include <set>

namespace herdc::oci {
namespace {

using namespace std::string_view_literals;

constexpr std::size_t block_bytes = 512;
constexpr auto ustar_magic =
    "ustar\0"
    "00"sv;  ///< with the version
constexpr auto gnu_magic = "ustar  \0"sv;

struct HeaderField {
  std::size_t offset, length;

  std::string_view of(std::string_view block) const { return block.substr(offset, length); }
};

constexpr HeaderField mode_field{100, 8}, uid_field{108, 8}, gid_field{116, 8}, size_field{124, 12},
    type_field{156, 1}, magic_field{257, 8}, major_field{329, 8}, minor_field{337, 8}, padding_field{500, 12},
    gnu_fields{345, 167};

/// Parses octal digits that only spaces and zero bytes follow. Readers differ in what else they skip.
std::optional<std::size_t> parse_plain_octal(std::string_view field) {
  std::size_t value = 0;
  const char* end = std::from_chars(field.data(), field.data() + field.size(), value, 8).ptr;
  const auto rest = field.substr(static_cast<std::size_t>(end - field.data()));
  return rest.find_first_not_of(" \0"sv) == rest.npos ? std::optional(value) : std::nullopt;
}

struct UstarHeader {
  char type;
  std::size_t size;
};

/// Returns std::nullopt for another format, such as that of star, which uses the padding.
std::optional<UstarHeader> parse_ustar(std::string_view block) {
  const auto is_unused = [&](HeaderField field) {
    return field.of(block).find_first_not_of('\0') == block.npos;
  };
  const bool is_ustar = magic_field.of(block) == ustar_magic && is_unused(padding_field);
  const bool is_plain_gnu = magic_field.of(block) == gnu_magic && is_unused(gnu_fields);
  if (!is_ustar && !is_plain_gnu) return std::nullopt;
  for (const auto field : {mode_field, uid_field, gid_field, size_field, major_field, minor_field}) {
    if (!parse_plain_octal(field.of(block))) return std::nullopt;
  }
  return UstarHeader{type_field.of(block).front(), *parse_plain_octal(size_field.of(block))};
}

bool is_portable_record(std::string_view key, std::string_view value, bool is_regular) {
  constexpr std::array string_keys = {"atime"sv, "ctime"sv, "gname"sv, "linkpath"sv,
                                      "mtime"sv, "path"sv,  "uname"sv};
  if (key.starts_with("SCHILY.xattr.")) return true;
  if (value.empty()) return false;
  if (key == "uid" || key == "gid" || (key == "size" && is_regular)) {
    return value.find_first_not_of("0123456789") == value.npos;
  }
  return std::ranges::count(string_keys, key) > 0;
}

/// `records` has the form "LENGTH KEY=VALUE\n" repeatedly.
bool are_portable_records(std::string_view records, bool is_regular) {
  std::set<std::string_view> keys;
  while (!records.empty()) {
    std::size_t length = 0;
    const char* space = std::from_chars(records.data(), records.data() + records.size(), length).ptr;
    const auto start = static_cast<std::size_t>(space - records.data()) + 1;
    if (length > records.size() || start >= length || *space != ' ' || records[length - 1] != '\n') {
      return false;
    }

    const auto record = records.substr(start, length - start - 1);
    const auto equals = record.find('=');
    if (equals == record.npos) return false;
    const auto key = record.substr(0, equals);
    if (!keys.insert(key).second || !is_portable_record(key, record.substr(equals + 1), is_regular)) {
      return false;
    }
    records.remove_prefix(length);
  }
  return true;
}

/// Returns whether `blocks` are exactly one pax header and its records.
bool is_portable_extension(std::string_view blocks, bool is_regular) {
  const auto header = blocks.size() < block_bytes ? std::nullopt : parse_ustar(blocks);
  if (!header || header->type != 'x') return false;
  blocks.remove_prefix(block_bytes);
  const auto padded_size = (header->size + block_bytes - 1) / block_bytes * block_bytes;
  return blocks.size() == padded_size && are_portable_records(blocks.substr(0, header->size), is_regular);
}

}  // namespace

bool has_portable_headers(std::string_view blocks, bool is_directory) {
  if (blocks.size() < block_bytes) return false;
  const auto member = parse_ustar(blocks.substr(blocks.size() - block_bytes));
  const std::string_view types = is_directory ? "5" : "012346";
  if (!member || types.find(member->type) == types.npos) return false;

  // Readers disagree whether contents follow the header of another type.
  const bool is_regular = member->type == '0';
  if (!is_regular && member->size != 0) return false;
  blocks.remove_suffix(block_bytes);
  return blocks.empty() || is_portable_extension(blocks, is_regular);
}

}  // namespace herdc::oci
