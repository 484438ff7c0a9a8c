#include "tools/deploy/executor/display/status_details.h"

#include <fmt/format.h>

#include <array>

#include "compiler/support/base/text.h"

namespace herdc::deploy {
namespace {

std::string format_cpus(std::int64_t thousandths) {
  return fmt::format("{:.2f}", static_cast<double>(thousandths) / 1000);
}

/// Formats a measurement, such as "48MiB of 64MiB (75%)".
std::string describe(const UsageReport& usage) {
  const auto format = usage.name == "cpu" ? format_cpus : format_bytes;
  if (usage.limit == 0) return format(usage.used) + " (no limit)";
  const auto percent = 100 * static_cast<double>(usage.used) / static_cast<double>(usage.limit);
  return fmt::format("{} of {} ({:.0f}%)", format(usage.used), format(usage.limit), percent);
}

/// Formats the measurements of a row that have one name.
std::string usage_cell(const StatusRow& row, std::string_view name) {
  std::vector<std::string> parts;
  for (const auto& usage : row.usage) {
    if (usage.name != name) continue;
    parts.push_back(usage.subject.empty() ? describe(usage) : usage.subject + ": " + describe(usage));
  }
  return join(parts, ", ");
}

json::Value::Object check_as_json(const CheckReport& check) {
  return {{"name", check.name}, {"subject", check.subject}, {"message", check.summary}};
}

/// Returns the time of the last success of a job, or its failure if the last run has failed.
std::string describe_last_run(const StatusRow& job) {
  return job.health == "failed" ? "failed " + job.last_run : job.last_success;
}

}  // namespace

std::string format_bytes(std::int64_t bytes) {
  constexpr std::array units = {"KiB", "MiB", "GiB", "TiB"};
  auto amount = static_cast<double>(bytes) / 1024;
  std::size_t unit = 0;
  for (; amount >= 1024 && unit + 1 < units.size(); ++unit) amount /= 1024;
  return replace_all(fmt::format("{:.1f}", amount), ".0", "") + units.at(unit);
}

Table backups_table(const std::vector<StatusRow>& rows) {
  Table table = {{"HOST", "BACKUP", "LAST SUCCESS", "LAST RESTORE TEST", "NEXT RUN"}};
  for (const auto& backup : rows) {
    if (backup.backup_role != "backup") continue;
    auto last_success = backup.last_success;
    std::string last_test;
    for (const auto& job : rows) {
      if (job.backup != backup.service) continue;
      last_success = std::max(last_success, job.last_backup);  // both start with "YYYY-MM-DD hh:mm:ss UTC"
      if (job.backup_role == "test") last_test = describe_last_run(job);
    }
    table.push_back({backup.host, backup.service, last_success, last_test, backup.next_run});
  }
  return table;
}

std::vector<StatusRow> without_backup_jobs(std::vector<StatusRow> rows) {
  std::erase_if(rows, [](const StatusRow& row) { return !row.backup.empty() && row.is_fine(); });
  return rows;
}

Table failed_checks_table(const std::vector<StatusRow>& rows) {
  Table table = {{"HOST", "SERVICE", "FAILED CHECK", "MESSAGE"}};
  for (const auto& row : rows) {
    for (const auto& check : row.failed_checks) {
      table.push_back({row.host, row.service, check.name, check.summary});
    }
  }
  return table;
}

Table warnings_table(const std::vector<StatusRow>& rows) {
  Table table = {{"HOST", "SERVICE", "WARNING"}};
  for (const auto& row : rows) {
    for (const auto& check : row.warnings) table.push_back({row.host, row.service, check.summary});
  }
  return table;
}

Table unreferenced_table(const std::vector<StatusRow>& rows) {
  Table table = {{"HOST", "SERVICE", "UNREFERENCED CONNECTION", "TO ALLOW IT"}};
  for (const auto& row : rows) {
    for (const auto& note : row.unreferenced) {
      table.push_back({row.host, row.service, note.subject, note.summary});
    }
  }
  return table;
}

Table usage_table(const std::vector<StatusRow>& rows) {
  Table table = {{"HOST", "SERVICE", "CPUS", "MEMORY", "DISK"}};
  for (const auto& row : rows) {
    if (row.usage.empty()) continue;
    table.push_back(
        {row.host, row.service, usage_cell(row, "cpu"), usage_cell(row, "memory"), usage_cell(row, "disk")});
  }
  return table;
}

void add_details_as_json(const StatusRow& row, json::Value::Object& object) {
  json::Value::Array checks, warnings, connections, measurements;
  for (const auto& check : row.failed_checks) checks.emplace_back(check_as_json(check));
  for (const auto& check : row.warnings) warnings.emplace_back(check_as_json(check));
  for (const auto& note : row.unreferenced) {
    connections.emplace_back(json::Value::Object{{"destination", note.subject}, {"hint", note.summary}});
  }
  for (const auto& usage : row.usage) {
    measurements.emplace_back(json::Value::Object{{"name", usage.name},
                                                  {"subject", usage.subject},
                                                  {"used", usage.used},
                                                  {"limit", usage.limit == 0 ? json::Value() : usage.limit}});
  }
  if (!checks.empty()) object["failed_checks"] = std::move(checks);
  if (!warnings.empty()) object["warnings"] = std::move(warnings);
  if (!connections.empty()) object["unreferenced"] = std::move(connections);
  if (!measurements.empty()) object["usage"] = std::move(measurements);
}

}  // namespace herdc::deploy
