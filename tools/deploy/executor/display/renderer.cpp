#include "tools/deploy/executor/display/renderer.h"

#include <fmt/format.h>

#include <algorithm>
#include <csignal>
#include <ostream>

#include "compiler/support/base/json.h"
#include "compiler/support/base/text.h"
#include "compiler/support/base/utf8.h"
#include "compiler/support/platform/process.h"
#include "tools/deploy/executor/display/status_details.h"
#include "tools/deploy/executor/display/table.h"

namespace herdc::deploy {
namespace {

constexpr std::string_view bold = "1", red = "31", green = "32", yellow = "33", cyan = "36";
constexpr std::size_t status_width = 120;

/// In the order of `Event::Type`. An `activity` is never written as JSON.
constexpr std::array event_names = {"phase",  "change",  "progress", "waiting", "done",   "log",
                                    "output", "finding", "note",     "error",   "summary"};

json::Value to_json(const Event& event) {
  json::Value::Object object{{"event", event_names.at(static_cast<std::size_t>(event.type))},
                             {"message", event.message}};
  if (!event.host.empty()) object["host"] = event.host;
  if (!event.resource.empty()) object["resource"] = event.resource;
  if (!event.details.empty()) {
    object["details"] = json::Value::Array(event.details.begin(), event.details.end());
  }
  return object;
}

json::Value to_json(const StatusRow& row) {
  json::Value::Object object{{"host", row.host},
                             {"service", row.service},
                             {"health", row.health},
                             {"version", row.version},
                             {"drift", json::Value::Array(row.drift.begin(), row.drift.end())}};
  if (!row.scheduler.empty()) object["scheduler"] = row.scheduler;
  add_details_as_json(row, object);
  const auto or_null = [](const std::string& time) { return time.empty() ? json::Value() : time; };
  if (row.is_job) {
    object.insert({{"last_run", or_null(row.last_run)},
                   {"last_success", or_null(row.last_success)},
                   {"next_run", or_null(row.next_run)}});
  }
  if (!row.backup.empty()) object.insert({{"backup", row.backup}, {"backup_role", row.backup_role}});
  if (!row.last_backup.empty()) object["last_backup"] = row.last_backup;
  if (const auto restarts = parse_integer(row.restarts)) object["restarts"] = *restarts;
  return object;
}

/// Shortens each "sha256:" digest to its first 12 digits, and removes shell quoting.
std::string simplify(std::string text) {
  text =
      replace_all(text, "sha256:" + std::string(64, '0'), "(to be built)");  // the placeholder of a dry run
  auto parts = split(text, "sha256:");
  for (std::size_t i = 1; i < parts.size(); ++i) {
    parts[i] = std::min(parts[i].find_first_not_of("0123456789abcdef"), parts[i].size()) == 64
                   ? parts[i].erase(12, 52)
                   : "sha256:" + parts[i];
  }
  return replace_all(replace_all(join(parts, ""), "\\ ", " "), "\\,", ",");
}

std::string with_suffix(const std::string& text, std::string_view suffix) {
  return text.empty() ? text : text + std::string(suffix);
}

std::string describe_result(const HistoryEntry& entry) {
  if (entry.result.empty()) return "unfinished";
  return entry.health == "unhealthy" ? entry.health : entry.result;
}

/// Returns the main table of `herdc status`, without the optional columns that no row needs.
Table status_table(const std::vector<StatusRow>& rows) {
  Table table(rows.size() + 1);
  const auto add_column = [&](const std::string& title, const auto& cell_of) {
    table.front().push_back(title);
    for (std::size_t i = 0; i < rows.size(); ++i) table[i + 1].push_back(std::invoke(cell_of, rows[i]));
  };
  Names schedulers;
  for (const auto& row : rows) schedulers.insert(row.scheduler);
  schedulers.erase("");
  add_column("HOST", &StatusRow::host);
  add_column("SERVICE", &StatusRow::service);
  add_column("HEALTH", &StatusRow::health);
  add_column("VERSION", &StatusRow::version);
  if (std::ranges::any_of(rows, [](const auto& row) { return !row.restarts.empty(); })) {
    add_column("RESTARTS", &StatusRow::restarts);
  }
  if (schedulers.size() > 1) add_column("SCHEDULER", &StatusRow::scheduler);
  add_column("DRIFT", [](const StatusRow& row) {
    auto text = row.drift.empty() ? "none" : replace_all(simplify(row.drift.front()), "\n", " ");
    if (row.drift.size() > 1) text += fmt::format(" (and {} more)", row.drift.size() - 1);
    return text;
  });
  return table;
}

/// Strings with the hosts that have each, in the order of their first occurrence.
class HostsByText {
 public:
  void add(const std::string& text, const std::string& host) {
    const auto [entry, is_new] = positions_.try_emplace(text, entries.size());
    if (is_new) entries.push_back({text, {}});
    entries[entry->second].second.push_back(host);
  }

