#include "tools/deploy/planner/report.h"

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

/// In the order of `Report::Action`.
constexpr std::array action_names = {"keep",    "add", "update", "update in place", "reload",   "restart",
                                     "replace", "run", "remove", "provision",       "take over"};

/// Limits the length of a string, and replaces each NUL byte, which would end an argument early.
std::string accepted(std::string text) {
  std::ranges::replace(text, '\0', '?');
  if (text.size() <= max_string_bytes) return text;
  auto end = max_string_bytes;
  while ((text[end] & 0xC0) == 0x80) {
    --end;  // the start of a character; the JSON parser has checked the UTF-8
  }
  return text.substr(0, end) + "...";
}

/// Reads the members of one line, and counts the items of its lists.
struct MemberReader {
  const json::Value& object;
  std::size_t items = 0;
  bool has_valid_names = true;

  void operator()(const char* key, bool& flag) const { flag = object.is_true_at(key); }
  void operator()(const char* key, std::string& text) const { text = accepted(object.text_at(key)); }
  void operator()(const char* key, std::int64_t& number) const {
    number = parse_integer(object.text_at(key)).value_or(0);
  }
  void operator()(const char* key, Report::Strings& list) {
    list = object.texts_at(key);
    for (auto& item : list) item = accepted(std::move(item));
    items += list.size();
  }
  template <class Value, NameSyntax syntax>
  void operator()(const char* key, Reported<Value, syntax>& name) {
    Value value;
    (*this)(key, value);
    has_valid_names &= name.parse(std::move(value));
  }
};

void read_common_members(MemberReader& read, Report& line) {
  read("resource", line.resource);
  read("changes", line.changes);
  read("notes", line.notes);
  read("health", line.health);
  read("waiting", line.waiting);
  read("error", line.error);
}

void read_members(MemberReader& read, IdentityReport& line) {
  read("record", line.record);
  read("revision", line.revision);
  read("architecture", line.architecture);
  read("machine", line.machine);
  read("addresses", line.addresses);
  read("admits", line.admits);
  read("is_drained", line.is_drained);
  read("is_new", line.is_new);
  read("claimable", line.claimable);
}

void read_members(MemberReader& read, LockReport& line) {
  read("token", line.token);
  read("user", line.user);
  read("machine", line.machine);
  read("pid", line.pid);
  read("since", line.since);
}

void read_members(MemberReader& read, FilesReport& line) {
  read("linked", line.linked);
  read("drained", line.drained);
  read("is_drained", line.is_drained);
}

void read_members(MemberReader& read, OsReport& line) {
  read("summary", line.summary);
  read("image", line.image);
  read("drift", line.drift);
}

void read_members(MemberReader& read, SetupReport& line) {
  read("needs_docker", line.needs_docker);
}

void read_members(MemberReader& read, TunnelReport& line) {
  read("stage", line.stage);
  read("key", line.key);
  read("port", line.port);
  read("generation", line.generation);
  read("peers", line.peers);
  read("silent", line.silent);
}

void read_members(MemberReader& read, ServiceReport& line) {
  read("running", line.running);
  read("needs_image", line.needs_image);
  read("unfinished", line.unfinished);
  read("leader", line.leader);
  read("broken", line.broken);
  read("adopts", line.adopts);
  read("promoted", line.promoted);
  read("image", line.image);
  read("restart_count", line.restart_count);
  read("uptime_seconds", line.uptime_seconds);
  read("last_run", line.last_run);
  read("last_success", line.last_success);
  read("last_backup", line.last_backup);
  read("next_run", line.next_run);
  read("abandons", line.abandons);
  read("emptied", line.emptied);
  read("endpoints", line.endpoints);
  read("blockers", line.blockers);
  read("changed_secrets", line.changed_secrets);
  read("missing_images", line.missing_images);
}

void read_members(MemberReader& read, ContainerReport& line) {
  read("service", line.service);
  read("image", line.image);
  read("last_success", line.last_success);
  read("volumes", line.volumes);
  read("transient", line.transient);
  read("is_kept_stopped", line.is_kept_stopped);
}

void read_members(MemberReader&, AdoptedReport&) {}

void read_members(MemberReader& read, MountReport& line) {
  read("service", line.service);
  read("target", line.target);
  read("storage", line.storage);
  read("is_writable", line.is_writable);
}

void read_members(MemberReader& read, VolumeReport& line) {
  read("state", line.state);
  read("service", line.service);
  read("storage", line.storage);
  read("peers", line.peers);
  read("peer_storage", line.peer_storage);
}

void read_members(MemberReader& read, CheckReport& line) {
  read("name", line.name);
  read("subject", line.subject);
  read("summary", line.summary);
  read("failed", line.failed);
  read("is_forecast", line.is_forecast);
}

void read_members(MemberReader& read, UsageReport& line) {
  read("name", line.name);
  read("subject", line.subject);
  read("used", line.used);
  read("limit", line.limit);
  read("is_hidden", line.is_hidden);
  read("is_open", line.is_open);
}

void read_members(MemberReader& read, MembersReport& line) {
  read("joining", line.joining);
  read("leaving", line.leaving);
}

void read_members(MemberReader& read, RoutesReport& line) {
  read("drained", line.drained);
}

