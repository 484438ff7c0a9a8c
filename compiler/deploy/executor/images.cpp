#include "compiler/deploy/executor/images.h"

#include <fmt/format.h>

#include <deque>
#include <filesystem>

#include "compiler/deploy/executor/renderer.h"
#include "compiler/support/base/json.h"
#include "compiler/support/base/text.h"
#include "compiler/support/platform/process.h"
#include "compiler/support/platform/streams.h"

namespace herdc::deploy {
namespace {

namespace fs = std::filesystem;

constexpr std::size_t shown_log_lines = 60;
constexpr const char *builds_file = "/images/built.json", *bundle_directory = "/images/bundle";

Status copy_builds(const std::string& from, const std::string& to) {
  const auto builds = platform::read_file(from + builds_file);
  return builds ? platform::replace_file(to + builds_file, *builds) : success();
}

Status write_build_directory(const artifact::Tree& tree, const std::string& directory,
                             const std::string& copy) {
  for (const auto& [path, file] : tree.artifacts) {
    if (!path.starts_with("images/")) continue;
    const auto target = join_path(copy, path);
    fs::create_directories(parent_path(target));
    if (auto written = platform::replace_cache_file(target, file.bytes); !written) return written;
    fs::permissions(target, fs::perms(file.executable ? 0755 : 0644));
  }
  for (const auto& entry :
       fs::recursive_directory_iterator(copy))  // the modes enter the images, whatever the umask is
    if (entry.is_directory()) fs::permissions(entry, fs::perms(0755));
  fs::create_symlink(fs::absolute(directory + bundle_directory), copy + bundle_directory);
  return copy_builds(directory, copy);
}

}  // namespace

bool build_images(const artifact::Tree& tree, const std::string& directory, const Words& options,
                  const EventSink& emit) {
  const platform::TemporaryDirectory copy;
  Event current{Event::Type::progress};
  std::deque<std::string> log;
  const auto on_line = [&](bool is_stderr, std::string_view line) {
    if (const auto report = is_stderr ? Failure{} : json::parse(line)) {
      current = {Event::Type::progress, "", report->text_at("resource"), report->text_at("action")};
      if (current.message != "done") return emit(current);
      emit({Event::Type::done,
            "",
            current.resource,
            "ready",
            {format_size(parse_integer(report->text_at("bytes")).value_or(0))}});
      return;
    }
    emit({Event::Type::log, "", current.resource, std::string(line)});
    log.emplace_back(line);
    if (log.size() > shown_log_lines) log.pop_front();
  };

  auto status = write_build_directory(tree, directory, copy.path());
  if (status) {
    const auto result =
        platform::run({.words = concat({{"bash", copy.path() + "/images/build.sh", "--json"}, options}),
                       .on_line = on_line});
    status =
        copy_builds(copy.path(), directory);  // also after a failure, so that the finished images are reused
    if (result.exit_code == platform::interrupted_status) return false;
    if (result.exit_code != 0)
      status = Failure{"the images were not built; --verbose shows the whole log\n" + result.errors};
  }
  if (!status) emit({Event::Type::error, "", "", status.failure().message, {log.begin(), log.end()}});
  return status.ok();
}

Result<std::string> ImageArchives::find(const Deployment::Image& image) {
  const auto bundle = fmt::format("{}{}/{}.tar", directory_, bundle_directory, image.name);
  const auto label = platform::read_file(bundle + ".sha256");
  // A link could name any file of this machine.
  if (label && label->starts_with("# " + image.id + " ") && fs::is_regular_file(fs::symlink_status(bundle)))
    return bundle;

  const std::lock_guard lock(mutex_);
  const auto path = join_path(exports_.path(), image.name);
  if (fs::exists(path)) return path;
  const auto saved = platform::run(
      {{"bash", "-o", "pipefail", "-c", R"(docker save "$1" | gzip -1 >"$2.new" && mv "$2.new" "$2")",
        "herdc", image.id, path}});
  if (saved.exit_code == 0) return path;
  return Failure{fmt::format(
      "image {0} ({1}) is not on this host or in the registry, and the deploying machine cannot export it; "
      "to build it again, run `herdc deploy --rebuild {0}`\n{2}",
      image.name, image.id, saved.errors)};
}

}  // namespace herdc::deploy
