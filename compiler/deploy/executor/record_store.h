#pragma once

#include "compiler/deploy/executor/identities.h"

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

  /// Returns the text of the record after the finished steps of `plan`, which has deployed `sources`.
  std::string next_record(const Plan& plan, const Sources& sources) const;
  /// Returns whether to store `next`, the result of `next_record`, on a host.
  bool should_store(const std::string& next, const std::string& host, const Plan& plan) const;

 private:
  /// Returns the first line of the copy that a host had, or "".
  std::string first_line_on(const std::string& host) const;
  /// Returns whether a service that had data on a host has yet to be deployed there.
  bool awaits_data(const std::string& host, const Plan& plan) const;

  const Hosts& hosts_;
  KnownHosts& known_;
  const EventSink& emit_;
  Record record_;
};

}  // namespace herdc::deploy
