#include "tools/deploy/executor/local_history.h"

#include <fmt/format.h>

#include <filesystem>
#include <fstream>

#include "compiler/support/base/hash.h"
#include "compiler/support/platform/random.h"
#include "compiler/support/platform/state_directory.h"
#include "compiler/support/platform/streams.h"

// Each deployment has one file, ID.jsonl. Its first line is the entry, and its second line is the snapshot.
namespace herdc::deploy {
namespace {

constexpr std::string_view entry_suffix = ".jsonl";
constexpr const char* record_file = "record";

Result<std::string> history_directory(const Deployment& cluster, const platform::Environment& environment) {
  const auto state = platform::state_directory(environment);
  if (!state) return state;
  return fmt::format("{}/deployments/{}-{:.16}", *state, cluster.name, sha256(cluster.identity));
}

}  // namespace

LocalHistory::LocalHistory(const Deployment& cluster, const platform::Environment& environment)
    : directory_(history_directory(cluster, environment)) {}

History LocalHistory::entries() const {
  if (!directory_) return {};
  std::vector<std::string> lines;
  std::error_code ignored;
  for (const auto& file : std::filesystem::directory_iterator(*directory_, ignored)) {
    if (file.path().extension() != entry_suffix) continue;
    std::ifstream stream(file.path());
    std::getline(stream, lines.emplace_back());
  }
  return merge_logs(lines);
}

Result<Snapshot> LocalHistory::sources(const HistoryEntry& entry) const {
  const auto text = platform::read_file(file_of(entry).display_path());
  if (!text) return text.failure();
  return parse_snapshot(std::string_view(*text).substr(text->find('\n') + 1));
}

Status LocalHistory::add(const HistoryEntry& entry, const Snapshot& sources) const {
  if (auto created = create_directory(); !created) return created;
  const auto text = json::write_line(to_json(entry)) + write_snapshot(sources);
  if (auto written = platform::replace_file(file_of(entry), text); !written) return written;

  const auto all = entries();
  std::error_code ignored;
  for (std::size_t i = 0; i + max_entries < all.size(); ++i) {
    std::filesystem::remove(file_of(all[i]).display_path(), ignored);
  }
  return success();
}

std::string LocalHistory::record() const {
  if (!directory_) return "";
  const auto text = platform::read_file(platform::Destination{*directory_, record_file}.display_path());
  return text ? *text : "";
}

Status LocalHistory::keep_record(const std::string& text) const {
  if (auto created = create_directory(); !created) return created;
  return platform::replace_file({*directory_, record_file}, text);
}

std::string LocalHistory::digest_of(const Snapshot& sources) const {
  const auto digest = sha256(write_snapshot(sources));
  return sources.private_files.empty() ? digest : sha256(secret_key() + digest);
}

std::string LocalHistory::secret_key() const {
  const auto fresh = platform::random_hex(64);
  if (!create_directory()) return fresh;
  const platform::Destination file{*directory_, "key"};
  if (platform::create_file(file, fresh, 0600)) return fresh;
  const auto stored = platform::read_file(file.display_path());
  return stored && stored->size() == fresh.size() ? *stored : fresh;
}

Status LocalHistory::create_directory() const {
  if (!directory_) return directory_.failure();
  if (auto created = platform::make_directories(*directory_); !created) return created;
  std::error_code error;
  std::filesystem::permissions(*directory_, std::filesystem::perms::owner_all, error);
  return error ? Failure{fmt::format("cannot protect `{}`: {}", *directory_, error.message())} : success();
}

platform::Destination LocalHistory::file_of(const HistoryEntry& entry) const {
  return {*directory_, entry.id + std::string(entry_suffix)};
}

}  // namespace herdc::deploy
