#pragma once

#include "tools/deploy/executor/host_history.h"
#include "tools/deploy/executor/identities.h"
#include "tools/deploy/executor/image_archives.h"
#include "tools/deploy/executor/revisions.h"
#include "tools/deploy/planner/new_images.h"

/// One run of a command that changes hosts, from taking their locks to releasing them.
namespace herdc::deploy {

/// Decides whether images may be put into service. Returns false after an error event.
using ImageCheck = std::function<bool(const NewImages&, ImageArchives&)>;

/// What the hosts say about the version that they run.
struct DeployedVersion {
  Words revisions;  ///< see revisions.h
  History history;
};

/// The inputs of `deploy` other than the hosts. Its functions let the caller ask the user and check images.
struct Request {
  Identities identities;           ///< the result of `identify_hosts`
  const Target* target = nullptr;  ///< null for a maintenance command
  std::string directory = {};      ///< see `ImageArchives`
  ImageSuppliers suppliers = {};
  ImageCheck admit = {};  ///< required if the command can start a new image
  bool is_dry_run = false;
  /// Is called after the planned changes have been reported, and before the first is made.
  std::function<bool()> confirm = [] { return true; };
  /// Asks the user a question that arises during a step, such as whether to restore the backup that it found.
  std::function<bool(const std::string& question)> ask = [](const std::string&) { return true; };
  HistoryEntry entry = {};  ///< is added to the history, unless a maintenance command changes nothing
  std::string builds = {};  ///< the lines of the signed builds, which are stored with the record
  /// Receives the complete entry, if the command has started to change something.
  std::function<void(const HistoryEntry&)> on_recorded = [](const HistoryEntry&) {};
  std::string own_record = {};  ///< what `keep_record` has last received on this machine
  /// Receives the text of the deployment record, after a deployment that may have changed it.
  std::function<void(const std::string& record)> keep_record = [](const std::string&) {};
  /// Receives the result of `images_in_service`, whatever the outcome is.
  std::function<void(const Names& images)> on_ended = [](const Names&) {};
  std::optional<Maintenance> maintenance = {};  ///< is carried out instead of a deployment
  /// If set, receives the revisions of the hosts before any secret is sent. A failure refuses the deployment.
  std::function<Status(const Words& deployed)> check_ancestry = {};
  /// Required with `check_ancestry`, and called once that has passed, on another thread.
  std::function<Result<NextRevision>(const Words& deployed)> describe_checkout = {};
  /// If set, returns the findings of `herdc plan` other than the conflicts of the ledger. It is not called
  /// for the first deployment, or if nothing changes.
  std::function<std::vector<Finding>(const DeployedVersion&)> check_change = {};
  /// Returns the time since the start of the command, without that in which the user has been asked to
  /// confirm.
  std::function<double()> elapsed_seconds = [] { return 0.0; };
};

/// Locks and examines the hosts, plans, executes, updates the deployment record and unlocks, the last two
/// also after a failure or an interrupt. Returns whether the hosts match the source, or could for a dry run,
/// and a deployment has passed its judgement; see planner/judgement.h.
bool deploy(const Hosts& hosts, const Request& request, const EventSink& emit);

}  // namespace herdc::deploy
