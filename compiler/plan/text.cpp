#include <fmt/format.h>

#include <algorithm>

#include "compiler/base/text.h"
#include "compiler/base/wrap.h"
#include "compiler/plan/excerpts.h"
#include "compiler/plan/groups.h"

namespace herdc::plan {
namespace {

void add_change(const Change& change, std::string& text) {
  text += fmt::format("    {}{}\n", change_text(change),
                      change.place.empty() ? "" : fmt::format("  ({})", change.place));
  if (!change.because.empty()) text += fmt::format("      because {}\n", change.because);
  for (const auto& line : first_lines(change)) text += fmt::format("      {}\n", printable(line));
}

void add_group(const Group& group, std::string& text) {
  const auto& step = *group.first;
  if (step.action == Action::keep && step.changes.empty()) return;
  const bool names_host = !group.hosts.empty();
  const auto places = places_text(group);
  text += fmt::format("{:<16} {}{}{}{}\n", action_words(step), what(group), names_host ? " on " : "",
                      names_host ? hosts_text(group.hosts) : "",
                      places.empty() ? "" : fmt::format("  ({})", places));
  if (!step.contents.empty()) text += fmt::format("    {}\n", in_one_line(step.contents));
  if (!step.because.empty()) text += fmt::format("    because {}\n", step.because);
  for (const auto& change : step.changes) add_change(change, text);
  for (const auto& todo : step.by_hand) text += fmt::format("    by hand: {}\n", printable(todo));
  if (!group.others.empty()) text += fmt::format("    ({})\n", about_values(group));
  for (const auto& other : other_values(group)) text += fmt::format("    {}\n", other);
}

/// One line, unless so much happens that nobody could read it.
std::string summary_text(const std::vector<std::string>& sentences) {
  constexpr std::size_t longest = 200;
  if (const auto line = join(sentences, "; "); line.size() <= longest) return line + "\n";
  constexpr Wrapping terminal{80, 4};
  std::string text;
  for (const auto& sentence : sentences) text += wrapped(sentence, terminal) + "\n";
  return text;
}

std::string chapter_text(const Chapter& chapter) {
  std::string text = summary_text(summary(chapter.steps)), details;
  for (const auto& group : group_steps(chapter.steps)) add_group(group, details);
  if (details.empty()) return text;
  text += "\n" + details + "\n";
  for (const auto& line : counts_by_host(chapter.steps)) text += line + "\n";
  return text;
}

}  // namespace

std::string text(const Report& report) {
  std::string all;
  for (const auto& chapter : report.chapters) {
    if (report.chapters.size() > 1)
      all += fmt::format("{}cluster {}\n\n", all.empty() ? "" : "\n", chapter.cluster);
    all += chapter_text(chapter);
  }
  return all;
}

}  // namespace herdc::plan
