#pragma once

#include <string>
#include <string_view>
#include <vector>

/// The compiler's view of runtime/common/layout.txt, the table of the files that herdc keeps on a host.
namespace herdc::model {

/// Returns the directories and files that contain everything in the table, such as /var/lib/herd and
/// /var/cache/herd. Leaves out the files that are next to a user's volume.
const std::vector<std::string>& herdc_trees();

/// Returns the directory in which a service that herdc or the standard library declares keeps its files.
std::string server_storage(std::string_view service);

/// Returns whether `path` is such a directory or is in one. A path that contains `..` never is.
bool is_server_storage(std::string_view path);

/// Returns whether `path` is the directory in which a deployment publishes the report of a host for the
/// alerts.
bool is_report_directory(std::string_view path);

}  // namespace herdc::model
