#include "compiler/images/config_entries.h"

#include <algorithm>

#include "compiler/formats/dockerfile/secrets.h"
#include "compiler/images/steps.h"
#include "compiler/model/schedulers.h"
#include "compiler/support/base/file_system.h"
#include "compiler/support/base/text.h"

namespace herdc::image {
namespace {

class EntryCollector {
 public:
  EntryCollector(const model::Model& model, model::ConfigView config, const model::Declaration& owner,
                 DiagnosticSink& sink)
      : model_(model), config_(config), owner_(owner), sink_(sink) {}

  std::optional<ConfigEntries> collect() && {
    if (!check_fields() || !check_job_paths()) return std::nullopt;
    collect_entries();
    if (!check_directory_is_used()) return std::nullopt;
    for (const auto& entry : result_.entries) {
      for (const auto content : entry.content.variants()) check_content(entry, content);
    }
    return std::move(result_);
  }

 private:
  bool check_fields() const {
    const auto content = config_.content();
    if (config_.files().empty() && content.empty() && config_.mounts().empty()) {
      sink_.report(catalog::missing_field, config_.span(), "this config", "any file")
          .with_hint("add an entry to `files`, `content` or `mounts`");
      return false;
    }
    const auto is_absolute = [](const auto& entry) { return entry.first.starts_with('/'); };
    if (config_.to() || (config_.files().empty() && std::ranges::all_of(content.items(), is_absolute))) {
      return true;
    }
    sink_.report(catalog::missing_field, config_.span(), "this config", "`to`")
        .with_hint(
            "add `to = …`: the directory in the container for `files` and for relative paths in `content`");
    return false;
  }

  /// Checks that no file of a job on a scheduler escapes from its directory. The paths of other containers
  /// become paths in the generated directory, which have stricter rules.
  bool check_job_paths() const {
    if (!model::scheduler_of(owner_).valid()) return true;
    bool is_valid = true;
    for (const auto& [key, content] : config_.content()) {
      if (("/" + key + "/").find("/../") != std::string::npos) {
        sink_.report(catalog::config_file, content.key_span(), key, "its path contains `..`")
            .with_hint("write the absolute path of the file in the container");
        is_valid = false;
      }
    }
    return is_valid;
  }

  void collect_entries() {
    const auto to = with_slash(config_.to().value_or(""));
    if (config_.to()) result_.directories.insert(*config_.to());
    for (const auto named : config_.files()) {
      collect_project_files(named, is_directory(named) ? *config_.to() : to + base_name(named->path));
    }
    for (const auto& [target, named] : config_.mounts()) collect_project_files(named, target);
    for (const auto& [key, content] : config_.content()) {
      result_.entries.push_back(
          {key.starts_with('/') ? key : to + key, key, content.key_span(), nullptr, content});
    }
  }

  bool is_directory(model::Typed<model::Files> named) const {
    return model_.files[named->files.front()].path != named->path;
  }

  /// Adds a file or a directory of the project, which becomes `target` in the container.
  void collect_project_files(model::Typed<model::Files> named, const std::string& target) {
    report_secret_files(model_, named, owner_, sink_);
    if (is_directory(named)) result_.directories.insert(target);
    for (const auto id : named->files) {
      const auto& file = model_.files[id];
      const auto inner = std::string(trim(std::string_view(file.path).substr(named->path.size()), "/"));
      result_.entries.push_back(
          {inner.empty() ? target : with_slash(target) + inner, file.path, named.span(), &file});
    }
  }

  /// Checks that `to` does not hide the files of the image behind an empty directory.
  bool check_directory_is_used() const {
    const auto to = config_.to();
    const auto is_below = [&](const ConfigEntry& entry) { return entry.target.starts_with(with_slash(*to)); };
    if (!to || std::ranges::any_of(result_.entries, is_below)) return true;
    sink_.report(catalog::out_of_range, to.span(), "to", "a directory that receives a file", "an empty one")
        .with_hint("remove `to`: absolute paths do not need it")
        .with_fix(diagnostics::removal_fix(to.span()));
    return false;
  }

  void check_content(const ConfigEntry& entry, model::Typed<std::string> content) const {
    // Only the bytes count: a generated file such as `.env` cannot contain a declared secret.
    if (const auto kind = dockerfile::secret_file_kind("", *content)) {
      sink_
          .report(catalog::secret_file, entry.span, entry.subject, std::string(*kind),
                  "the generated directory")
          .with_note(owner_.span, "in this block")
          .with_hint("to use it at run time, declare a `secret`, which is mounted at /run/secrets/NAME");
    }
  }

  const model::Model& model_;
  const model::ConfigView config_;
  const model::Declaration& owner_;
  DiagnosticSink& sink_;
  ConfigEntries result_;
};

}  // namespace

std::optional<ConfigEntries> config_entries(const model::Model& model, model::ConfigView config,
                                            const model::Declaration& owner, DiagnosticSink& sink) {
  return EntryCollector(model, config, owner, sink).collect();
}

}  // namespace herdc::image
