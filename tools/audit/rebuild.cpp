#include "tools/audit/rebuild.h"

#include <fmt/format.h>

#include <algorithm>
#include <csignal>
#include <deque>
#include <filesystem>

#include "compiler/backend/api/build_secrets.h"
#include "compiler/support/base/text.h"
#include "compiler/support/platform/disk.h"
#include "compiler/support/platform/random.h"
#include "compiler/support/platform/subprocess.h"

namespace herdc::tools {
namespace {

class Rebuild {
 public:
  Rebuild(const ExpectedBuild& build, const RebuildSettings& settings)
      : build_(build), cluster_(*build.compiled), settings_(settings) {
    add_with_parents(build.id);
  }

  Result<oci::Image> run(platform::Environment& environment) const {
    if (const auto written = write_scripts(); !written) return written.failure();
    if (const auto written = write_secrets(); !written) return written.failure();
    const auto built = run_build_script();
    remove_images("docker", "{{.Repository}}:{{.Tag}}");
    if (std::ranges::any_of(images_, [](const auto& image) { return !image.second->features.empty(); })) {
      remove_images("buildah", "{{.Name}}:{{.Tag}}");  // it builds only what Docker cannot
    }
    if (!built) return built.failure();

    const auto bundle = find_bundle();
    if (bundle.empty()) return Failure{fmt::format("it needs a Docker engine for {}", build_.architecture)};
    auto saved = read_images_at(bundle, settings_.read, environment);
    if (!saved) return saved.failure();
    if (!saved->front().inconsistency.empty()) return Failure{saved->front().inconsistency};
    return std::move(saved->front());
  }

 private:
  /// Returns the path of the bundle that the script has saved, or "" if it has built for another
  /// architecture.
  std::string find_bundle() const {
    const auto prefix = image::build_key(build_.name, build_.architecture) + "-";
    std::error_code missing;
    for (const auto& entry : std::filesystem::directory_iterator(copy_.path() + "/images/bundle", missing)) {
      const auto name = entry.path().filename().string();
      if (name.starts_with(prefix) && name.ends_with(".tar")) return entry.path().string();
    }
    return "";
  }

  void add_with_parents(model::DeclId id) {
    const auto& context = cluster_.images.contexts.at(id);
    if (!images_.emplace(cluster_.model[id].name, &context).second) return;
    secret_sources_.merge(backend::build_secret_sources(cluster_.model, id));
    for (const auto parent : context.parents) add_with_parents(parent);
  }

  std::string with_temporary_names(std::string text) const {
    for (const auto& [name, context] : images_) {
      text = replace_all(text, context->reference, prefix_ + name + ":1");
    }
    return text;
  }

  /// Returns the contents of a generated file in the copy, or std::nullopt if the build does not need it.
  std::optional<std::string> copied_contents(const std::string& path, const std::string& bytes) const {
    if (path == "images/build.sh" || path == backend::project_settings || path.starts_with("runtime/")) {
      return bytes;
    }
    for (const auto& [name, context] : images_) {
      const auto directory = "images/" + name + "/";
      if (path == "images/build.d/" + name + ".conf") {  // see runtime/images/catalog.sh
        return with_temporary_names(bytes) +
               fmt::format("ignores_recorded_builds=yes\nrebuild+=({})\n", name);
      }
      if (path == directory + std::string(image::default_dockerfile)) return with_temporary_names(bytes);
      if (path.starts_with(directory)) return bytes;
    }
    return std::nullopt;
  }

  Status write_scripts() const {
    const auto root = platform::Directory::open(copy_.path());
    if (!root) return root.failure();
    for (const auto& [path, file] : cluster_.tree.artifacts) {
      const auto bytes = copied_contents(path, file.bytes);
      if (!bytes) continue;
      const auto directory = root->make_below(parent_path(path));
      if (!directory) return directory.failure();
      auto written = directory->create_file(base_name(path), *bytes, file.executable ? 0755 : 0644);
      if (!written) return written;
    }
    return success();
  }

  Status write_secrets() const {
    if (secret_sources_.empty()) return success();
    const auto values = settings_.read_secrets(secret_sources_);
    if (!values) return values.failure();
    for (const auto& [name, value] : *values) {
      if (auto written = platform::replace_file({secrets_.path(), name}, value); !written) {
        return written;
      }
    }
    return success();
  }

  /// Returns a command that runs `words` with the engine of the rebuild.
  std::vector<std::string> with_engine(std::vector<std::string> words) const {
    if (settings_.uses_default_engine) {
      words.insert(words.begin(), {"env", "-u", "DOCKER_HOST", "DOCKER_CONTEXT=default"});
    }
    return words;
  }

  Status run_build_script() const {
    constexpr std::size_t shown_lines = 12;
    std::deque<std::string> log;
    const auto on_line = [&](bool, std::string_view line) {
      if (!trim(line).empty()) log.push_back(fmt::format("{:.300}", replace_all(line, prefix_, "")));
      if (log.size() > shown_lines) log.pop_front();
    };
    const auto result = platform::run(
        {.words = with_engine({"env", "HERD_BUILD_SECRETS=" + secrets_.path(), "bash",
                               copy_.path() + "/images/build.sh", "--project=" + settings_.project,
                               "--network=" + settings_.network, "--bundle=" + build_.name}),
         .on_line = on_line});
    if (result.exit_code == 0) return success();
    log.push_front(fmt::format("its build exited with status {}", result.exit_code));
    return Failure{join({log.begin(), log.end()}, "\n")};
  }

  /// Removes the temporary names from the image store of `program`, also after an interrupt.
  void remove_images(const std::string& program, const std::string& name_format) const {
    const auto call = [&](std::vector<std::string> words) {
      return platform::run({.words = with_engine(std::move(words)),
                            .tolerated_interrupts = platform::InterruptCounter::count()});
    };
    for (const auto& name : split(call({program, "images", "--format", name_format}).output, "\n")) {
      if (name.starts_with(prefix_)) call({program, "rmi", name});
    }
  }

  const ExpectedBuild& build_;
  const pipeline::Cluster& cluster_;
  const RebuildSettings& settings_;
  std::map<std::string, const image::Context*> images_;  ///< those to build, by name
  std::map<std::string, backend::Deployment::Secret> secret_sources_;
  /// The start of the temporary names. No builder looks for `localhost/` in a public registry.
  const std::string prefix_ = "localhost/herdc-rebuild-" + platform::random_hex(16) + "/";
  const platform::TemporaryDirectory copy_;
  const platform::TemporaryDirectory secrets_{platform::memory_directory()};
};

}  // namespace

Result<oci::Image> rebuild_image(const ExpectedBuild& build, const RebuildSettings& settings,
                                 platform::Environment& environment) {
  std::optional<platform::InterruptCounter> interrupts(std::in_place);
  auto image = Rebuild(build, settings).run(environment);
  const bool is_interrupted = platform::InterruptCounter::count() > 0;
  interrupts.reset();
  if (is_interrupted) std::raise(SIGINT);
  return image;
}

}  // namespace herdc::tools
