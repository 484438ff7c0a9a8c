#pragma once

#include "compiler/support/base/json.h"
#include "tools/deploy/executor/display/table.h"
#include "tools/deploy/planner/status.h"

/// The backups, the results of the checks and the usage in the output of `herdc status`.
namespace herdc::deploy {

/// Formats a size in the units of the language, such as "1.5GiB".
std::string format_bytes(std::int64_t bytes);

/// Each returns a table that has only its heading if no row has such details.
Table backups_table(const std::vector<StatusRow>& rows);
Table failed_checks_table(const std::vector<StatusRow>& rows);
Table warnings_table(const std::vector<StatusRow>& rows);
Table unreferenced_table(const std::vector<StatusRow>& rows);
Table usage_table(const std::vector<StatusRow>& rows);

/// Returns the rows without the jobs that `backups_table` covers. A job that is not fine keeps its row.
std::vector<StatusRow> without_backup_jobs(std::vector<StatusRow> rows);

/// Adds the members `failed_checks`, `warnings`, `unreferenced` and `usage` to the JSON object of a row,
/// unless they would be empty.
void add_details_as_json(const StatusRow& row, json::Value::Object& object);

}  // namespace herdc::deploy
