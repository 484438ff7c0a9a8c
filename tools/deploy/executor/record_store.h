#pragma once

#include "tools/deploy/executor/identities.h"

namespace herdc::deploy {

/// The deployment record, of which each machine has a copy.
class RecordStore {
 public:
  RecordStore(const Hosts& hosts, KnownHosts& known, const EventSink& emit)
      : hosts_(hosts), known_(known), emit_(emit) {}

  /// Reads and merges each distinct copy. That of `first_host` is always read, because it may have changed
  /// since the hosts were identified. Returns false after an error event.
  bool read(const std::string& first_host);
  const Record& record() const { return record_; }
  /// Returns the machines in the scope that the last deployment lacked.
  const Names& added_hosts() const { return added_hosts_; }

  /// Stores the data that `plan` can create on the hosts in the scope and on `first_host`, before its first
  /// step. Returns false after an error event.
  bool prepare(const Plan& plan, const std::string& first_host);
  /// Returns the text of the record after the finished steps of `plan`.
  std::string next_record(const Plan& plan) const;
  /// Returns whether to store `next`, the result of `next_record`, on a host.
  bool should_store(const std::string& next, const std::string& host, const Plan& plan) const;

 private:
  /// Reads the copy of a host into `records`, unless it is damaged. Adds the host to `outdated` instead if an
  /// earlier herdc has written it. Returns false after an error event.
  bool read_copy(const std::string& host, std::map<std::string, Record>& records, Names& outdated) const;
  /// Drops the unconfirmed data that its host knows never to have been created.
  void drop_unstarted_data(const std::map<std::string, Record>& records);
  /// Returns the first line of the copy that a host had, or "".
  std::string first_line_on(const std::string& host) const;
  /// Returns whether a service that had data on a host has yet to be deployed there.
  bool awaits_data(const std::string& host, const Plan& plan) const;

  const Hosts& hosts_;
  KnownHosts& known_;
  const EventSink& emit_;
  Record latest_;  ///< the copy with the highest serial
  Record record_;
  Names added_hosts_;
  ledger::Ledger inherited_;  ///< that of `record_` before `prepare`
};

}  // namespace herdc::deploy
