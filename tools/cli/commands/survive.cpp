#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <ostream>
#include <set>

#include "compiler/checks/recovery.h"
#include "compiler/checks/survival.h"
#include "compiler/support/base/json.h"
#include "compiler/support/base/text.h"
#include "tools/cli/commands.h"
#include "tools/cli/project.h"

namespace herdc::cli {
namespace {

using checks::Loss;
using Names = std::vector<std::string>;

json::Value to_array(const Names& names) {
  json::Value::Array list;
  for (const auto& name : names) list.emplace_back(name);
  return list;
}

json::Value object(const Loss& loss) {
  return json::Value::Object{
      {"machines", to_array(loss.machines)}, {"racks", to_array(loss.racks)},
      {"lost", to_array(loss.lost)},         {"no_majority", to_array(loss.no_majority)},
      {"cut_off", to_array(loss.cut_off)},   {"more_than_its_parts", loss.is_minimal}};
}

json::Value object(const std::string& cluster, const std::vector<Loss>& losses,
                   const std::vector<checks::Risk>& risks,
                   const std::vector<checks::Unrecoverable>& unrecoverable) {
  json::Value::Array list, apps, items;
  for (const auto& loss : losses) list.push_back(object(loss));
  for (const auto& [app, reason] : risks) {
    apps.push_back(json::Value::Object{{"app", app}, {"reason", reason}});
  }
  for (const auto& [kind, name, reason] : unrecoverable) {
    items.push_back(json::Value::Object{{"kind", kind}, {"name", name}, {"reason", reason}});
  }
  return json::Value::Object{{"name", cluster}, {"losses", list}, {"risks", apps}, {"unrecoverable", items}};
}

/// A table row: failures of the same size that have the same effect.
struct FailureRow {
  std::size_t size;
  std::size_t racks;
  Names lost, no_majority, cut_off;
  auto operator<=>(const FailureRow&) const = default;
};
using LossRows = std::map<FailureRow, std::vector<const Loss*>>;

std::size_t binomial(std::size_t of, std::size_t some) {
  std::size_t count = 1;
  for (std::size_t i = 0; i < some; ++i) count = count * (of - i) / (i + 1);
  return count;
}

std::string title_of(const Loss& loss) {
  Names parts = loss.machines;
  for (const auto& rack : loss.racks) parts.push_back("rack " + rack);
  return enumerate(parts);
}

/// Returns "any 2 of ops1, ops2 and ops3" if `losses` covers all such combinations, and otherwise one title
/// per failure.
Names titles_of(const FailureRow& row, const std::vector<const Loss*>& losses) {
  std::set<std::string, NaturalLess> units;
  for (const auto* loss : losses) {
    for (const auto& name : row.racks > 0 ? loss->racks : loss->machines) units.insert(name);
  }
  const bool mixed = row.racks > 0 && row.racks < row.size;
  if (losses.size() > 1 && !mixed && losses.size() == binomial(units.size(), row.size)) {
    return {fmt::format("any {} of {}{}", row.size, row.racks > 0 ? "the racks " : "",
                        enumerate({units.begin(), units.end()}))};
  }
  Names titles;
  for (const auto* loss : losses) titles.push_back(title_of(*loss));
  return titles;
}

Names table_lines(const std::string& text, std::size_t width) {
  Names lines{""};
  for (const auto& word : split(text, " ")) {
    if (!lines.back().empty() && lines.back().size() + 1 + word.size() > width) lines.emplace_back();
    lines.back() += (lines.back().empty() ? "" : " ") + word;
  }
  return lines;
}

constexpr std::size_t first_column = 28, second_column = 13, third_column = 35;

void add_line(std::string& table, std::string_view first, std::string_view second, std::string_view third) {
  auto line = fmt::format("{:<{}}  {:<{}}  {}", first, first_column, second, second_column, third);
  line.erase(line.find_last_not_of(' ') + 1);
  table += line + "\n";
}

void add_row(std::string& table, const std::string& title, const FailureRow& row) {
  std::vector<std::pair<std::string_view, std::string>> right;
  const auto add = [&](std::string_view word, const Names& names) {
    if (names.empty()) return;
    for (auto& line : table_lines(join(names, ", "), third_column)) {
      right.emplace_back(word, std::move(line));
      word = "";
    }
  };
  add("stops", row.lost), add("no quorum", row.no_majority), add("cut off", row.cut_off);
  const auto left = table_lines(title, first_column);
  right.resize(std::max(left.size(), right.size()));
  for (std::size_t i = 0; i < right.size(); ++i) {
    add_line(table, i < left.size() ? left[i] : "", right[i].first, right[i].second);
  }
}

std::string table_of(const std::vector<Loss>& losses, std::size_t most) {
  LossRows rows;
  for (const auto& loss : losses) {
    if (loss.is_minimal) {
      rows[{loss.machines.size() + loss.racks.size(), loss.racks.size(), loss.lost, loss.no_majority,
            loss.cut_off}]
          .push_back(&loss);
    }
  }
  if (rows.empty()) {
    return fmt::format("all services survive the failure of any {} of the hosts and racks\n", most);
  }
  std::string table;
  add_line(table, "FAILURE", "EFFECT", "AFFECTED");
  for (const auto& [row, same] : rows) {
    for (const auto& title : titles_of(row, same)) add_row(table, title, row);
  }
  return table + "Larger combinations with no additional effect are omitted.\n";
}

std::string list_unrecoverable(const std::vector<checks::Unrecoverable>& items) {
  std::string text = items.empty() ? "" : "\nLost for good if all hosts fail:\n";
  for (const auto& [kind, name, reason] : items) {
    text += printable(fmt::format("  {} {}: {}", kind, name, reason)) + "\n";
  }
  return text;
}

int show_table(const Project& project, const CompiledProject& run, std::size_t most,
               Environment& environment) {
  std::string text;
  for (const auto& cluster : run.compilation.clusters) {
    const auto losses = checks::find_losses(cluster.model, most);
    if (!losses) return report_fatal(losses.failure().message, environment);
    if (!text.empty()) text += "\n";
    if (run.compilation.clusters.size() > 1) text += cluster.tree.name + "\n\n";
    const auto risks = checks::find_risks(cluster.model);
    if (!losses->empty() || risks.empty()) text += table_of(*losses, most) + (risks.empty() ? "" : "\n");
    if (!risks.empty()) text += "These apps stop if the one host that their scheduler has chosen fails:\n";
    for (const auto& [app, reason] : risks) text += fmt::format("  {}: {}\n", app, reason);
    text += list_unrecoverable(checks::find_unrecoverable(cluster.model, *project.files));
  }
  environment.out << text;
  return exit_success;
}

int show_json(const Project& project, const CompiledProject& run, std::size_t most,
              Environment& environment) {
  json::Value::Array clusters;
  for (const auto& cluster : run.compilation.clusters) {
    const auto losses = checks::find_losses(cluster.model, most);
    if (!losses) return report_fatal(losses.failure().message, environment);
    clusters.push_back(object(cluster.tree.name, *losses, checks::find_risks(cluster.model),
                              checks::find_unrecoverable(cluster.model, *project.files)));
  }
  environment.out << json::write(json::Value::Object{
      {"version", 1}, {"up_to", static_cast<std::int64_t>(most)}, {"clusters", clusters}});
  return exit_success;
}

}  // namespace

int run_survive(const Options& options, Environment& environment) {
  if (options.format != "text" && options.format != "json") {
    return report_fatal(fmt::format("--survive supports the formats text and json, not {}", options.format),
                        environment);
  }
  const auto project = open_project(options.file, environment);
  if (!project) return exit_fatal;
  const auto run = compile_project(*project, options, environment);
  if (run->sink.has_errors()) return show_diagnostics(*run, options, environment);
  const auto show = options.format == "json" ? show_json : show_table;
  return show(*project, *run, static_cast<std::size_t>(options.survive), environment);
}

}  // namespace herdc::cli
