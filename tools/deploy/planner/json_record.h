#pragma once

#include "tools/deploy/planner/record.h"
#include "tools/deploy/planner/report.h"

/// The migration of the deployment record that herdc 1.0.0 at 5edef2a67 and its playbook wrote. Its body is a
/// JSON object, and has no ledger.
namespace herdc::deploy {

/// Returns whether `text` has that format, which does not mean that it is intact.
bool is_json_record(std::string_view text);

/// Converts such a record for a deployment of `cluster`. Fails on damage or an invalid name.
///
/// A workload gets the entries of its deployed sources, which the record has unless the playbook wrote it. If
/// they are missing or no longer compile, only the names of its volumes are known, and the mounts of the
/// containers in `reports`. `merge_records` completes such entries.
Result<Record> migrate_json_record(std::string_view text, const Deployment& cluster,
                                   const HostReports& reports);

}  // namespace herdc::deploy
