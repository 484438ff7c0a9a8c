#pragma once

#include "tools/deploy/executor/identities.h"

namespace herdc::deploy {

/// The deployment record, of which each machine has a copy.
class RecordStore {
 public:
  /// `own_copy` is the record after the last deployment from this machine, or "". It counts only if no host
  /// has one.
  RecordStore(const Hosts& hosts, KnownHosts& known, const EventSink& emit, std::string own_copy = {})
      : hosts_(hosts), known_(known), emit_(emit), own_copy_(std::move(own_copy)) {}

  /// Reads and merges each distinct copy. That of `first_host` is always read, because it may have changed
  /// since the hosts were identified. `reports` help to migrate an old one. Returns false after an error
  /// event.
  bool read(const std::string& first_host, const HostReports& reports);
  /// Returns whether `read` has migrated a copy, in which case more reports can improve the result.
  bool has_migrated() const { return !migrated_.empty(); }
  const Record& record() const { return record_; }
  /// Returns the machines in the scope that the last deployment lacked.
  const Names& added_hosts() const { return added_hosts_; }

  /// Stores what `plan` can create on the hosts in the scope and on `first_host`, before its first
  /// step. Returns false after an error event.
  bool prepare(const Plan& plan, const std::string& first_host);
  /// Returns the text of the record after the finished steps of `plan`.
  std::string next_record(const Plan& plan) const;
  /// Returns whether to store `next`, the result of `next_record`, on a host.
  bool should_store(const std::string& next, const std::string& host, const Plan& plan) const;

 private:
  struct UnreadableCopy {
    std::string problem;
    bool is_later = false;  ///< otherwise, it is damaged
  };

  /// Fills `records`, `migrated_` and `unreadable_`. Returns false after an error event.
  bool read_copies(const std::string& first_host, const HostReports& reports,
                   std::map<std::string, Record>& records);
  /// Emits an error for each unreadable copy, and returns whether there was none. One outside the scope
  /// causes only a warning if `has_other_copy`, so that a single host cannot block all deployments.
  bool tolerate_unreadable(bool has_other_copy) const;
  /// Sets `record_` from `own_copy_`, if that is readable.
  void recall();
  /// Asks the hosts for the storage of the volumes that a migrated record has only by name.
  bool locate_migrated_volumes(std::map<std::string, Record>& records) const;
  /// Drops the unconfirmed data that its host knows never to have been created.
  void drop_unstarted_data(const std::map<std::string, Record>& records);
  /// Returns the SHA-256 of the copy that a host had, or "".
  std::string digest_on(const std::string& host) const;
  /// Returns whether a service that had data on a host has yet to be deployed there.
  bool awaits_data(const std::string& host, const Plan& plan) const;

  const Hosts& hosts_;
  KnownHosts& known_;
  const EventSink& emit_;
  const std::string own_copy_;
  Record latest_;  ///< the copy with the highest serial
  Record record_;
  Names added_hosts_;
  Names migrated_;                                    ///< the hosts with a JSON record
  std::map<std::string, UnreadableCopy> unreadable_;  ///< by host; these are never replaced
  ledger::Ledger inherited_;                          ///< that of `record_` before `prepare`
  bool has_warned_ = false;                           ///< of an unreadable `own_copy_`
};

}  // namespace herdc::deploy
