#include "compiler/output/manifest_rows.h"

#include "compiler/base/decimal.h"
#include "compiler/base/json.h"
#include "compiler/base/utf8.h"

namespace herdc::output {
namespace {

constexpr std::string_view before_path = "\n    ";
constexpr std::string_view before_mode = ": {\n      \"mode\": ";
constexpr std::string_view before_owner = ",\n      \"owner\": ";
constexpr std::string_view before_digest = ",\n      \"sha256\": ";
constexpr std::string_view before_size = ",\n      \"size\": ";
constexpr std::string_view row_end = "\n    },";

/// Goes along a row. Once it does not fit, what it gives means nothing.
struct Row {
  std::string_view rest;
  bool fits = true;

  std::string_view take(std::size_t bytes) {
    const auto taken = rest.substr(0, bytes);
    rest.remove_prefix(taken.size());
    return taken;
  }
  void pass(std::string_view words) { fits &= take(words.size()) == words; }
  std::string_view text(std::string_view before) {
    pass(before), pass("\"");
    const auto inside = take(rest.find('"'));
    fits &= json::is_plain(inside);
    return pass("\""), inside;
  }
  std::uint64_t count(std::string_view before) {
    pass(before);
    const auto digits = take(rest.find('\n'));
    const auto number = parse_integer(digits).value_or(-1);
    fits &= number >= 0 && std::to_string(number) == digits;
    return static_cast<std::uint64_t>(number);
  }
};

}  // namespace

void append_row(std::string& rows, std::string_view path, const FileFacts& file) {
  json::append_quoted(rows.append(before_path), path);
  json::append_quoted(rows.append(before_mode), file.executable ? "0755" : "0644");
  json::append_quoted(rows.append(before_owner),
                      utf8::first_invalid(file.owner) ? printable(file.owner) : file.owner);
  json::append_quoted(rows.append(before_digest), file.sha256);
  rows.append(before_size).append(std::to_string(file.size)).append(row_end);
}

std::optional<std::pair<std::string, FileFacts>> take_row(std::string_view& rows) {
  Row row{rows};
  const auto path = row.text(before_path), mode = row.text(before_mode);
  const auto owner = row.text(before_owner), digest = row.text(before_digest);
  const auto size = row.count(before_size);
  row.pass(row_end);
  if (!row.fits || (mode != "0644" && mode != "0755")) return std::nullopt;
  rows = row.rest;
  return std::pair(std::string(path),
                   FileFacts{mode == "0755", size, std::string(digest), std::string(owner)});
}

}  // namespace herdc::output
