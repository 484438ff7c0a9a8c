#include "tools/deploy/executor/waits/build_wait.h"

#include <filesystem>
#include <map>

#include "compiler/support/base/regex.h"
#include "tools/deploy/executor/periodic.h"

namespace herdc::deploy {
namespace {

constexpr const char* general_build_activity = "preparing the builds";

/// Returns the size of the files in a directory, which may be missing or changing.
std::uint64_t bytes_in_directory(const std::string& path) {
  std::uint64_t total = 0;
  std::error_code error;
  for (std::filesystem::directory_iterator entry(path, error), end; entry != end; entry.increment(error)) {
    const auto size = entry->file_size(error);
    if (!error) total += size;
  }
  return total;
}

}  // namespace

BuildWait::BuildWait(const EventSink& emit, const std::string& host, std::string bundles)
    : wait_(emit, host, general_build_activity), bundles_(std::move(bundles)) {}

void BuildWait::begin_step(const std::string& image, const std::string& action) {
  static const std::map<std::string, std::string> verbs = {{"pull", "pulling"},
                                                           {"fetch", "fetching"},
                                                           {"build", "building"},
                                                           {"push", "pushing"},
                                                           {"bundle", "saving"}};
  measuring_ = {};
  const auto verb = verbs.find(action);
  wait_.set_activity(verb == verbs.end() ? general_build_activity : verb->second + " image " + image);
  if (action != "bundle") return;

  // Docker writes to a temporary file of its own choice, and prints no progress.
  measuring_ = repeat_every(std::chrono::milliseconds(500), [this, before = bytes_in_directory(bundles_)] {
    if (const auto now = bytes_in_directory(bundles_); now > before) wait_.set_bytes(now - before);
  });
}

void BuildWait::read_log(std::string_view line) {
  // The lines of BuildKit, the legacy builder and Buildah. The output of the instructions may be
  // confidential.
  static const Regex shown(R"((#\d+ (\[|transferring |sha256:|exporting )|Step \d|STEP \d).*)");
  if (!measuring_.joinable() && shown.matches(line)) wait_.set_detail(std::string(line));
}

}  // namespace herdc::deploy
