#include "compiler/deploy/planner/report.h"

#include <algorithm>
#include <array>
#include <ranges>

#include "compiler/support/base/json.h"
#include "compiler/support/base/text.h"

namespace herdc::deploy {
namespace {

// Each line, and each item of a list, may become a row of a table, and a string may be repeated in many rows.
constexpr std::size_t max_lines_and_items = 100'000;
constexpr std::size_t max_string_bytes = 8192;

// Both are in the order of their enumeration.
constexpr std::array kind_names = {"host",    "lock",         "files",  "setup", "service", "container",
                                   "members", "certificates", "routes", "image", "agent",   "launcher",
                                   "app",     "job",          "os",     "usage"};
constexpr std::array action_names = {"keep",    "add", "update", "update in place", "reload",   "restart",
                                     "replace", "run", "remove", "provision",       "take over"};

constexpr std::pair<const char*, bool Report::*> flag_members[] = {
    {"running", &Report::running},         {"unfinished", &Report::unfinished},
    {"needs_image", &Report::needs_image}, {"needs_docker", &Report::needs_docker},
    {"claimable", &Report::claimable},     {"is_new", &Report::is_new},
    {"has_data", &Report::has_data},       {"leader", &Report::leader},
    {"is_drained", &Report::is_drained}};
constexpr std::pair<const char*, std::string Report::*> string_members[] = {
    {"resource", &Report::resource},
    {"health", &Report::health},
    {"waiting", &Report::waiting},
    {"error", &Report::error},
    {"service", &Report::service},
    {"image", &Report::image},
    {"record", &Report::record},
    {"architecture", &Report::architecture},
    {"last_run", &Report::last_run},
    {"next_run", &Report::next_run},
    {"last_success", &Report::last_success},
    {"restart_count", &Report::restart_count},
    {"scheduler", &Report::scheduler},
    {"id", &Report::id},
    {"summary", &Report::summary},
    {"token", &Report::token},
    {"user", &Report::user},
    {"machine", &Report::machine},
    {"pid", &Report::pid},
    {"since", &Report::since}};
constexpr std::pair<const char*, Report::Strings Report::*> list_members[] = {
    {"changes", &Report::changes},     {"notes", &Report::notes},         {"linked", &Report::linked},
    {"admits", &Report::admits},       {"drained", &Report::drained},     {"abandons", &Report::abandons},
    {"volumes", &Report::volumes},     {"joining", &Report::joining},     {"leaving", &Report::leaving},
    {"removals", &Report::removals},   {"restarts", &Report::restarts},   {"drift", &Report::drift},
    {"endpoints", &Report::endpoints}, {"addresses", &Report::addresses}, {"hosts", &Report::hosts}};

std::string shortened(std::string text) {
  if (text.size() <= max_string_bytes) return text;
  auto end = max_string_bytes;
  while ((text[end] & 0xC0) == 0x80) {
    --end;  // the start of a character; the JSON parser has checked the UTF-8
  }
  return text.substr(0, end) + "...";
}

std::size_t count_items(const Report& report) {
  std::size_t count = 0;
  for (const auto& [key, member] : list_members) count += (report.*member).size();
  return count;
}

std::optional<Report> parse_line(std::string_view line) {
  const auto object = json::parse(line);
  if (!object) return std::nullopt;
  const auto action_name = object->text_at("action");
  const auto kind = std::ranges::find(kind_names, object->text_at("kind"));
  const auto action =
      action_name.empty() ? action_names.begin() : std::ranges::find(action_names, action_name);
  if (kind == kind_names.end() || action == action_names.end()) return std::nullopt;

  Report report{static_cast<Report::Kind>(kind - kind_names.begin())};
  report.action = static_cast<Report::Action>(action - action_names.begin());
  for (const auto& [key, member] : flag_members) report.*member = object->is_true_at(key);
  for (const auto& [key, member] : string_members) report.*member = shortened(object->text_at(key));
  for (const auto& [key, member] : list_members) {
    report.*member = object->texts_at(key);
    for (auto& item : report.*member) item = shortened(std::move(item));
  }
  return report;
}

}  // namespace

bool Report::is_healthy() const {
  constexpr std::array good = {"healthy", "running", "succeeded", "scheduled", "manual"};
  return std::ranges::find(good, health) != good.end();
}

std::size_t Report::tasks_on(const std::string& name, const std::string& address) const {
  return std::ranges::count_if(hosts, [&](const auto& host) {
    return host == name || host == address || host.starts_with(name + ".") || name.starts_with(host + ".");
  });
}

const Report* HostReport::find(Report::Kind kind, std::string_view resource) const {
  const auto found = std::find_if(lines.rbegin(), lines.rend(), [&](const Report& line) {
    return line.kind == kind && (resource.empty() || line.resource == resource);
  });
  return found == lines.rend() ? nullptr : &*found;
}

std::vector<const Report*> HostReport::workloads_on(std::string_view scheduler) const {
  std::vector<const Report*> found;
  for (const auto& line : lines) {
    if ((line.kind == Report::Kind::app || line.kind == Report::Kind::job) && line.scheduler == scheduler) {
      found.push_back(&line);
    }
  }
  return found;
}

std::string_view to_text(Report::Action action) {
  return action_names.at(static_cast<std::size_t>(action));
}

Result<HostReport> parse_report(std::string_view text) {
  HostReport report;
  std::size_t lines_and_items = 0;
  for (const auto part : std::views::split(text, '\n')) {
    const std::string_view line(part.begin(), part.end());
    if (line.empty()) continue;
    auto parsed = parse_line(line);
    if (!parsed) return Failure{"invalid report: " + std::string(line.substr(0, 200))};
    lines_and_items += 1 + count_items(*parsed);
    if (lines_and_items > max_lines_and_items) return Failure{"the report has too many entries"};
    report.lines.push_back(std::move(*parsed));
  }
  return report;
}

}  // namespace herdc::deploy
