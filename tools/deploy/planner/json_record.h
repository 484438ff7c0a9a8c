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
/// containers in `reports`. `locate_volumes` and `merge_records` complete such entries.
Result<Record> migrate_json_record(std::string_view text, const Deployment& cluster,
                                   const HostReports& reports);

/// Returns the hosts on which `record` has only the name of a volume.
Names hosts_with_unlocated_volumes(const Record& record);

/// Gives those volumes on `host` their storage from `listing`, the answer to `HostClient::read_volumes`. If a
/// volume has had several, prefers the one in `next`. Ignores a listing that would make the record invalid.
Record locate_volumes(const Record& record, const std::string& host, std::string_view listing,
                      const ledger::Ledger& next);

}  // namespace herdc::deploy
