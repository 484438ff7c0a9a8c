#pragma once

#include <map>
#include <optional>

#include "tools/deploy/executor/events.h"
#include "tools/deploy/planner/status.h"

/// Recognizes the failures that have the same cause, so that the text output has each cause once.
namespace herdc::deploy {

/// The name of each host, with the name or the address by which ssh reaches it.
using HostAddresses = std::map<std::string, std::string>;

/// Where something has failed.
struct FailureSite {
  std::string host;
  std::string subject = {};  ///< such as a service; empty for the host itself

  bool operator==(const FailureSite&) const = default;
};

/// Remembers messages. Two have the same cause if they differ only in the name and the address of their host,
/// and in the name of the script that has printed them.
class Causes {
 public:
  explicit Causes(const HostAddresses& addresses) : addresses_(addresses) {}

  /// Returns the site at which the cause of `message` has first occurred, or std::nullopt if it is new.
  std::optional<FailureSite> add(const FailureSite& site, const std::string& message);

 private:
  const HostAddresses& addresses_;
  std::map<std::string, FailureSite> first_sites_;    ///< by cause
  std::map<std::string, std::string> docker_causes_;  ///< the first report that Docker is down, by host
};

/// Selects the errors and warnings about hosts that are printed in full, and summarizes the others.
class RepeatFilter {
 public:
  explicit RepeatFilter(const HostAddresses& addresses)
      : addresses_(addresses), errors_(addresses), warnings_(addresses) {}

  /// Returns the event to print, or std::nullopt if it repeats a cause. If its details list failures of
  /// hosts, the repeats among those are summarized.
  std::optional<Event> filter(Event event);

  /// Returns errors and warnings such as "ops2, ops3: same as on ops1" for the repeats since the last call.
  std::vector<Event> take_repeats();

 private:
  struct Repeat {
    FailureSite site, first;
  };

  /// Returns std::nullopt unless `host` is one of the cluster.
  std::optional<FailureSite> site_of(const std::string& host, const std::string& subject) const;
  std::optional<Event> filter_error(Event event);
  std::optional<Event> filter_warning(Event event);
  Event::Details merge_failures(const Remarks& failures) const;
  static Event::Details describe(const std::vector<Repeat>& repeats);

  const HostAddresses& addresses_;
  Causes errors_, warnings_;
  std::vector<Repeat> repeated_errors_, repeated_warnings_;
  Names unreachable_;  ///< the hosts for which a warning has said why
};

/// Merges the rows of a host that cannot be examined for the same reason. If an earlier host has that reason,
/// the row refers to it.
std::vector<StatusRow> merge_unexamined(const std::vector<StatusRow>& rows, const HostAddresses& addresses);

}  // namespace herdc::deploy
