#pragma once

#include <optional>
#include <string>
#include <vector>

#include "compiler/backend/image/missing_pins.h"
#include "compiler/formats/artifact/lines.h"
#include "compiler/model/model.h"
#include "compiler/support/diagnostics/sink.h"

namespace herdc::marathon {

/// A Marathon service and the URLs of its API.
struct Marathon {
  std::string name;
  std::vector<std::string> addresses;  ///< "http://10.0.0.100:8080"
  std::vector<Span> origins;
};

/// The contents of marathon/launch.sh.
struct LaunchPlan {
  struct App {
    std::string name;      ///< the base name of its JSON file
    std::string id;        ///< the app's ID in Marathon
    std::string marathon;  ///< "-" if the cluster has no Marathon
    std::vector<Span> origins;
  };
  std::string cluster;
  Span span;
  std::vector<Marathon> marathons;
  std::vector<App> apps;                ///< in launch order
  std::vector<image::Blocked> blocked;  ///< the apps that lack a pin
};
/// Renders marathon/launch.sh.
artifact::Lines launch_script(const LaunchPlan& launch);

/// Returns the API URLs of a Marathon service. Reports an error if its API port cannot be identified.
Marathon marathon_endpoints(const model::Model& model, model::DeclId service, DiagnosticSink& sink);

/// Reports dependencies of `app` that run on another Marathon.
void check_dependencies(const model::Model& model, const std::vector<model::DeclId>& all, model::DeclId app,
                        DiagnosticSink& sink);

}  // namespace herdc::marathon
