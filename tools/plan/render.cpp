// The text, Markdown and JSON formats of a plan.

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "compiler/formats/artifact/markdown.h"
#include "compiler/support/base/json.h"
#include "compiler/support/base/text.h"
#include "compiler/support/base/wrap.h"
#include "tools/plan/access.h"
#include "tools/plan/brief.h"
#include "tools/plan/excerpts.h"
#include "tools/plan/groups.h"
#include "tools/plan/moves.h"

namespace herdc::diff {
namespace {

using artifact::Markdown;

/// Returns the start of the lines of a change, and says what is left out. A comment on a pull request has a
/// limited size, which one long file must not use up.
std::vector<std::string> first_lines(const TrustChange& change) {
  constexpr std::size_t max_lines = 40, max_line_bytes = 1000;  // an RSA key of 4096 bits has 716
  std::vector<std::string> lines;
  for (const auto& line : change.lines) {
    if (lines.size() == max_lines) {
      lines.push_back(fmt::format("and {} more, which the JSON format has", change.lines.size() - max_lines));
      break;
    }
    lines.push_back(printable(line.substr(0, max_line_bytes)));
    if (line.size() > max_line_bytes) {
      lines.push_back(
          fmt::format("and {} in that line", count_noun(line.size() - max_line_bytes, "more byte")));
    }
  }
  return lines;
}

std::string trust_title(const std::vector<TrustChange>& changes) {
  return count_noun(changes.size(), "change") + " of trust";
}

/// Changes of trust with the same lines, such as a host key that several jobs have.
struct SharedTrustChange {
  const TrustChange* first;
  std::vector<std::string> subjects;
};

std::vector<SharedTrustChange> merge_equal(const std::vector<TrustChange>& changes) {
  std::vector<SharedTrustChange> merged;
  for (const auto& change : changes) {
    auto same = std::ranges::find_if(merged, [&](const SharedTrustChange& other) {
      return !change.lines.empty() && other.first->verb == change.verb && other.first->lines == change.lines;
    });
    if (same == merged.end()) same = merged.insert(same, {&change, {}});
    same->subjects.push_back(single_line(change.subject));
  }
  return merged;
}

std::string trust_text(const std::vector<TrustChange>& changes) {
  if (changes.empty()) return "";
  auto text = trust_title(changes) + ":\n";
  for (const auto& [change, subjects] : merge_equal(changes)) {
    text += fmt::format("  {}: {}\n", join(subjects, ",\n  "), change->verb);
    for (const auto& line : first_lines(*change)) text += fmt::format("    {}\n", line);
  }
  return text;
}

void add_group(const ChangeGroup& group, std::string& text) {
  const auto& planned = *group.first;
  text += format_heading(group);
  if (!planned.description.empty()) text += fmt::format("    {}\n", single_line(planned.description));
  if (!planned.because.empty()) text += fmt::format("    because {}\n", planned.because);
  for (const auto& change : planned.changes) {
    text += fmt::format("    {}{}\n", format_change(change), parenthesized(change.location));
    if (!change.because.empty()) text += fmt::format("      because {}\n", change.because);
    for (const auto& line : shown_lines(change)) text += fmt::format("      {}\n", printable(line));
  }
  text += consequences(planned) + values_note(group);
  for (const auto& change : planned.changes) {
    for (const auto& other : per_host_differences(group, change)) text += fmt::format("    {}\n", other);
  }
}

void add_move(const Move& move, std::string& text) {
  text +=
      fmt::format("{:<16} {}  ({})\n", "move", format_move(move), backend::abbreviated_list(move.locations));
  for (int number = 0; const auto& stage : move.stages) text += fmt::format("    {}. {}\n", ++number, stage);
}

/// Summaries up to this length are one line.
constexpr std::size_t longest_summary = 200;

/// Returns the summary, or only the totals if it would repeat a long list of resources.
std::string brief_summary(const ClusterPreview& cluster_plan, const Preview& preview) {
  const auto line = join(summary(cluster_plan, preview), "; ");
  const auto total = totals(cluster_plan);
  return line.size() <= longest_summary || total.empty() ? line : total;
}

/// Returns one line, or else wrapped sentences.
std::string summary_text(const ClusterPreview& cluster_plan, const Preview& preview, Detail detail) {
  auto sentences = summary(cluster_plan, preview);
  if (const auto line = join(sentences, "; "); line.size() <= longest_summary) return line + "\n";
  if (detail == Detail::brief) sentences = {brief_summary(cluster_plan, preview)};
  constexpr Wrapping terminal{80, 4};
  std::string text;
  for (const auto& sentence : sentences) text += wrapped(sentence, terminal) + "\n";
  return text;
}

/// Returns the paragraphs after the summary, or "" if no resource changes.
std::string changes_text(const ClusterPreview& cluster_plan, Detail detail) {
  const auto groups = group_changes(cluster_plan.resource_changes);
  if (groups.empty() && cluster_plan.moves.empty()) return "";
  std::string text;
  for (const auto& change : cluster_plan.access) {
    text += fmt::format("{}  ({})\n", describe(change), change.location);
  }
  if (!text.empty()) text += "\n";
  for (const auto& move : cluster_plan.moves) add_move(move, text);
  if (detail == Detail::brief) {
    text += brief_text(groups);
  } else {
    for (const auto& group : groups) add_group(group, text);
    text += "\n";
    for (const auto& line : counts_by_host(cluster_plan.resource_changes)) text += line + "\n";
  }
  for (const auto& note : cluster_plan.notes) text += fmt::format("\nNote: {}.\n", note);
  return text;
}

/// Lists all subjects before any lines, so that a comment that is cut off still names each.
Markdown trust_markdown(const std::vector<TrustChange>& changes) {
  if (changes.empty()) return {};
  Markdown list, details;
  for (const auto& change : changes) {
    list += Markdown::list_item(Markdown::code(change.subject) + ": " + Markdown::text(change.verb));
  }
  for (const auto& [change, subjects] : merge_equal(changes)) {
    if (change->lines.empty()) continue;
    details += "\n" + Markdown::code(join(subjects, ", ")) + ":\n\n" +
               Markdown::code_block("diff", join(first_lines(*change), "\n"));
  }
  return "**" + Markdown::text(trust_title(changes)) + "**:\n\n" + list + details;
}

/// Formats a finding as a list item. Findings precede the changes so that reviewers do not miss them.
Markdown finding_markdown(const Finding& finding) {
  auto item = "**" + Markdown::text(finding.severity) + "** " + Markdown::text(finding.code) + " " +
              Markdown::text(finding.place) + ": " + Markdown::code(finding.message);
  for (const auto& help : finding.help) item += "; " + Markdown::code(help);
  return Markdown::list_item(item);
}

Markdown cluster_markdown(const ClusterPreview& cluster_plan, const Preview& preview) {
  const auto page = "**" + Markdown::text(cluster_plan.cluster) +
                    "**: " + Markdown::text(brief_summary(cluster_plan, preview)) + "\n";
  const auto changes = changes_text(cluster_plan, Detail::brief);
  return changes.empty() ? page : page + "\n" + Markdown::code_block("text", changes);
}

/// Returns the full plan of a cluster, which the reader can unfold. It is empty if no resource changes.
Markdown folded_markdown(const ClusterPreview& cluster_plan) {
  const auto changes = changes_text(cluster_plan, Detail::full);
  if (changes.empty()) return {};
  const auto block =
      Markdown::code_block("text", fmt::format("cluster {}\n\n{}", cluster_plan.cluster, changes));
  return "<details><summary>All details</summary>\n\n" + block + "\n</details>\n";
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

json::Value cluster_value(const ClusterPreview& cluster_plan, const Preview& preview) {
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
                             {"summary", join(summary(cluster_plan, preview), "; ")}};
  if (!cluster_plan.environment.empty()) object["environment"] = cluster_plan.environment;
  json::Value::Array access;
  for (const auto& [client, verb, destination, location] : cluster_plan.access) {
    access.emplace_back(json::Value::Object{
        {"client", client}, {"change", verb}, {"destination", destination}, {"location", location}});
  }
  if (!access.empty()) object["access"] = std::move(access);
  if (!cluster_plan.needs_planner.empty()) object["needs_planner"] = json_strings(cluster_plan.needs_planner);
  if (const auto& notes = cluster_plan.notes; !notes.empty()) {
    object["notes"] = json_strings({notes.begin(), notes.end()});
  }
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

std::string text(const Preview& preview, Detail detail) {
  auto all = trust_text(preview.trust);
  bool has_changes = false;
  for (const auto& cluster_plan : preview.clusters) {
    if (!all.empty()) all += "\n";
    if (preview.clusters.size() > 1) all += fmt::format("cluster {}\n\n", cluster_plan.cluster);
    all += summary_text(cluster_plan, preview, detail);
    if (const auto changes = changes_text(cluster_plan, detail); !changes.empty()) {
      all += "\n" + changes;
      has_changes = true;
    }
  }
  if (has_changes && detail == Detail::brief) {
    all += "\nadd `--verbose` to see the details of each resource and host\n";
  }
  return all;
}

std::string markdown(const Preview& preview) {
  Markdown remarks;
  for (const auto& finding : preview.findings) remarks += finding_markdown(finding);
  for (const auto& note : preview.notes) remarks += Markdown::list_item("note: " + Markdown::code(note));
  std::vector sections = {trust_markdown(preview.trust), remarks};
  for (const auto& cluster_plan : preview.clusters) {
    sections.push_back(cluster_markdown(cluster_plan, preview));
  }
  // These come last, because a long comment is cut off.
  for (const auto& cluster_plan : preview.clusters) sections.push_back(folded_markdown(cluster_plan));
  std::erase_if(sections, [](const Markdown& section) { return section.empty(); });
  return Markdown::join(sections, "\n").source();
}

std::string json(const Preview& preview) {
  json::Value::Array trust, clusters, findings;
  for (const auto& [subject, verb, lines] : preview.trust) {
    trust.push_back(
        json::Value::Object{{"subject", subject}, {"change", verb}, {"lines", json_strings(lines)}});
  }
  for (const auto& cluster_plan : preview.clusters) clusters.push_back(cluster_value(cluster_plan, preview));
  for (const auto& finding : preview.findings) findings.push_back(finding_value(finding));
  return json::write(json::Value::Object{{"version", 1},
                                         {"changes_of_trust", std::move(trust)},  // the keys are sorted
                                         {"clusters", std::move(clusters)},
                                         {"findings", std::move(findings)},
                                         {"notes", json_strings(preview.notes)}});
}

}  // namespace herdc::diff
