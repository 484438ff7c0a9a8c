#include "tools/deploy/planner/history.h"

#include <algorithm>
#include <functional>
#include <ranges>

#include "compiler/support/base/regex.h"

namespace herdc::deploy {
namespace {

constexpr std::size_t max_log_lines = 2000;  // `kept_log_lines` in runtime/deploy/history.sh

constexpr std::pair<const char*, std::string HistoryEntry::*> entry_strings[] = {
    {"id", &HistoryEntry::id},           {"user", &HistoryEntry::user},
    {"machine", &HistoryEntry::machine}, {"command", &HistoryEntry::command},
    {"commit", &HistoryEntry::commit},   {"result", &HistoryEntry::result},
    {"sources", &HistoryEntry::sources}, {"restores", &HistoryEntry::restores},
    {"health", &HistoryEntry::health}};
constexpr std::pair<const char*, bool HistoryEntry::*> entry_flags[] = {
    {"is_modified", &HistoryEntry::is_modified}, {"is_partial", &HistoryEntry::is_partial}};

/// The other strings are only shown.
bool has_valid_names(const json::Value& entry) {
  static const Regex time(R"([0-9T:.Z-]{0,40})"), digest("[0-9a-f]{0,64}");
  return time.matches(entry.text_at("id")) && time.matches(entry.text_at("restores")) &&
         digest.matches(entry.text_at("commit")) && digest.matches(entry.text_at("sources"));
}

}  // namespace

json::Value to_json(const HistoryEntry& entry) {
  json::Value::Object object;
  for (const auto& [key, member] : entry_strings) object[key] = entry.*member;
  for (const auto& [key, member] : entry_flags) object[key] = entry.*member;
  return object;
}

History merge_logs(const std::vector<std::string>& logs) {
  std::map<std::pair<std::string, std::string>, HistoryEntry> entries;
  for (const auto& log : logs) {
    for (const auto line : std::views::split(log, '\n') | std::views::take(max_log_lines)) {
      const auto object = json::parse(std::string_view(line.begin(), line.end()));
      if (!object || object->text_at("id").empty() || !has_valid_names(*object)) continue;
      auto& entry = entries[{object->text_at("id"), object->text_at("machine")}];
      if (!entry.result.empty()) continue;  // the line for a command's end supersedes the one for its start
      for (const auto& [key, member] : entry_strings) entry.*member = object->text_at(key);
      for (const auto& [key, member] : entry_flags) entry.*member = object->is_true_at(key);
    }
  }
  const auto values = entries | std::views::values;
  return {values.begin(), values.end()};
}

const HistoryEntry* previous_deployment(const History& history) {
  const HistoryEntry* current = nullptr;  // the latest deployment
  // If that is a rollback, the search skips back to the deployment that it has restored, which may itself be
  // a rollback. `origin` is the `id` of that deployment until the search has passed it.
  std::string origin;
  for (const auto& entry : history | std::views::reverse) {
    if (entry.sources.empty()) continue;
    if (current == nullptr) {
      current = &entry;
      if (entry.has_succeeded()) origin = entry.restores;
    } else if (!origin.empty()) {
      if (entry.id <= origin) origin = entry.restores;
    } else if (entry.has_succeeded() &&
               (entry.sources != current->sources || (!current->has_succeeded() && !entry.is_partial))) {
      return &entry;
    }
  }
  return nullptr;
}

std::vector<const HistoryEntry*> entries_at(const History& history, const std::string& prefix) {
  std::vector<const HistoryEntry*> found;
  if (!Regex(R"(\d{4}-\d\d-\d\d.*)").matches(prefix)) return found;
  for (const auto& entry : history) {
    if (entry.id.starts_with(prefix)) found.push_back(&entry);
  }
  return found;
}

const HistoryEntry* last_deployment(const History& history) {
  for (const auto& entry : history | std::views::reverse) {
    if (!entry.sources.empty()) return &entry;
  }
  return nullptr;
}

const HistoryEntry* deployment_of(const History& history, const std::string& commit) {
  for (const auto& entry : history | std::views::reverse) {
    if (entry.commit == commit && !entry.is_modified && entry.has_succeeded()) return &entry;
  }
  return nullptr;
}

bool can_be_previous(const History& own, const std::string& id) {
  if (const auto* previous = previous_deployment(own); previous != nullptr && previous->id == id) return true;
  const auto last_success = std::find_if(own.rbegin(), own.rend(), std::mem_fn(&HistoryEntry::has_succeeded));
  return last_success != own.rend() && last_success->id == id;
}

}  // namespace herdc::deploy
