#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <ostream>

#include "compiler/formats/artifact/advice.h"
#include "compiler/support/base/text.h"
#include "tools/cli/commands.h"
#include "tools/cli/project.h"
#include "tools/import/import_project.h"
#include "tools/import/printer.h"

namespace herdc::cli {
namespace {

using importer::Remark;

void show_remarks(const importer::Draft& draft, bool has_services, std::ostream& out) {
  constexpr std::array titles = {"Approximated",
                                 "Copy before the first deployment",
                                 "Not from a committed file, but kept in the source",
                                 "Left out",
                                 "Suppressed, because the input takes the same risk",
                                 "Lost"};
  constexpr std::size_t most_listed = 6;
  std::optional<Remark::Kind> section;
  for (const auto& [remark, paths] : draft.remarks) {
    if (std::exchange(section, remark.kind) != remark.kind) {
      out << fmt::format("\n{}:\n", titles[static_cast<std::size_t>(remark.kind)]);
    }
    // A line break in the input must not start a line of the summary.
    std::vector<std::string> listed;
    for (const auto& path : paths) listed.push_back(printable(draft.without_secrets(path)));
    out << "  " << join(listed, paths.size() > most_listed ? ",\n  " : ", ");
    out << (remark.text.empty() ? "" : ": " + printable(trim(draft.without_secrets(remark.text)))) << "\n";
  }
  std::vector<std::string> publishers;
  for (const auto& field : draft.blocks.front().fields) {
    if (field.group == "trusted_publishers") publishers.push_back(importer::to_source(field.value));
  }
  if (!publishers.empty()) out << fmt::format("\nTrusted publishers: {}\n", join(publishers, ", "));
  if (has_services) {
    out << "\nUnless a service sets them, herdc adds log rotation, a limit of 4096 processes, a stop "
           "timeout of 30s,\n"
           "and no swap beyond a memory limit. No process can gain privileges, as with sudo.\n";
  }
}

}  // namespace

int run_import(const Options& options, Environment& environment) {
  const auto& given = options.import;
  const std::filesystem::path output = options.output.empty() ? default_entry : options.output;
  const auto root = output.has_parent_path() ? output.parent_path().string() : ".";
  const auto entry = output.filename().string();
  const importer::Request request{.kind = given.kind,
                                  .inputs = given.inputs,
                                  .root = root,
                                  .entry = entry,
                                  .hosts = options.new_hosts,
                                  .variables = given.variables,
                                  .converts_routes = given.routes,
                                  .limits = options.limits};
  const auto outcome = importer::import_project(request, environment);
  if (!outcome) return report_fatal(outcome.failure().message, environment);

  const bool has_services = given.kind == "compose";
  show_remarks(outcome->draft, has_services, environment.out);
  environment.out << "\n";
  if (root != ".") environment.out << fmt::format("next: cd {}\n", printable(artifact::command_line({root})));
  const bool can_adopt = has_services && !outcome->has_errors;
  const auto* next = outcome->needs_lock ? "lock" : can_adopt ? "deploy --adopt --dry-run" : "check";
  environment.out << fmt::format(
      "next: herdc {}{}\n", next,
      entry == default_entry ? "" : " " + printable(artifact::command_line({entry})));

  const auto is_loss = [](const auto& remark) { return remark.first.kind == Remark::Kind::lost; };
  const bool has_losses = !given.accepts_losses && std::ranges::any_of(outcome->draft.remarks, is_loss);
  if (outcome->has_errors) environment.err << "herdc: the result has errors, which `herdc check` shows\n";
  if (has_losses) {
    environment.err << "herdc: some settings were lost; add them manually, or use --accept-losses\n";
  }
  return outcome->has_errors || has_losses ? exit_findings : exit_success;
}

}  // namespace herdc::cli
