#include "tools/deploy/checkout/ancestry.h"

#include <fmt/format.h>

#include "compiler/linker/runtime.h"
#include "compiler/model/views.h"
#include "compiler/support/base/text.h"
#include "compiler/support/platform/disk.h"
#include "compiler/support/platform/git_process.h"
#include "compiler/support/platform/repository.h"
#include "compiler/support/platform/streams.h"

namespace herdc::deploy {
namespace {

Status write_ancestry_files(const Ancestry& ancestry, const Words& deployed, const std::string& directory) {
  for (std::size_t i = 0; i < deployed.size(); ++i) {
    const auto created = platform::create_file({directory, fmt::format("deployed/{}", i)}, deployed[i]);
    if (!created) return created;
  }
  const auto location = platform::find_location(ancestry.root);
  std::string lines;
  for (const auto& path : ancestry.inputs) {
    lines += replace_all(normalize_path(join_path(location, path)), "\n", "?") + "\n";
  }
  return platform::create_file({directory, "inputs"}, lines);
}

Words ancestry_command(const Ancestry& ancestry, const std::string& directory) {
  const std::string program(runtime::file("scripts/ancestry.sh"));
  Words words = {"bash", "--norc", "-c", program, "ancestry.sh", directory, "--override=--replace "};
  words.push_back("--replace=" + join(ancestry.replaced, ","));
  if (!ancestry.is_checked) words.emplace_back("--no-check");
  if (ancestry.restored) words.push_back("--restores=" + *ancestry.restored);
  if (ancestry.is_dry_run) words.emplace_back("--dry-run");
  if (ancestry.needs_only_verdict) words.emplace_back("--verdict-only");
  words.emplace_back("--");
  return words;
}

}  // namespace

Ancestry ancestry_of(const std::string& root, const Snapshot& snapshot, const model::Model& model) {
  return {.root = root,
          .inputs = snapshot.inputs,
          .is_checked = model::ClusterView(model[model.cluster]).check_ancestry().value_or(true)};
}

Result<NextRevision> check_ancestry(const Ancestry& ancestry, const Words& deployed,
                                    platform::Environment& environment) {
  const auto repository = platform::GitRepository::open(ancestry.root, environment);
  if (!repository && deployed.empty()) return NextRevision{};

  const platform::TemporaryDirectory directory;
  const auto written = write_ancestry_files(ancestry, deployed, directory.path());
  if (!written) return written.failure();
  const auto command = ancestry_command(ancestry, directory.path());
  const auto result =
      repository ? (*repository)->run_script(command) : environment.run(concat({command, {"false"}}));
  if (result.exit_code != 0) {
    return Failure{result.errors.empty() ? "cannot compare the checkout with the deployed commit"
                                         : result.errors};
  }
  const auto text = platform::read_file(directory.path() + "/revision");
  return NextRevision{.text = text ? *text : "", .commits = result.output, .warnings = result.errors};
}

std::string find_deployed_commit(const std::string& root, const Words& deployed,
                                 platform::Environment& environment) {
  const auto repository = platform::GitRepository::open(root, environment);
  const platform::TemporaryDirectory directory;
  const Ancestry ancestry{.root = root, .inputs = {}};
  if (!repository || !write_ancestry_files(ancestry, deployed, directory.path())) return "";
  auto command = ancestry_command(ancestry, directory.path());
  command.insert(command.end() - 1, "--find-commit");
  return std::string(trim((*repository)->run_script(command).output, "\n"));
}

}  // namespace herdc::deploy
