#pragma once

#include "tools/audit/image_sources.h"
#include "tools/lock/registry_logins.h"

namespace herdc::pin {

/// Reads the builds of the project's images for an audit, without contacting a host.
class BuildReader {
 public:
  /// `directory` is the parent of the generated directories.
  BuildReader(std::string directory, RegistryLogins& logins, tools::ReadSettings settings,
              Environment& environment)
      : directory_(std::move(directory)), logins_(logins), settings_(settings), environment_(environment) {}

  /// Reads a build from the first source that has it: the bundle, the Docker engine or the registry. Reports
  /// an error if none has it, or if its bundle has further images or tags.
  std::optional<oci::Image> read(const tools::ExpectedBuild& expected, const model::Build& build,
                                 DiagnosticSink& sink);

  bool has_bundle(const tools::ExpectedBuild& expected, const std::string& id) const;
  /// Works like `read`, with the bundle as the only source.
  std::optional<oci::Image> read_bundle(const tools::ExpectedBuild& expected, const std::string& id,
                                        DiagnosticSink& sink);

 private:
  std::string bundle_of(const tools::ExpectedBuild& expected, const std::string& id) const;
  tools::Images from_engine(const model::Build& build);
  tools::Images from_registry(const model::Build& build, const std::string& architecture);

  const std::string directory_;
  RegistryLogins& logins_;
  const tools::ReadSettings settings_;
  Environment& environment_;
};

}  // namespace herdc::pin