  std::vector<std::pair<std::string, std::vector<std::string>>> entries;

 private:
  std::map<std::string, std::size_t> positions_;
};

/// Returns what a change consists of, without the values, which may differ between hosts. The first two words
/// of a detail name its subject, as in "env ID: 1 -> 2" and "add: --ip 10.0.0.1".
std::vector<std::string> outline_of(const Event& change) {
  std::vector outline = {change.resource, change.message};
  for (const auto& detail : change.details) {
    outline.push_back(detail.substr(0, detail.find(' ', detail.find(' ') + 1)));
  }
  return outline;
}

/// Returns the details of changes with the same outline. Those that differ between the hosts name theirs.
std::vector<std::string> merge_details(const std::vector<const Event*>& changes, bool shows_all) {
  constexpr std::size_t max_variants = 3;
  std::vector<std::string> lines;
  for (std::size_t i = 0; i < changes.front()->details.size(); ++i) {
    HostsByText variants;
    for (const auto* change : changes) variants.add(simplify(change->details[i]), change->host);
    const auto count = variants.entries.size();
    if (count > max_variants && !shows_all) {
      const auto& [text, hosts] = variants.entries.front();
      lines.push_back(
          fmt::format("{} (on {}; --verbose shows {} other values)", text, list_hosts(hosts), count - 1));
      continue;
    }
    for (const auto& [text, hosts] : variants.entries) {
      lines.push_back(count == 1 ? text : fmt::format("{} (on {})", text, list_hosts(hosts)));
    }
  }
  return lines;
}

std::string work_line(const Event& event) {
  return fmt::format("  {}{}: {}{}", with_suffix(event.host, "  "), simplify(event.resource),
                     event.type == Event::Type::waiting ? "waiting: " : "", event.message);
}

}  // namespace

Renderer::Renderer(std::ostream& out, std::ostream& err, Style style) : out_(out), err_(err), style_(style) {
  ticker_ = std::jthread([this](const std::stop_token& stop) {
    std::condition_variable_any stopped;
    std::unique_lock lock(mutex_);
    while (!stopped.wait_for(lock, stop, std::chrono::milliseconds(200),
                             [&] { return stop.stop_requested(); })) {
      print_slow_waits();
      if (style_.is_live) draw_live_lines();
    }
  });
}

Renderer::~Renderer() {
  flush();
}

void Renderer::set_hosts(const std::vector<Deployment::Host>& hosts) {
  const std::lock_guard lock(mutex_);
  for (const auto& host : hosts) addresses_[host.name] = host.ssh.host;
}

void Renderer::print(const Event& event) {
  if (event.type == Event::Type::log && (!style_.is_verbose || event.message.empty())) return;
  const std::lock_guard lock(mutex_);
  if (event.type == Event::Type::activity) return waits_.update(event, Clock::now());
  if (event.type == Event::Type::phase) waits_.begin_section();
  if (style_.is_json) {
    out_ << json::write_line(to_json(event)) << std::flush;
    return;
  }

  if (event.type == Event::Type::error) {
    std::erase_if(work_, [&](const auto& entry) {
      const auto& [host, resource] = entry.first;
      return host == event.host && (event.resource.empty() || resource == event.resource);
    });
  }
  if (const auto shown = repeats_.filter(event)) print_text(*shown);
}

void Renderer::flush() {
  const std::lock_guard lock(mutex_);
  work_.clear();
  erase_live_lines();
  print_held_events();
}

void Renderer::print_slow_waits() {
  const auto now = Clock::now();
  const auto lines =
      style_.is_live ? waits_.take_terminal_lines(now, !work_.empty()) : waits_.take_log_lines(now);
  if (!lines.empty()) print_held_events();
  for (const auto& line : lines) write(err_, line);
}

void Renderer::print_text(const Event& event) {
  using enum Event::Type;
  const auto previous = std::exchange(previous_, event.type);
  if (event.type != previous) print_held_events();
  if (event.type != error && event.type != finding) print_repeats();
  if (event.type == phase || event.type == summary) work_.clear();
  const auto text = with_suffix(event.host, ": ") + with_suffix(event.resource, ": ") + event.message;
  switch (event.type) {
    case change:
      return changes_.push_back(event);
    case phase:
      return write(out_, text, bold);
    case log:
      return write(out_, event.message, "", "    " + with_suffix(event.host, " | "));
    case output:
      write(out_, event.message);
      if (!out_) std::raise(SIGTERM);  // the pipe is closed, as in `herdc logs --follow | head`
      return;
    case finding:
      return write(err_, event.message);
    case note:
      if (previous != note) write(out_, previous == change ? "Manual steps:" : "\nManual steps:", yellow);
      return notes_.push_back(event.remark);
    case error:
      write(err_, "error: " + replace_all(trim(text, "\n"), "\n", "\n    "), red);
      for (const auto& detail : event.details) write(err_, detail, "", "    ");
      return;
    case summary:
      write(out_, (previous == change ? "" : "\n") + text);
      for (const auto& detail : event.details) write(out_, detail, "", "  ");
      return;
    default:
      return print_work(event);
  }
}

void Renderer::print_work(const Event& event) {
  const auto [entry, is_new] = work_.try_emplace({event.host, event.resource}, Work{event, Clock::now()});
  auto& work = entry->second;
  if (event.type == Event::Type::progress) {
    if (!style_.is_live && (is_new || work_line(work.latest) != work_line(event))) {
      write(out_, work_line(event) + "...");
    }
    work.latest = event;
    return;
  }
  auto facts = event.details;
  facts.push_back(fmt::format("{:.1f} s", std::chrono::duration<double>(Clock::now() - work.start).count()));
  work_.erase(entry);
  if (event.type == Event::Type::waiting) return write(out_, work_line(event), cyan);
  write(out_, fmt::format("{} ({})", work_line(event), join(facts, ", ")), green);
}

void Renderer::print_held_events() {
  print_changes();
  print_notes();
  print_repeats();
}

void Renderer::print_repeats() {
  for (const auto& event : repeats_.take_repeats()) {
    const bool is_error = event.type == Event::Type::error;
    write(err_, (is_error ? "error: " : "") + event.message, is_error ? red : "");
  }
}

void Renderer::print_changes() {
  if (changes_.empty()) return;
  std::map<std::vector<std::string>, std::vector<const Event*>> by_outline;
  for (const auto& change : changes_) by_outline[outline_of(change)].push_back(&change);
  write(out_, "\n");
  for (const auto& change : changes_) {
    const auto similar = by_outline.extract(outline_of(change));
    if (!similar) continue;  // it was listed with an earlier change
    std::vector<std::string> hosts;
    for (const auto* one : similar.mapped()) hosts.push_back(one->host);
    const auto& action = change.message;
    const auto [symbol, color] = action == "add" || action == "run" ? std::pair('+', green)
                                 : action == "remove"               ? std::pair('-', red)
                                                                    : std::pair('~', yellow);
    write(out_, fmt::format("{} {}: {} on {}", symbol, change.resource, action, list_hosts(hosts)), color);
    for (const auto& line : merge_details(similar.mapped(), style_.is_verbose)) write(out_, line, "", "    ");
  }
  write(out_, "\n");
  changes_.clear();
}

// All hosts are named, because each needs the step.
void Renderer::print_notes() {
  HostsByText steps;
  for (const auto& note : std::exchange(notes_, {})) steps.add(note.text, note.host);
  for (const auto& [text, hosts] : steps.entries) {
    write(out_, with_suffix(join(hosts, ", "), ": ") + text, yellow, "  ");
  }
}

void Renderer::write(std::ostream& stream, std::string_view text, std::string_view color,
                     std::string_view indent) {
  if (text.empty()) return;
  erase_live_lines();
  if (text.ends_with('\n')) text.remove_suffix(1);
  for (const auto& line : split(text, "\n")) {
    const auto safe = printable_line(std::string(indent) + line);
    stream << (style_.has_color && !color.empty() ? fmt::format("\033[{}m{}\033[0m\n", color, safe)
                                                  : safe + "\n");
  }
  stream.flush();
}

void Renderer::erase_live_lines() {
  if (live_lines_ > 0) out_ << fmt::format("\r\033[{}A\033[J", std::exchange(live_lines_, 0)) << std::flush;
}

// Lines that wrap or scroll off the screen could not be erased again.
void Renderer::draw_live_lines() {
  erase_live_lines();
  const auto now = Clock::now();
  std::vector<std::string> lines;
  for (const auto& [subject, work] : work_) {
    const auto seconds = std::chrono::duration_cast<std::chrono::seconds>(now - work.start).count();
    lines.push_back(fmt::format("{} ({} s)", work_line(work.latest), seconds));
  }
  std::ranges::move(waits_.live_lines(now, !work_.empty()), std::back_inserter(lines));

  const auto [rows, columns] = platform::terminal_size();
  for (const auto& text : lines) {
    const bool is_full = live_lines_ + 3 > rows;  // keeps a row for "and N more", and one for the cursor
    const auto line = is_full ? fmt::format("  and {} more", lines.size() - live_lines_) : printable(text);
    out_ << utf8::fit(line, columns - 1) << '\n' << std::flush;
    ++live_lines_;
    if (is_full) break;
  }
}

void Renderer::print_status(const std::vector<StatusRow>& rows) {
  flush();
  const std::lock_guard lock(mutex_);
  if (style_.is_json) {
    json::Value::Array services;
    for (const auto& row : rows) services.push_back(to_json(row));
    out_ << json::write(json::Value::Object{{"version", 1}, {"services", std::move(services)}});
    return;
  }
  const auto listed = without_backup_jobs(rows);
  const auto merged = merge_unexamined(listed, addresses_);
  const auto lines = lay_out(status_table(merged), status_width);
  for (std::size_t i = 0; i < lines.size(); ++i) {
    write(out_, lines[i], i == 0 || merged[i - 1].is_fine() ? "" : yellow);
  }

  Table runs = {{"HOST", "JOB", "LAST RUN", "LAST SUCCESS", "NEXT RUN"}};
  for (const auto& row : listed) {
    if (row.is_job) runs.push_back({row.host, row.service, row.last_run, row.last_success, row.next_run});
  }
  const auto write_table = [&](Table table, std::string_view color = "") {
    if (table.size() > 1) write(out_, "\n" + join(lay_out(std::move(table), status_width), "\n"), color);
  };
  write_table(std::move(runs));
  write_table(backups_table(rows));
  write_table(usage_table(rows));
  write_table(unreferenced_table(rows), yellow);
  write_table(warnings_table(rows), yellow);
  write_table(failed_checks_table(rows), yellow);
}

void Renderer::print_history(const History& history) {
  flush();
  const std::lock_guard lock(mutex_);
  if (style_.is_json) {
    json::Value::Array entries;
    for (const auto& entry : history) entries.push_back(to_json(entry));
    out_ << json::write(json::Value::Object{{"version", 1}, {"entries", std::move(entries)}});
    return;
  }
  Table table = {{"ENTRY", "USER", "COMMIT", "RESULT", "COMMAND"}};
  for (const auto& entry : history) {
    table.push_back({entry.id, entry.user + "@" + entry.machine,
                     entry.commit.substr(0, 12) + (entry.is_modified ? "-dirty" : ""), describe_result(entry),
                     entry.command + (entry.restores.empty() ? "" : " (to " + entry.restores + ")")});
  }
  const auto lines = lay_out(std::move(table), SIZE_MAX);
  for (std::size_t i = 0; i < lines.size(); ++i) {
    write(out_, lines[i], i == 0 || describe_result(history[i - 1]) == "succeeded" ? "" : yellow);
  }
}

std::string printable_line(std::string_view line) {
  while (line.ends_with('\r')) line.remove_suffix(1);
  auto columns = split(line, "\t");
  for (auto& column : columns) column = printable(column);
  return join(columns, "\t");
}

std::string format_size(std::uint64_t bytes) {
  return fmt::format("{:.1f} MB", static_cast<double>(bytes) / 1e6);
}

std::string list_hosts(const std::vector<std::string>& hosts) {
  Names seen;
  std::vector<std::string> unique;
  for (const auto& host : hosts) {
    if (seen.insert(host).second) unique.push_back(host);
  }
  return unique.size() <= backend::max_listed_names
             ? join(unique, ", ")
             : fmt::format("{} and {} more hosts", unique.front(), unique.size() - 1);
}

}  // namespace herdc::deploy
