// The text, Markdown and JSON formats of a plan.

#include <fmt/format.h>

#include "compiler/diff/access.h"
#include "compiler/diff/excerpts.h"
#include "compiler/diff/groups.h"
#include "compiler/diff/moves.h"
#include "compiler/support/base/json.h"
#include "compiler/support/base/text.h"
#include "compiler/support/base/wrap.h"

namespace herdc::diff {
namespace {

void add_change(const Change& change, std::string& text) {
  text += fmt::format("    {}{}\n", format_change(change),
                      change.location.empty() ? "" : fmt::format("  ({})", change.location));
  if (!change.because.empty()) text += fmt::format("      because {}\n", change.because);
  for (const auto& line : shown_lines(change)) text += fmt::format("      {}\n", printable(line));
}

void add_group(const ChangeGroup& group, std::string& text) {
  const auto& planned = *group.first;
  if (planned.action == Action::keep && planned.changes.empty()) return;
  const bool has_hosts = !group.hosts.empty();
  const auto locations = format_locations(group);
  text += fmt::format("{:<16} {}{}{}{}\n", action_label(planned), format_resources(group),
                      has_hosts ? " on " : "", has_hosts ? backend::describe_hosts(group.hosts) : "",
                      locations.empty() ? "" : fmt::format("  ({})", locations));
  if (!planned.description.empty()) text += fmt::format("    {}\n", single_line(planned.description));
  if (!planned.because.empty()) text += fmt::format("    because {}\n", planned.because);
  for (const auto& change : planned.changes) add_change(change, text);
  if (!planned.stops_first.empty()) {
    text += fmt::format("    stops first, because {}\n", printable(planned.stops_first));
  }
  for (const auto& manual_step : planned.manual_steps) {
    text += fmt::format("    manual step: {}\n", printable(manual_step));
  }
  if (!group.others.empty()) text += fmt::format("    ({})\n", values_note(group));
  for (const auto& other : per_host_differences(group)) text += fmt::format("    {}\n", other);
}

void add_move(const Move& move, std::string& text) {
  text +=
      fmt::format("{:<16} {}  ({})\n", "move", format_move(move), backend::abbreviated_list(move.locations));
  for (int number = 0; const auto& stage : move.stages) text += fmt::format("    {}. {}\n", ++number, stage);
}

/// Joins the summary into one line, or gives each sentence its own line if that would be too long.
std::string summary_text(const std::vector<std::string>& sentences) {
  constexpr std::size_t longest = 200;
  if (const auto line = join(sentences, "; "); line.size() <= longest) return line + "\n";
  constexpr Wrapping terminal{80, 4};
  std::string text;
  for (const auto& sentence : sentences) text += wrapped(sentence, terminal) + "\n";
  return text;
}

/// Returns a paragraph that is both plain text and Markdown, or "" if the playbook can apply the plan.
std::string planner_paragraph(const ClusterPreview& cluster_plan) {
  if (cluster_plan.needs_planner.empty()) return "";
  return fmt::format("\nThis needs `herdc deploy`; the playbook refuses it:\n- {}\n",
                     fmt::join(cluster_plan.needs_planner, "\n- "));
}

std::string cluster_text(const ClusterPreview& cluster_plan) {
  std::string text = summary_text(summary(cluster_plan)), details;
  for (const auto& move : cluster_plan.moves) add_move(move, details);
  for (const auto& group : group_changes(cluster_plan.resource_changes)) add_group(group, details);
  if (details.empty()) return text;
  if (!cluster_plan.access.empty()) text += "\n";
  for (const auto& change : cluster_plan.access) {
    text += fmt::format("{}  ({})\n", describe(change), change.location);
  }
  text += "\n" + details + "\n";
  for (const auto& line : counts_by_host(cluster_plan.resource_changes)) text += line + "\n";
  return text + planner_paragraph(cluster_plan);
}

/// Formats `text` as a code span that is safe inside a table cell.
std::string code_span(std::string_view text) {
  auto shown = replace_all(single_line(text), "|", "\\|");
  std::string fence = "`";
  while (shown.find(fence) != std::string::npos) fence += '`';
  const auto* space = fence.size() > 1 ? " " : "";
  return fmt::format("{}{}{}{}{}", fence, space, shown, space, fence);
}

std::string change_cell(const Change& change) {
  auto cell = fmt::format("{} {}", code_span(format_change(change)), change.location);
  if (!change.because.empty()) cell += fmt::format(", because {}", code_span(change.because));
  for (const auto& line : shown_lines(change)) cell += "<br>" + code_span(line);
  return cell;
}

/// Formats a finding as a list item. Findings precede the table so that reviewers do not miss them.
std::string finding_markdown(const Finding& finding) {
  auto text = fmt::format("- **{}** {} {}: {}", finding.severity, finding.code, finding.place,
                          code_span(finding.message));
  for (const auto& help : finding.help) text += "; " + code_span(help);
  return text + "\n";
}

void add_row(const ChangeGroup& group, std::string& text) {
  const auto& planned = *group.first;
  if (planned.action == Action::keep && planned.changes.empty()) return;
  std::vector<std::string> cells;
  if (!group.locations.empty()) cells.push_back(format_locations(group));
  if (!planned.description.empty()) cells.push_back(code_span(planned.description));
  if (!planned.because.empty()) cells.push_back(code_span(planned.because));
  for (const auto& change : planned.changes) cells.push_back(change_cell(change));
  if (!planned.stops_first.empty()) cells.push_back("stops first, because " + code_span(planned.stops_first));
  for (const auto& manual_step : planned.manual_steps) {
    cells.push_back("**manual step**: " + code_span(manual_step));
  }
  if (!group.others.empty()) cells.push_back(values_note(group));
  for (const auto& other : per_host_differences(group)) cells.push_back(code_span(other));
  text +=
      fmt::format("| **{}** | {} | {} | {} |\n", action_label(planned), code_span(format_resources(group)),
                  backend::describe_hosts(group.hosts), join(cells, "<br>"));
}

void add_row(const Move& move, std::string& text) {
  text += fmt::format("| **move** | {} |  | {}", code_span(format_move(move)),
                      backend::abbreviated_list(move.locations));
  for (int number = 0; const auto& stage : move.stages) text += fmt::format("<br>{}. {}", ++number, stage);
  text += " |\n";
}

std::string summary_markdown(const ClusterPreview& cluster_plan) {
  const auto sentences = summary(cluster_plan);
  if (sentences.size() == 1) return fmt::format("**{}**: {}\n", cluster_plan.cluster, sentences.front());
  return fmt::format("**{}**:\n\n- {}\n", cluster_plan.cluster, join(sentences, "\n- "));
}

std::string cluster_markdown(const ClusterPreview& cluster_plan) {
  auto text = summary_markdown(cluster_plan);
  std::string rows;
  for (const auto& move : cluster_plan.moves) add_row(move, rows);
  for (const auto& group : group_changes(cluster_plan.resource_changes)) add_row(group, rows);
  if (rows.empty()) return text;
  if (!cluster_plan.access.empty()) text += "\n";
  for (const auto& change : cluster_plan.access) {
    text += fmt::format("- {} {}\n", code_span(describe(change)), change.location);
  }
  text += "\n| action | resource | hosts | details |\n|---|---|---|---|\n" + rows;
  text += planner_paragraph(cluster_plan);
  text += "\n<details><summary>by host</summary>\n\n";
  for (const auto& line : counts_by_host(cluster_plan.resource_changes)) text += "- " + line + "\n";
  return text + "\n</details>\n";
}

json::Value::Array json_strings(const std::vector<std::string>& lines) {
  return {lines.begin(), lines.end()};
}

json::Value change_value(const Change& change) {
  json::Value::Object object{{"name", change.name}, {"location", change.location}};
  if (change.lines.empty()) {
    object["before"] = change.before;
    object["after"] = change.after;
  } else {
    object["lines"] = json_strings(change.lines);
  }
  if (!change.because.empty()) object["because"] = change.because;
  return object;
}

json::Value resource_change_value(const ResourceChange& planned) {
  json::Value::Array changes;
  for (const auto& change : planned.changes) changes.push_back(change_value(change));
  json::Value::Object object{{"action", std::string(to_text(planned.action))},
                             {"changes", std::move(changes)},
                             {"gated", planned.gated},
                             {"kind", std::string(planned.kind->name)},
                             {"name", planned.name}};
  if (!planned.host.empty()) object["host"] = planned.host;
  if (!planned.location.empty()) {
    object["location"] =
        planned.location + std::string(planned.action == Action::remove ? old_revision_suffix : "");
  }
  if (!planned.because.empty()) object["because"] = planned.because;
  if (!planned.description.empty()) object["description"] = planned.description;
  if (!planned.stops_first.empty()) object["stops_first"] = planned.stops_first;
  if (!planned.manual_steps.empty()) object["manual_steps"] = json_strings(planned.manual_steps);
  return object;
}

json::Value cluster_value(const ClusterPreview& cluster_plan) {
  json::Value::Array resource_changes;
  for (const auto& move : cluster_plan.moves) {
    for (const auto& name : move.names) {
      resource_changes.push_back(json::Value::Object{{"action", std::string("move")},
                                                     {"changes", json::Value::Array{}},
                                                     {"gated", false},
                                                     {"kind", move.noun},
                                                     {"name", name},
                                                     {"from", json_strings(move.from)},
                                                     {"to", json_strings(move.to)},
                                                     {"stages", json_strings(move.stages)}});
    }
  }
  std::int64_t kept = 0;
  for (const auto& planned : cluster_plan.resource_changes) {
    if (planned.action == Action::keep && planned.changes.empty()) {
      ++kept;
    } else {
      resource_changes.push_back(resource_change_value(planned));
    }
  }
  json::Value::Object object{{"cluster", cluster_plan.cluster},
                             {"keep", kept},
                             {"steps", std::move(resource_changes)},
                             {"summary", join(summary(cluster_plan), "; ")}};
  json::Value::Array access;
  for (const auto& [client, verb, destination, location] : cluster_plan.access) {
    access.emplace_back(json::Value::Object{
        {"client", client}, {"change", verb}, {"destination", destination}, {"location", location}});
  }
  if (!access.empty()) object["access"] = std::move(access);
  if (!cluster_plan.needs_planner.empty()) object["needs_planner"] = json_strings(cluster_plan.needs_planner);
  return object;
}

json::Value finding_value(const Finding& finding) {
  return json::Value::Object{{"code", finding.code},
                             {"severity", finding.severity},
                             {"location", finding.place},
                             {"message", finding.message},
                             {"help", json_strings(finding.help)}};
}

}  // namespace

std::string text(const Preview& preview) {
  std::string all;
  for (const auto& cluster_plan : preview.clusters) {
    if (preview.clusters.size() > 1) {
      all += fmt::format("{}cluster {}\n\n", all.empty() ? "" : "\n", cluster_plan.cluster);
    }
    all += cluster_text(cluster_plan);
  }
  return all;
}

std::string markdown(const Preview& preview) {
  std::string all;
  for (const auto& finding : preview.findings) all += finding_markdown(finding);
  for (const auto& note : preview.notes) all += fmt::format("- note: {}\n", code_span(note));
  for (const auto& cluster_plan : preview.clusters) {
    all += (all.empty() ? "" : "\n") + cluster_markdown(cluster_plan);
  }
  return all;
}

std::string json(const Preview& preview) {
  json::Value::Array clusters, findings;
  for (const auto& cluster_plan : preview.clusters) clusters.push_back(cluster_value(cluster_plan));
  for (const auto& finding : preview.findings) findings.push_back(finding_value(finding));
  return json::write(json::Value::Object{{"version", 1},
                                         {"clusters", std::move(clusters)},
                                         {"findings", std::move(findings)},
                                         {"notes", json_strings(preview.notes)}});
}

}  // namespace herdc::diff