void read_members(MemberReader& read, RouteTableReport& line) {
  read("routes", line.routes);
  read("held", line.held);
}

void read_members(MemberReader& read, ImageReport& line) {
  read("summary", line.summary);
}

void read_members(MemberReader& read, AgentReport& line) {
  read("removals", line.removals);
  read("restarts", line.restarts);
}

void read_members(MemberReader&, LauncherReport&) {}

void read_members(MemberReader& read, WorkloadReport& line) {
  line.is_job = read.object.text_at("kind") == "job";
  read("has_data", line.has_data);
  read("keeps_images", line.keeps_images);
  read("scheduler", line.scheduler);
  read("id", line.id);
  read("summary", line.summary);
  read("last_run", line.last_run);
  read("next_run", line.next_run);
  read("hosts", line.hosts);
  read("changed_secrets", line.changed_secrets);
  read("drift", line.drift);
}

template <class Kind>
ReportLine read_line(MemberReader& read) {
  Kind line;
  read_common_members(read, line);
  read_members(read, line);
  return line;
}

struct LineKind {
  std::string_view name;
  ReportLine (*read)(MemberReader&);
  NameSyntax resource = NameSyntax::name;
};
constexpr LineKind line_kinds[] = {
    {"host", read_line<IdentityReport>},
    {"lock", read_line<LockReport>},
    {"files", read_line<FilesReport>},
    {"os", read_line<OsReport>},
    {"setup", read_line<SetupReport>},
    {"service", read_line<ServiceReport>},
    {"container", read_line<ContainerReport>},
    {"check", read_line<CheckReport>},
    {"usage", read_line<UsageReport>, NameSyntax::volume},
    {"members", read_line<MembersReport>},
    {"routes", read_line<RoutesReport>},
    {"route_table", read_line<RouteTableReport>},
    {"image", read_line<ImageReport>, NameSyntax::reference},
    {"agent", read_line<AgentReport>},
    {"launcher", read_line<LauncherReport>},
    {"app", read_line<WorkloadReport>},
    {"job", read_line<WorkloadReport>},
    {"mount", read_line<MountReport>, NameSyntax::volume},
    {"volume", read_line<VolumeReport>, NameSyntax::volume},
    {"tunnel", read_line<TunnelReport>},
    {"adopted", read_line<AdoptedReport>},
};

/// Adds the number of the line's list items to `items`. Returns std::nullopt if it is invalid.
std::optional<ReportLine> parse_line(std::string_view text, std::size_t& items) {
  const auto object = json::parse(text);
  if (!object) return std::nullopt;
  const auto action_name = object->text_at("action");
  const auto* kind = std::ranges::find(line_kinds, object->text_at("kind"), &LineKind::name);
  const auto action =
      action_name.empty() ? action_names.begin() : std::ranges::find(action_names, action_name);
  if (kind == std::end(line_kinds) || action == action_names.end()) return std::nullopt;

  MemberReader reader{*object};
  auto line = kind->read(reader);
  if (!reader.has_valid_names || !has_syntax(common_part(line).resource, kind->resource)) return std::nullopt;
  common_part(line).action = static_cast<Report::Action>(action - action_names.begin());
  items += reader.items;
  return line;
}

}  // namespace

bool Report::is_healthy() const {
  constexpr std::array good = {"healthy", "running", "completed", "succeeded", "scheduled", "manual"};
  return std::ranges::find(good, health) != good.end();
}

bool ContainerReport::has_files_in(const std::string& volume) const {
  return std::ranges::count(volumes, volume) > 0 || std::ranges::count(transient, volume) > 0;
}

std::size_t WorkloadReport::tasks_on(const std::string& name, const std::string& address) const {
  return std::ranges::count_if(hosts, [&](const auto& host) {
    return host == name || host == address || host.starts_with(name + ".") || name.starts_with(host + ".");
  });
}

const Report& common_part(const ReportLine& line) {
  return std::visit([](const Report& common) -> const Report& { return common; }, line);
}

Report& common_part(ReportLine& line) {
  return std::visit([](Report& common) -> Report& { return common; }, line);
}

std::vector<const WorkloadReport*> HostReport::workloads_on(std::string_view scheduler) const {
  auto found = all<WorkloadReport>();
  std::erase_if(found, [&](const auto* line) { return line->scheduler != scheduler; });
  return found;
}

void HostReport::append(const HostReport& other) {
  lines.insert(lines.end(), other.lines.begin(), other.lines.end());
}

std::string_view to_text(Report::Action action) {
  return action_names.at(static_cast<std::size_t>(action));
}

Result<HostReport> parse_report(std::string_view text) {
  HostReport report;
  std::size_t items = 0;
  for (const auto part : std::views::split(text, '\n')) {
    const std::string_view line(part.begin(), part.end());
    if (line.empty()) continue;
    auto parsed = parse_line(line, items);
    if (!parsed) return Failure{"invalid report: " + std::string(line.substr(0, 200))};
    report.lines.push_back(std::move(*parsed));
    if (report.lines.size() + items > max_lines_and_items) return Failure{"the report has too many entries"};
  }
  return report;
}

}  // namespace herdc::deploy
