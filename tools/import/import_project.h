#pragma once

#include "compiler/pipeline/compile.h"
#include "compiler/support/platform/environment.h"
#include "tools/import/draft.h"

namespace herdc::importer {

/// The input and the destination of `herdc import`.
struct Request {
  std::string kind;                 ///< "compose", "inventory" or "marathon"
  std::vector<std::string> inputs;  ///< files or URLs
  std::string root, entry;          ///< the directory of the new project, and the name of its entry file
  std::vector<std::string> hosts;   ///< those that run a Compose project; see `tools::parse_new_hosts`
  std::vector<std::string> variables = {};  ///< those of an inventory that become columns
  bool converts_routes = false;             ///< whether a proxy replaces Traefik
  Limits limits = {};
};

struct Outcome {
  Draft draft;              ///< the project that was written, with remarks on how it differs from the input
  bool needs_lock = false;  ///< whether it has errors that `herdc lock` resolves
  bool has_errors = false;  ///< whether it has other errors
};

/// Reads and converts the inputs, pins their images and writes the new project. Prints the name of each file.
///
/// Fails without writing a file if an input cannot be read, a required program is missing or a file already
/// exists.
Result<Outcome> import_project(const Request& request, platform::Environment& environment);

}  // namespace herdc::importer
