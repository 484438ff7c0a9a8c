// The operations of `HostClient` for a host's owner, its lock, the deployment record and the history.

#include "compiler/support/base/text.h"
#include "tools/deploy/executor/host_client.h"

namespace herdc::deploy {
namespace {

/// The limits of a record or a revision, which grow with the project.
constexpr platform::ProgramLimits limits_for_records{.output_bytes = 64u << 20};

remote::File entry_file(const HistoryEntry& entry) {
  return {json::write_line(to_json(entry))};
}

}  // namespace

// --- Ownership and the lock ---

IdentityAnswer HostClient::identify() const {
  // A host outside the scope is not taken over, so it must already belong to this deployment.
  const auto claim = hosts_.scope.hosts.contains(name()) ? hosts_.take_over_option(name()) : Words{};
  const auto answer = call(Duration::query, {concat({{"identify"}, claim, hosts_.claims(name())})});
  if (const auto* identity = answer.report.find<IdentityReport>()) return {answer, *identity};
  return {answer.ok() ? Answer::failure("the host did not report its identity") : Answer(answer)};
}

Answer HostClient::take_over() const {
  return call(Duration::change, {concat({{"take_over"}, hosts_.claims(name())})});
}

Answer HostClient::lock(const Locking& locking) const {
  return call(Duration::locking,
              {concat({{"lock"}, hosts_.take_over_option(name()), {hosts_.lock_owner, locking.breakable}})});
}

Answer HostClient::renew_lock() const {
  return call(Duration::query, {{"renew_lock"}});
}

Answer HostClient::unlock(const Records& records) const {
  remote::Files files;
  if (!records.record.empty()) files["record"] = {records.record};
  if (!records.builds.empty()) files["builds"] = {records.builds};
  if (!records.revision.empty()) files["revision"] = {records.revision};
  if (records.entry) files["entry"] = entry_file(*records.entry);
  return call(Duration::query, {{"unlock"}, std::move(files)});
}

// --- The deployment record and the history ---

TextAnswer HostClient::read_record() const {
  return read({.words = concat({{"record"}, hosts_.claims(name())}), .limits = limits_for_records});
}

Answer HostClient::store_record(const std::string& record) const {
  remote::Files files;
  files["record"] = {record};
  return call(Duration::query, {{"store_record"}, std::move(files)});
}

NamesAnswer HostClient::find_unstarted(const Names& mounts) const {
  return names_answer(read({concat({{"find_unstarted"}, {mounts.begin(), mounts.end()}})}), mounts);
}

TextAnswer HostClient::read_volumes() const {
  return read({{"volumes"}});
}

TextAnswer HostClient::read_revision() const {
  return read({.words = concat({{"revision"}, hosts_.claims(name())}), .limits = limits_for_records});
}

Answer HostClient::store_revision(const std::string& revision) const {
  remote::Files files;
  files["revision"] = {revision};
  return call(Duration::query, {{"store_revision"}, std::move(files)});
}

TextAnswer HostClient::read_history() const {
  return read({{"read_log"}});
}

Answer HostClient::append_to_history(const HistoryEntry& entry) const {
  return call(Duration::query, {{"log_command"}, {{"entry", entry_file(entry)}}});
}

TextAnswer HostClient::read_signed_builds() const {
  return read({{"builds"}});
}

}  // namespace herdc::deploy
