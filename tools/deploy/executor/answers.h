#pragma once

#include <optional>
#include <set>

#include "tools/deploy/planner/report.h"

/// The results of the operations of `HostClient`. Their plain strings come from a host, and may contain
/// anything.
namespace herdc::deploy {

/// The part of a result that all operations have.
struct Answer {
  int status = -1;                             ///< the exit status, or -1 if there is no valid answer
  std::string log = {};                        ///< or the reason why there is no answer
  std::string problem = {};                    ///< the last `error` of the report, or its `waiting`
  Report::Strings notes = {};                  ///< of all lines of the report
  std::optional<LockReport> lock_holder = {};  ///< set if another deployment has refused the operation
  bool is_claimable = false;                   ///< the host has another owner, but --take-over would claim it
  bool is_unreachable = false;                 ///< no connection to the host can be made

  /// Each returns an outcome that this machine has decided.
  static Answer success() { return {.status = 0}; }
  static Answer failure(std::string reason) { return {.status = 1, .log = std::move(reason)}; }
  static Answer waiting(std::string reason) { return {.status = status_waiting, .log = std::move(reason)}; }

  /// Returns the answer of a command that the transport could not complete.
  static Answer lost(const Failure& failure);

  bool ok() const { return status == 0; }
  bool is_waiting() const { return status == status_waiting; }
  /// Returns whether the outcome is unknown. The operation may then still be running.
  bool is_lost() const { return status < 0; }
  /// Returns the reason why the operation has failed or has to wait.
  std::string reason() const;
};

/// The answer of `identify`.
struct IdentityAnswer : Answer {
  IdentityReport identity = {};  ///< valid if the answer is `ok`
};

/// The answer of an operation that reports any number of resources.
struct ReportAnswer : Answer {
  HostReport report = {};
};

/// The answer of an operation that prints a file.
struct TextAnswer : Answer {
  std::string text = {};  ///< empty unless the answer is `ok`
};

/// The answer of an operation that selects some of the names that it was given.
struct NamesAnswer : Answer {
  std::set<std::string> names = {};  ///< only such as were asked for
};

/// The answer of `find_outdated`.
struct CopiesAnswer : Answer {
  std::vector<SecretCopy> copies = {};  ///< only such as were asked for
};

/// The answer of a service's script. `service` is unset if the script has failed before its report.
struct ServiceAnswer : Answer {
  std::optional<ServiceReport> service = {};
};

/// The state of the routes of one proxy.
struct RoutesAnswer : Answer {
  /// The backends without a healthy server. Unset if the proxy is stopped or does not respond.
  std::optional<Report::Strings> dead = {};
};

/// The answer of `resume`.
struct ResumeAnswer : Answer {
  /// Returns whether a server has failed its health check. It has been enabled nevertheless.
  bool is_rejected() const { return status == 1; }
  /// Returns whether the servers are known to be enabled, and their surge servers to be gone.
  bool has_resumed() const { return ok() || is_rejected(); }
};

/// The answer of `pull`.
struct PullAnswer : Answer {
  std::map<std::string, std::string> missing = {};  ///< why each image was not pulled, by its reference
};

/// The answer of `copy_from`.
struct TransferAnswer : Answer {
  std::int64_t bytes = 0;  ///< that a pass has sent
};

/// What the old host reports about a volume; see `UsageReport`.
struct OfferAnswer : Answer {
  std::int64_t bytes = 0;
  bool is_hidden = false, is_open = false;
};

/// The answer of `count_layers`.
struct LayersAnswer : Answer {
  std::size_t count = 0;  ///< never more than were asked for
};

}  // namespace herdc::deploy
