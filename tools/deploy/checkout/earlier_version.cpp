#include "tools/deploy/checkout/earlier_version.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <ranges>

#include "compiler/formats/artifact/advice.h"
#include "compiler/support/base/overlay_file_system.h"
#include "compiler/support/base/text.h"
#include "compiler/support/platform/git.h"
#include "compiler/support/platform/git_process.h"
#include "tools/deploy/planner/eviction.h"

namespace herdc::deploy {
namespace {

/// The number of later versions of herd.lock that are read. The first one normally has what a deployment
/// added.
constexpr std::size_t max_later_locks = 10;

Result<const HistoryEntry*> find_only_entry(const History& history, const std::string& prefix) {
  const auto found = entries_at(history, prefix);
  if (found.size() == 1) return found.front();
  return Failure{fmt::format("`{}` matches {} of `herdc history`", prefix,
                             found.empty() ? "no entry" : "several entries")};
}

Result<const HistoryEntry*> select_entry(const History& history, const std::string& wanted) {
  if (wanted.empty()) {
    if (const auto* previous = previous_deployment(history)) return previous;
    return Failure{"the history has no earlier successful deployment; use `--to COMMIT`"};
  }
  if (!entries_at(history, wanted).empty()) return find_only_entry(history, wanted);
  return Failure{
      fmt::format("`--to`: `{}` is neither an entry of `herdc history` nor a commit of this clone", wanted)};
}

/// Returns the subject of `commit` if it is HEAD or one of its ancestors. Any other commit may be unreviewed.
std::optional<std::string> subject_in_history(const std::string& commit, const std::string& root,
                                              platform::Environment& environment) {
  const auto repository = platform::GitRepository::open(root, environment);
  // An abbreviation could also be the name of a branch.
  if (!repository || platform::commit_id(root, commit, environment) != commit) return std::nullopt;
  if ((*repository)->run({"merge-base", "--is-ancestor", commit, "HEAD"}).exit_code != 0) return std::nullopt;
  const auto log = (*repository)->run({"log", "--no-show-signature", "-1", "--format=%s", commit, "--"});
  return printable(trim(log.output, "\n"));
}

/// Explains how to return to an entry of the hosts' history of which this machine has no copy.
///
/// Its commit is never used without being named by the user. A host could choose one in which it still gets a
/// secret, and the probe would send today's value before any confirmation.
Failure explain_missing_copy(const HistoryEntry& entry, const std::string& root,
                             platform::Environment& environment) {
  if (entry.sources.empty()) {
    return {printable(fmt::format("{} has deployed no changes; it was `{}`", entry.id, entry.command))};
  }
  const auto deployment =
      printable(fmt::format("deployment {} by {}@{}", entry.id, entry.user, entry.machine));
  if (entry.commit.empty() || entry.is_modified) {
    return {
        fmt::format("{} was made from uncommitted files, and this machine has no copy of them; "
                    "roll back on the machine that made it, or pass `--to COMMIT` if they are committed now",
                    deployment)};
  }
  const auto subject = subject_in_history(entry.commit, root, environment);
  if (!subject) {
    return {
        fmt::format("the hosts say that {} was made from commit {:.12}, which is not in the history of this "
                    "checkout; pull that commit, or select a reviewed one with `--to COMMIT`",
                    deployment, entry.commit)};
  }
  return {artifact::advice(
      "the hosts say that {} was made from commit {} (\"{}\"); a host can forge the history, "
      "so check that you want that commit, and pass `--to {}`",
      deployment, entry.commit.substr(0, 12), *subject, entry.commit)};
}

std::optional<sema::Lock> parse_valid_lock(std::string_view text) {
  DiagnosticSink ignored;
  auto lock = sema::parse_lock(text, FileId{}, ignored);
  return lock.usable && !lock.conflicted ? std::optional(std::move(lock)) : std::nullopt;
}

/// Returns the versions of herd.lock that the present branch has had since `commit`, oldest first. The
/// commits inside a merged branch do not count, because a review sees only their result.
std::vector<sema::Lock> read_later_locks(const std::string& root, const std::string& commit,
                                         platform::Environment& environment) {
  const auto repository = platform::GitRepository::open(root, environment);
  if (!repository) return {};
  const std::string path(pipeline::lock_file);
  const auto listed =
      (*repository)->run({"rev-list", "--first-parent", "--reverse", commit + "..HEAD", "--", path});
  std::vector<sema::Lock> locks;
  for (const auto& later : split(listed.output, "\n")) {
    if (later.empty() || locks.size() == max_later_locks) break;
    const auto file = (*repository)->run({"cat-file", "blob", later + ":./" + path});
    if (auto lock = parse_valid_lock(file.output)) locks.push_back(std::move(*lock));
  }
  return locks;
}

/// Adds the entries of `later` that `lock` lacks, and that a compilation cannot derive. Builds are not among
/// them, because a build must match its source.
void add_missing_pins(sema::Lock later, sema::Lock& lock) {
  if (lock.project_id.empty()) lock.project_id = later.project_id;
  if (sema::locked_debian_tag(lock).empty()) lock.debian_tag = later.debian_tag;
  lock.bases.merge(later.bases);
  lock.verdicts.merge(later.verdicts);
  lock.debs.merge(later.debs);
  lock.addresses.merge(later.addresses);
}

}  // namespace

Result<HistoryEntry> find_own_entry(const std::string& wanted, const History& history, const History& own,
                                    const std::string& root, platform::Environment& environment) {
  const auto entry = select_entry(history, wanted);
  if (!entry) return entry.failure();
  const auto& id = (*entry)->id;
  const auto stored = find_only_entry(own, wanted.empty() ? id : wanted);
  if (!stored) return explain_missing_copy(**entry, root, environment);
  // The hosts' history may point at any entry, so the local one must confirm the choice.
  if (!wanted.empty() || can_be_previous(own, id)) return **stored;
  return Failure{artifact::advice(
      "the hosts say that the previous deployment is {0}, but this machine has made later ones; "
      "a host can forge the history, so check that you want it, and pass `--to {0}`",
      (*stored)->id)};
}

Result<Snapshot> find_sources(const History& history, const std::string& prefix, const LocalHistory& local) {
  const auto entry = find_only_entry(history, prefix);
  if (!entry) return entry.failure();
  const auto own = local.entries();
  if (const auto stored = find_only_entry(own, prefix)) return local.sources(**stored);
  return Failure{
      fmt::format("this machine has no copy of {}; to compare with a commit, use `git diff`", (*entry)->id)};
}

Result<CommittedVersion> open_commit(const std::string& root, const std::string& commit,
                                     const Snapshot& current, std::vector<std::string>& notes,
                                     platform::Environment& environment) {
  auto files = platform::open_revision(root, commit, notes, environment);
  if (!files) return files.failure();
  auto overlay = std::make_unique<OverlayFileSystem>(std::move(*files));
  for (const auto& path : current.private_files) overlay->contents[path] = current.sources.files.at(path);

  const std::string lock_path(pipeline::lock_file);
  auto later_locks = read_later_locks(root, commit, environment);
  const auto text = overlay->read(lock_path, pipeline::max_lock_bytes);
  if (auto lock = text ? parse_valid_lock(*text) : sema::Lock{}; lock && !later_locks.empty()) {
    if (!text) lock->has_open_ports = later_locks.front().has_open_ports;
    for (const auto& later : later_locks) add_missing_pins(later, *lock);
    overlay->contents[lock_path] = sema::write_lock(*lock);
  }
  return CommittedVersion{.files = std::move(overlay), .later_locks = std::move(later_locks)};
}

std::optional<Snapshot> uncommitted_deployment(const LocalHistory& local, const std::string& commit) {
  const auto own = local.entries();
  if (own.empty() || own.back().commit != commit || !own.back().is_modified) return std::nullopt;
  auto snapshot = local.sources(own.back());
  if (!snapshot) return std::nullopt;
  return std::move(*snapshot);
}

Status require_present_hosts(const std::vector<Deployment::Host>& earlier,
                             const std::vector<Deployment::Host>& present,
                             const std::vector<std::string>& allowed) {
  const auto former = former_hosts(earlier, present);
  if (std::ranges::includes(Names(allowed.begin(), allowed.end()), former)) return success();
  return Failure{artifact::advice(
      "that version has hosts that have since been deleted, retired or given another address: {}\n"
      "To leave them out, undo only the unwanted change in the present source, and deploy it.\n"
      "To admit them again and send them the present secrets, pass `--allow-host {}`.",
      fmt::join(former, ", "), fmt::join(former, ","))};
}

}  // namespace herdc::deploy
