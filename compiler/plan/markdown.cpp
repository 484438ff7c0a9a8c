#include <fmt/format.h>

#include "compiler/base/text.h"
#include "compiler/plan/excerpts.h"
#include "compiler/plan/groups.h"

namespace herdc::plan {
namespace {

/// Text of the source in a cell of a table: nothing in it is markup, and no pipe ends the cell.
std::string code(std::string_view text) {
  auto shown = replace_all(in_one_line(text), "|", "\\|");
  std::string fence = "`";
  while (shown.find(fence) != std::string::npos) fence += '`';
  const auto* space = fence.size() > 1 ? " " : "";
  return fmt::format("{}{}{}{}{}", fence, space, shown, space, fence);
}

std::string change_cell(const Change& change) {
  auto cell = fmt::format("{} {}", code(change_text(change)), change.place);
  if (!change.because.empty()) cell += fmt::format(", because {}", code(change.because));
  for (const auto& line : first_lines(change)) cell += "<br>" + code(line);
  return cell;
}

/// An error comes before the table that looks harmless.
std::string finding_text(const Finding& finding) {
  auto text =
      fmt::format("- **{}** {} {}: {}", finding.severity, finding.code, finding.place, code(finding.message));
  for (const auto& help : finding.help) text += "; " + code(help);
  return text + "\n";
}

void add_row(const Group& group, std::string& text) {
  const auto& step = *group.first;
  if (step.action == Action::keep && step.changes.empty()) return;
  std::vector<std::string> cells;
  if (!group.places.empty()) cells.push_back(places_text(group));
  if (!step.contents.empty()) cells.push_back(code(step.contents));
  if (!step.because.empty()) cells.push_back(code(step.because));
  for (const auto& change : step.changes) cells.push_back(change_cell(change));
  for (const auto& todo : step.by_hand) cells.push_back("**by hand**: " + code(todo));
  if (!group.others.empty()) cells.push_back(about_values(group));
  for (const auto& other : other_values(group)) cells.push_back(code(other));
  text += fmt::format("| **{}** | {} | {} | {} |\n", action_words(step), code(what(group)),
                      hosts_text(group.hosts), join(cells, "<br>"));
}

std::string summary_markdown(const Chapter& chapter) {
  const auto sentences = summary(chapter.steps);
  if (sentences.size() == 1) return fmt::format("**{}**: {}\n", chapter.cluster, sentences.front());
  return fmt::format("**{}**:\n\n- {}\n", chapter.cluster, join(sentences, "\n- "));
}

std::string chapter_markdown(const Chapter& chapter) {
  auto text = summary_markdown(chapter);
  std::string rows;
  for (const auto& group : group_steps(chapter.steps)) add_row(group, rows);
  if (rows.empty()) return text;
  text += "\n| | what | where | why |\n|---|---|---|---|\n" + rows;
  text += "\n<details><summary>by machine</summary>\n\n";
  for (const auto& line : counts_by_host(chapter.steps)) text += "- " + line + "\n";
  return text + "\n</details>\n";
}

}  // namespace

std::string markdown(const Report& report) {
  std::string all;
  for (const auto& finding : report.findings) all += finding_text(finding);
  for (const auto& note : report.notes) all += fmt::format("- note: {}\n", code(note));
  for (const auto& chapter : report.chapters) all += (all.empty() ? "" : "\n") + chapter_markdown(chapter);
  return all;
}

}  // namespace herdc::plan
