#pragma once

#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "compiler/formats/artifact/tree.h"
#include "compiler/images/contexts.h"
#include "compiler/model/credentials/logins.h"
#include "compiler/model/views.h"

/// The frame of every ENGINE/launch.sh: options, retries, ownership, reports and pruning.
/// runtime/launcher/engine.sh lists the shell functions that an engine supplies.
namespace herdc::runtime {

/// A row of a table in the script.
struct Row {
  std::string text;
  std::vector<Span> origins;
};

/// An engine's part of its launcher.
struct LaunchScript {
  std::string engine;                  ///< the name of the script's directory
  std::string marker;                  ///< the name by which the generated definitions refer to their cluster
  std::string_view scheduler_columns;  ///< describes the words that follow the name in `schedulers`
  std::string_view workload_columns = {};        ///< describes the words that follow the kind in `workloads`
  std::vector<Row> schedulers = {};              ///< "NAME WORD..."
  std::vector<Row> workloads = {};               ///< "NAME SCHEDULER app|job WORD...", in launch order
  std::map<std::string, Row> secret_files = {};  ///< the path of each secret that has a `file`, by name
  model::Logins logins = {};                     ///< those that the script passes to the scheduler
};

/// Returns the name by which the shell function `credential` finds `secret`.
std::string use_secret(LaunchScript& script, model::SecretView secret);

/// Appends a word to `row` for the shell function `credential`: the name of the secret that the API of a
/// Marathon or a Chronos requires, or "-".
void add_api_password(LaunchScript& script, Row& row, const model::Model& model, model::DeclId scheduler);

/// Appends a word to `row` for the shell function `set_mesos_login`: "PRINCIPAL:SECRET" if a Marathon logs in
/// to its masters, or "-".
void add_mesos_login(LaunchScript& script, Row& row, const model::Model& model, model::DeclId marathon);

/// Adds ENGINE/launch.sh to `tree`, with the module ENGINE/launch that it imports. The script skips the apps
/// and jobs that lack a pin.
void add_launch_script(const LaunchScript& script, const model::Model& model, const image::Contexts& images,
                       artifact::Tree& tree);

}  // namespace herdc::runtime
