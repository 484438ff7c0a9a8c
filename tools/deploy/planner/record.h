#pragma once

#include "tools/deploy/planner/scope.h"

/// The deployment record, in which the hosts keep the ledger that was deployed. The playbook's record.py is
/// its twin, and docs/contributing/internal_formats.md has the format.
namespace herdc::deploy {

/// Pairs of a service or a job, and a host.
using Placements = std::set<std::pair<std::string, std::string>>;

/// What has been deployed. Each machine has a copy; see `merge_records`.
struct Record {
  std::uint32_t serial = 0;  ///< grows with each change, so the highest one is the latest
  /// Also has the old entries of an unfinished change, and the data of removed workloads.
  ledger::Ledger ledger = {};
  std::map<std::string, Names> secrets = {};  ///< the names of those that each host has ever had
  /// The `workload` and `host` entries of the containers that may exist although `ledger` lacks them: those
  /// that an unfinished deployment may have created, and those that have yet to be removed.
  ledger::Ledger possible = {};
  bool is_remembered = false;  ///< no host has a record, so this is the result of `remember_record`

  /// Returns whether a deployment may have left a container of a service on a host.
  bool places(const std::string& service, const std::string& host) const {
    return ledger::runs_on(ledger, service, host) || ledger::runs_on(possible, service, host);
  }
  bool operator==(const Record&) const = default;
};

/// Serializes a record. Its first line is "SERIAL vVERSION DIGEST".
std::string write_record(const Record& record);
/// Parses the result of `write_record`, or "" as an empty record. Fails on damage, an invalid name or a later
/// version. json_record.h reads the oldest format.
Result<Record> parse_record(std::string_view text);
/// Returns whether the first line of `text` has a later version than `write_record` writes.
bool is_from_later_herdc(std::string_view text);

/// What the records of all versions up to this one have in common.
struct RecordEnvelope {
  std::uint32_t serial;
  std::string_view body;  ///< all lines but the first
};
/// Verifies the version and the digest of a record.
Result<RecordEnvelope> open_record(std::string_view text);

/// Combines the records of several hosts, keyed by host, for a deployment of the ledger `next`.
///
/// The result is the latest record, with the secrets and the services' hosts and data of all records. No host
/// can then hide where another one keeps data, or what it has received itself. An entry about a host is
/// outdated if this host's later record lacks it, or if those of the service's new host and of one more do.
/// Unless there is just one record, data is `unconfirmed` if only its own host has the entry.
/// A migrated entry may have the name of its volume in place of its mount point and its storage, which it
/// then takes from `next`.
Record merge_records(const std::map<std::string, Record>& records, const ledger::Ledger& next);

/// Returns what still counts of the deploying machine's copy of a record once no host has one: where the data
/// was. The values that depend on that data, such as the members of an ensemble, do not bind blank hosts.
Record remember_record(Record copy);

/// Adds the containers that deploying `workload` of `next` to `hosts` can create, and their data as
/// `unconfirmed`.
void record_attempt(const ledger::Ledger& next, const std::string& workload, const Names& hosts,
                    Record& record);

/// The workloads that a deployment has updated.
struct Updated {
  std::map<std::string, Names> hosts = {};  ///< on which each is up to date; any for one on a scheduler
  Names completed = {};                     ///< those that are up to date everywhere
  bool is_complete = false;                 ///< whether that is true of all
};

/// Adds the entries of `next` that have been deployed, and drops those that they replace. The data of a
/// removed workload stays until another one has taken it over. `leftovers` are the undeclared containers that
/// may still exist.
void record_updates(const ledger::Ledger& next, const Updated& updated, const Placements& leftovers,
                    Record& record);

}  // namespace herdc::deploy
