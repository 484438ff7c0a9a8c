#include "tools/cli/local_secrets.h"

#include <fmt/format.h>

#include <ostream>

#include "compiler/support/base/text.h"
#include "compiler/support/platform/disk.h"
#include "compiler/support/platform/process.h"
#include "tools/cli/secret_prompt.h"
#include "tools/secrets/secrets.h"

namespace herdc::cli {
namespace {

namespace fs = std::filesystem;

/// Has a file for each secret with which the local data has run. The file is empty if the value came from
/// HERD_SECRETS, which may be a deployed one and so must not outlive `herdc down`. run.sh reads the files.
constexpr const char* local_values_folder = "local-secrets";

Result<bool> has_local_volumes(const local::Project& project, const platform::Environment& environment) {
  const auto listed = environment.run(
      {"docker", "volume", "ls", "--quiet", "--filter", "label=com.docker.compose.project=" + project.name});
  if (listed.exit_code != 0) {
    return Failure{fmt::format("cannot list the volumes of Docker: {}", trim(listed.errors, "\n"))};
  }
  return !listed.output.empty();
}

/// Returns the answers for the secrets `names`. `data_needs_them` means that the local data has already run
/// with values that herdc lacks.
Result<remote::Secrets> ask_for_local_values(const std::vector<std::string>& names, bool data_needs_them,
                                             platform::Environment& environment) {
  if (names.empty()) return remote::Secrets{};
  environment.err
      << fmt::format("herdc: these secrets need a local value: {}\n", printable(join(names, ", ")))
      << "  help: enter them at a terminal, or set HERD_SECRETS to a directory with a file for each\n";
  if (data_needs_them) {
    environment.err
        << "  note: the local data has run with values that herdc has not kept, and may need them\n"
           "  help: to keep the data, give the same values; herdc 1.0.0 used the deployed ones\n"
           "  help: to delete the data and start with new values, run `herdc down --volumes`\n";
  }
  if (!platform::input_is_terminal()) return Failure{"cannot ask for the values without a terminal"};

  environment.err.flush();
  remote::Secrets answers;
  for (const auto& name : names) {
    const auto value = ask_for_secret(name);
    if (!value) return Failure{value.failure().message + "; use HERD_SECRETS for this value"};
    if (value->empty()) return Failure{fmt::format("the value of {} is empty; nothing was started", name)};
    answers[name] = *value;
  }
  return answers;
}

Status keep_local_values(const remote::Secrets& values, const fs::path& directory) {
  // Many users keep their home directory in git.
  if (auto written = platform::replace_file({directory, ".gitignore"}, "*\n"); !written) return written;
  fs::create_directory(directory / local_values_folder, directory);
  for (const auto& [name, value] : values) {
    const auto path = fs::path(local_values_folder) / name;
    if (auto written = platform::replace_file({directory, path}, value); !written) return written;
    fs::permissions(directory / path, fs::perms::owner_read | fs::perms::owner_write);
  }
  return success();
}

}  // namespace

Status provide_local_secrets(const local::Project& project, const fs::path& directory,
                             platform::Environment& environment) try {
  const fs::path given = environment.variable("HERD_SECRETS").value_or("");
  if (!given.empty() && !fs::is_directory(given)) {
    return Failure{fmt::format("HERD_SECRETS is `{}`, which is not a directory", given.string())};
  }
  const auto kept = directory / local_values_folder;
  const bool has_record = fs::exists(kept);
  const auto has_data = has_local_volumes(project, environment);
  if (!has_data) return has_data.failure();

  remote::Secrets values;
  std::vector<std::string> missing;
  bool data_needs_them = false;
  for (const auto& [name, is_generated] : project.secrets) {
    const bool was_used = fs::exists(kept / name);
    if (was_used && !fs::is_empty(kept / name)) continue;
    if (!given.empty() && fs::exists(given / name)) {
      if (!was_used) values[name] = "";
    } else if (*has_data && (was_used || !has_record)) {
      missing.push_back(name);
      data_needs_them = true;
    } else if (is_generated) {
      values[name] = remote::random_secret();
    } else {
      missing.push_back(name);
    }
  }
  auto answers = ask_for_local_values(missing, data_needs_them, environment);
  if (!answers) return answers.failure();
  values.merge(*answers);
  if (auto written = keep_local_values(values, directory); !written) return written;

  std::vector<std::string> added;
  for (const auto& [name, value] : values) {
    if (!value.empty()) added.push_back(name);
  }
  if (!added.empty()) {
    environment.err << fmt::format("herdc: note: new local values of {} are in {}\n", enumerate(added),
                                   printable(kept.string()));
  }
  return success();
} catch (const fs::filesystem_error& error) {
  return Failure{fmt::format("cannot use `{}`: {}", error.path1().string(), error.code().message())};
}

}  // namespace herdc::cli
