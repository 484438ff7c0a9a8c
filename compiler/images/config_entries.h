#pragma once

#include <optional>
#include <set>
#include <string>
#include <vector>

#include "compiler/model/views.h"
#include "compiler/support/diagnostics/sink.h"

namespace herdc::image {

/// A file that the container receives: a copy of a project file, or generated content.
struct ConfigEntry {
  std::string target;   ///< The path in the container.
  std::string subject;  ///< The name in diagnostics.
  Span span;
  const model::InputFile* source = nullptr;
  model::PerHostView<model::Typed<std::string>> content = {};
};

struct ConfigEntries {
  std::vector<ConfigEntry> entries;
  std::set<std::string> directories;  ///< In the container: `to`, and the targets of project directories.
};

/// Returns `directory` with exactly one trailing slash.
inline std::string with_slash(const std::string& directory) {
  return directory.ends_with('/') ? directory : directory + "/";
}

/// Lists the files of the `config` of `owner`, and reports those that hold a secret. Reports an error and
/// returns std::nullopt if there is no file, or if `to` is missing or unused.
std::optional<ConfigEntries> config_entries(const model::Model& model, model::ConfigView config,
                                            const model::Declaration& owner, DiagnosticSink& sink);

}  // namespace herdc::image
