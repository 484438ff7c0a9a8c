#include "compiler/deploy/executor/renderer.h"

#include <fmt/format.h>

#include <algorithm>
#include <csignal>
#include <ostream>

#include "compiler/support/base/json.h"
#include "compiler/support/base/text.h"
#include "compiler/support/base/utf8.h"
#include "compiler/support/platform/process.h"

namespace herdc::deploy {
namespace {

constexpr std::string_view bold = "1", red = "31", green = "32", yellow = "33", cyan = "36";

/// In the order of `Event::Type`.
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
  if (!row.usage.empty()) object["usage"] = row.usage;
  const auto or_null = [](const std::string& time) { return time.empty() ? json::Value() : time; };
  if (row.is_job) {
    object.insert({{"last_run", or_null(row.last_run)},
                   {"last_success", or_null(row.last_success)},
                   {"next_run", or_null(row.next_run)}});
  }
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

/// Appends a column to the `lines` of a table, of which the first is its heading.
void append_column(std::vector<std::string>& lines, const std::string& title,
                   const std::function<std::string(std::size_t row)>& cell) {
  std::vector cells = {title};
  for (std::size_t row = 0; row + 1 < lines.size(); ++row) {
    cells.push_back(cell(row).empty() ? "-" : printable(cell(row)));
  }
  // A longer cell only shifts the rest of its own line, or else one host could inflate all lines.
  constexpr std::size_t max_width = 80;
  const auto width = std::min(std::ranges::max(cells, {}, &std::string::size).size(), max_width);
  for (std::size_t i = 0; i < cells.size(); ++i) lines[i] += fmt::format("{:{}}  ", cells[i], width);
}

std::string work_line(const Event& event) {
  return fmt::format("  {}{}: {}{}", with_suffix(event.host, "  "), simplify(event.resource),
                     event.type == Event::Type::waiting ? "waiting: " : "", event.message);
}

}  // namespace

Renderer::Renderer(std::ostream& out, std::ostream& err, Style style) : out_(out), err_(err), style_(style) {
  if (!style.is_live) return;
  ticker_ = std::jthread([this](const std::stop_token& stop) {
    std::condition_variable_any stopped;
    std::unique_lock lock(mutex_);
    while (!stopped.wait_for(lock, stop, std::chrono::milliseconds(200),
                             [&] { return stop.stop_requested(); })) {
      draw_live_lines();
    }
  });
}

Renderer::~Renderer() {
  flush();
}

void Renderer::print(const Event& event) {
  if (event.type == Event::Type::log && (!style_.is_verbose || event.message.empty())) return;
  const std::lock_guard lock(mutex_);
  if (!style_.is_json) return print_text(event);
  out_ << json::write_line(to_json(event)) << std::flush;
}

void Renderer::flush() {
  const std::lock_guard lock(mutex_);
  work_.clear();
  erase_live_lines();
  print_changes();
}

void Renderer::print_text(const Event& event) {
  using enum Event::Type;
  const auto previous = std::exchange(previous_, event.type);
  if (event.type == change) return changes_.push_back(event);
  print_changes();
  if (event.type == phase || event.type == summary) work_.clear();
  const auto text = with_suffix(event.host, ": ") + with_suffix(event.resource, ": ") + event.message;
  switch (event.type) {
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
      return write(out_, text, yellow, "  ");
    case error:
      work_.erase(event.host);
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
  const auto [entry, is_new] = work_.try_emplace(event.host, Work{event, Clock::now()});
  auto& work = entry->second;
  if (event.type == Event::Type::progress) {
    // The details change quickly, as a count of bytes does, so only a live line shows them.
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

void Renderer::print_changes() {
  if (changes_.empty()) return;
  const auto key_of = [](const Event& change) {
    return std::tie(change.resource, change.message, change.details);
  };
  std::map<decltype(key_of(changes_.front())), std::vector<std::string>> hosts;
  for (const auto& change : changes_) hosts[key_of(change)].push_back(change.host);
  write(out_, "\n");
  for (const auto& change : changes_) {
    const auto equal = hosts.extract(key_of(change));
    if (!equal) continue;  // it was listed with an earlier, equal change
    const auto& action = change.message;
    const auto [symbol, color] = action == "add" || action == "run" ? std::pair('+', green)
                                 : action == "remove"               ? std::pair('-', red)
                                                                    : std::pair('~', yellow);
    write(out_, fmt::format("{} {}: {} on {}", symbol, change.resource, action, list_hosts(equal.mapped())),
          color);
    for (const auto& detail : change.details) write(out_, simplify(detail), "", "    ");
  }
  write(out_, "\n");
  changes_.clear();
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
  const auto [rows, columns] = platform::terminal_size();
  for (const auto& [host, work] : work_) {
    const bool is_full = live_lines_ + 3 > rows;  // keeps a row for "and N more", and one for the cursor
    const auto seconds = std::chrono::duration_cast<std::chrono::seconds>(Clock::now() - work.start).count();
    const auto line = is_full ? fmt::format("  and {} more", work_.size() - live_lines_)
                              : printable(fmt::format("{} ({} s) {}", work_line(work.latest), seconds,
                                                      join(work.latest.details, ", ")));
    out_ << utf8::fit(line, columns - 1) << '\n' << std::flush;
    ++live_lines_;
    if (is_full) break;
  }
}

void Renderer::print_status(const std::vector<StatusRow>& rows) {
  const std::lock_guard lock(mutex_);
  if (style_.is_json) {
    json::Value::Array services;
    for (const auto& row : rows) services.push_back(to_json(row));
    out_ << json::write(json::Value::Object{{"version", 1}, {"services", std::move(services)}});
    return;
  }
  std::vector<std::string> lines(rows.size() + 1);
  const auto add_column = [&](const std::string& title, std::string StatusRow::* member) {
    append_column(lines, title, [&](std::size_t row) { return rows[row].*member; });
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
  if (std::ranges::any_of(rows, [](const auto& row) { return !row.usage.empty(); })) {
    add_column("USAGE", &StatusRow::usage);
  }
  if (schedulers.size() > 1) add_column("SCHEDULER", &StatusRow::scheduler);
  if (std::ranges::any_of(rows, &StatusRow::is_job)) {
    add_column("LAST RUN", &StatusRow::last_run);
    add_column("LAST SUCCESS", &StatusRow::last_success);
    add_column("NEXT RUN", &StatusRow::next_run);
  }
  write(out_, lines.front() + "DRIFT");
  for (std::size_t i = 0; i < rows.size(); ++i) {
    const auto& drift = rows[i].drift;
    auto text = drift.empty() ? "none" : replace_all(simplify(drift.front()), "\n", " ");
    if (drift.size() > 1) text += fmt::format(" (and {} more)", drift.size() - 1);
    write(out_, lines[i + 1] + text, rows[i].is_fine() ? "" : yellow);
  }
}

void Renderer::print_history(const History& history) {
  const std::lock_guard lock(mutex_);
  if (style_.is_json) {
    json::Value::Array entries;
    for (const auto& entry : history) entries.push_back(to_json(entry));
    out_ << json::write(json::Value::Object{{"version", 1}, {"entries", std::move(entries)}});
    return;
  }
  std::vector<std::string> lines(history.size() + 1);
  append_column(lines, "ENTRY", [&](std::size_t i) { return history[i].id; });
  append_column(lines, "USER", [&](std::size_t i) { return history[i].user + "@" + history[i].machine; });
  append_column(lines, "COMMIT", [&](std::size_t i) {
    return history[i].commit.substr(0, 12) + (history[i].is_modified ? "-dirty" : "");
  });
  append_column(lines, "RESULT",
                [&](std::size_t i) { return history[i].result.empty() ? "unfinished" : history[i].result; });
  write(out_, lines.front() + "COMMAND");
  for (std::size_t i = 0; i < history.size(); ++i) {
    const auto& entry = history[i];
    const auto origin = entry.restores.empty() ? "" : " (to " + entry.restores + ")";
    write(out_, lines[i + 1] + printable(entry.command + origin), entry.has_succeeded() ? "" : yellow);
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
  return hosts.size() <= backend::max_listed_names
             ? join(hosts, ", ")
             : fmt::format("{} and {} more hosts", hosts.front(), hosts.size() - 1);
}

}  // namespace herdc::deploy
