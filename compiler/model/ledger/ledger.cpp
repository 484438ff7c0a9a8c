#include "compiler/model/ledger/ledger.h"

#include <algorithm>
#include <array>

#include "compiler/support/base/text.h"

namespace herdc::ledger {
namespace {

/// In the order of `Kind`.
constexpr auto kind_names =
    std::to_array<std::string_view>({"workload", "host", "data", "unconfirmed", "port", "members", "fixed",
                                     "survivors", "exempt", "previous", "allow"});
constexpr std::size_t column_count = 7;
constexpr const char* empty_column = "-";

}  // namespace

std::ranges::subrange<Ledger::const_iterator> entries_of(const Ledger& ledger, const std::string& workload,
                                                         Kind kind) {
  const auto next_kind = static_cast<Kind>(static_cast<int>(kind) + 1);
  return {ledger.lower_bound({workload, kind}), ledger.lower_bound({workload, next_kind})};
}

const Entry* find_workload(const Ledger& ledger, const std::string& workload) {
  const auto found = entries_of(ledger, workload, Kind::workload);
  return found.empty() ? nullptr : &found.front();
}

bool is_single(const Ledger& ledger, const std::string& workload) {
  return std::ranges::count(entries_of(ledger, workload, Kind::workload), "single", &Entry::name) > 0;
}

bool runs_on(const Ledger& ledger, const std::string& workload, const std::string& host) {
  const auto found = ledger.lower_bound({.workload = workload, .kind = Kind::host, .host = host});
  return found != ledger.end() && found->workload == workload && found->kind == Kind::host &&
         found->host == host;
}

bool has_previous(const Ledger& ledger, const Entry& previous) {
  return std::ranges::any_of(ledger, [&](const Entry& entry) {
    return entry.kind == Kind::previous && entry.subject == previous.subject &&
           entry.location() == previous.location();
  });
}

Entry previous_entry(const model::Relocation& relocation, const model::DataLocation& location) {
  return {.workload = relocation.volume,
          .kind = Kind::previous,
          .subject = std::string(model::to_text(relocation.action)),
          .host = printable(location.host),
          .value = printable(location.storage)};
}

Entry allow_entry(const std::string& workload, const model::PlanSuppression& suppression) {
  return {.workload = workload,
          .kind = Kind::allow,
          .subject = suppression.code,
          .value = '"' + printable(suppression.reason) + '"',
          .span = suppression.region};
}

std::string to_text(const Entry& entry) {
  const std::string kind(kind_names.at(static_cast<std::size_t>(entry.kind)));
  std::vector columns = {entry.workload, kind,       entry.subject, entry.host,
                         entry.value,    entry.name, entry.site};
  while (columns.back().empty()) columns.pop_back();
  std::ranges::replace(columns, "", empty_column);
  return join(columns, "\t");
}

std::optional<Entry> parse_entry(std::string_view line) {
  auto columns = split(line, "\t");
  const auto is_printable = [](const std::string& column) { return printable(column) == column; };
  if (columns.size() > column_count || !std::ranges::all_of(columns, is_printable)) return std::nullopt;
  columns.resize(column_count);
  std::ranges::replace(columns, empty_column, "");
  const auto kind = std::ranges::find(kind_names, columns[1]);
  if (kind == kind_names.end()) return std::nullopt;
  return Entry{.workload = columns[0],
               .kind = static_cast<Kind>(kind - kind_names.begin()),
               .subject = columns[2],
               .host = columns[3],
               .value = columns[4],
               .name = columns[5],
               .site = columns[6]};
}

}  // namespace herdc::ledger
