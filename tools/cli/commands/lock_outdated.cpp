#include <fmt/format.h>

#include <ostream>
#include <ranges>

#include "compiler/formats/artifact/advice.h"
#include "compiler/support/base/text.h"
#include "compiler/support/platform/git.h"
#include "tools/cli/commands.h"
#include "tools/cli/project.h"
#include "tools/lock/pin_images.h"

/// `herdc lock --outdated`.
namespace herdc::cli {
namespace {

/// Replaces each number with `0`, so that "16.4-alpine" is comparable with "17.10-alpine" but not with "17".
std::string shape_of(std::string_view tag) {
  std::string shape;
  for (const char c : tag) {
    if (const bool is_digit = c >= '0' && c <= '9'; !is_digit || !shape.ends_with('0')) {
      shape += is_digit ? '0' : c;
    }
  }
  return shape;
}

/// Returns the latest of `tags` that has the shape of `current` and starts with `prefix`, or else `current`.
std::string latest_tag(const std::vector<std::string>& tags, std::string current, std::string_view prefix) {
  const auto shape = shape_of(current);
  for (const auto& tag : tags) {
    if (tag.starts_with(prefix) && shape_of(tag) == shape && natural_less(current, tag)) current = tag;
  }
  return current;
}

class OutdatedList {
 public:
  explicit OutdatedList(Environment& environment) : environment_(environment) {}

  void add_image(const dockerfile::ImageName& name, const std::string& pinned, RegistryLogins& logins) {
    const auto state = pin::query_tag(name, logins, environment_);
    if (!state && unreachable_.add(name, state.failure())) {
      has_failed_ = true;
      return;
    }
    if (!state) return fail(name.text(), state.failure());
    if (!pinned.empty() && state->digest != pinned) {
      add(name.text(), fmt::format("digest {:.19}", state->digest),
          artifact::command_line({"herdc", "lock", "--refresh", name.text()}));
    }
    add_tags(name.text(), name.tag, state->tags);
  }

  void add_package(const std::string& root, const sema::GitPin& pin) {
    const auto commits = platform::list_tags(pin.url, environment_);
    if (!commits) return fail(pin.url, commits.failure());
    const auto name = fmt::format("{} {}", root, pin.tag);
    if (const auto found = commits->find(pin.tag); found != commits->end() && found->second != pin.commit) {
      add(name, fmt::format("commit {:.12}", found->second),
          artifact::command_line({"herdc", "lock", "--refresh", root}));
    }
    const auto tags = *commits | std::views::keys;
    add_tags(name, pin.tag, {tags.begin(), tags.end()});
  }

  int finish() const {
    unreachable_.print(environment_);
    if (count_ == 0 && !has_failed_) environment_.out << "all pins are up to date\n";
    return has_failed_ ? exit_fatal : exit_success;
  }

 private:
  /// Lists the latest tag of the same major version separately, because another one may need a migration.
  void add_tags(const std::string& name, const std::string& current, const std::vector<std::string>& tags) {
    const auto dot = current.find('.');
    const auto minor =
        dot == std::string::npos ? current : latest_tag(tags, current, current.substr(0, dot + 1));
    const auto major = latest_tag(tags, minor, "");
    if (minor != current) add(name, "tag " + minor, "edit the source");
    if (major != minor) add(name, "tag " + major, "edit the source");
  }

  void add(const std::string& name, const std::string& newer, const std::string& step) {
    constexpr std::string_view row = "{:<44}  {:<26}  {}\n";
    if (count_++ == 0) environment_.out << fmt::format(row, "PINNED", "AVAILABLE", "TO UPDATE");
    environment_.out << fmt::format(row, printable(name), printable(newer), printable(step));
  }

  void fail(const std::string& name, const Failure& failure) {
    report_fatal(fmt::format("cannot query `{}`: {}", name, failure.message), environment_);
    has_failed_ = true;
  }

  Environment& environment_;
  pin::UnreachableRegistries unreachable_;
  std::size_t count_ = 0;
  bool has_failed_ = false;
};

}  // namespace

int run_lock_outdated(const Options& options, Environment& environment) {
  const auto project = open_project(options.file, environment);
  if (!project) return exit_fatal;
  auto compile_only = options;
  compile_only.print = pipeline::Phase::graph;
  const auto check = check_project(*project, compile_only, environment);
  RegistryLogins logins(secret_settings(*project, options), environment);
  std::map<std::string, image::ThirdPartyImage> images;
  for (const auto& run : check.runs) {
    if (run->sink.has_errors()) return show_diagnostics(*run, options, environment);
    for (const auto& cluster : run->compilation.clusters) {
      logins.add(cluster.model);
      for (const auto& use : image::third_party_images(cluster.model)) {
        if (use.name.digest.empty()) images.emplace(use.name.text(), use);
      }
    }
  }
  OutdatedList list(environment);
  for (const auto& [reference, use] : images) list.add_image(use.name, use.digest, logins);
  // Only the packages in the source are queried, because other URLs in herd.lock have not been validated.
  const auto& compilation = check.runs.front()->compilation;
  for (const auto& [root, wanted] : compilation.program.git_packages) {
    list.add_package(root, compilation.lock.git_packages.at(root));
  }
  return list.finish();
}

}  // namespace herdc::cli
