#include <algorithm>
#include <array>

#include "compiler/formats/dockerfile/parse.h"

namespace herdc::dockerfile {
namespace {

struct FeatureVersions {
  std::string_view name;
  std::string_view docker;
  std::string_view buildah;
};

// Sources: the Dockerfile reference of BuildKit 0.32, the BuildKit versions that Docker Engine bundles, and
// the changelog of buildah 1.44.
constexpr std::array<FeatureVersions, 17> feature_versions = {{
    {"a here-document", "23.0", "1.33"},
    {"FROM --platform", "20.10", "1.28"},  // the oldest versions that were tested with $BUILDPLATFORM
    {"RUN --mount", "20.10", "1.24"},
    {"RUN --network", "23.0", "1.30"},
    {"RUN --security", "29.0", ""},
    {"RUN --device", "29.0", ""},
    {"COPY --chmod", "20.10", "1.20"},
    {"COPY --link", "23.0", "1.41"},
    {"COPY --exclude", "28.5", "1.38"},
    {"COPY --parents", "29.0", "1.40"},
    {"ADD --chmod", "20.10", "1.20"},
    {"ADD --link", "23.0", "1.41"},
    {"ADD --checksum", "25.0", "1.33"},
    {"ADD --keep-git-dir", "25.0", ""},
    {"ADD --unpack", "28.3", ""},
    {"ADD --exclude", "28.5", "1.38"},
    {"HEALTHCHECK --start-interval", "25.0", "1.37"},
}};

}  // namespace

std::vector<Feature> required_features(const File& file) {
  const bool selects_frontend = std::ranges::count(file.directives, "syntax", &Directive::name) > 0;
  std::vector<Feature> features;
  const auto add = [&](const std::string& name, Range range) {
    const auto row = std::ranges::find(feature_versions, name, &FeatureVersions::name);
    if (row != feature_versions.end() && std::ranges::count(features, name, &Feature::name) == 0) {
      features.push_back({name, range, selects_frontend ? "" : row->docker, row->buildah});
    }
  };
  for (const auto& written : file.instructions) {
    const auto& instruction = written.trigger.empty() ? written : written.trigger.front();
    for (const auto& flag : instruction.flags) {
      add(instruction.keyword + " " + flag.text.substr(0, flag.text.find('=')), flag.range);
    }
    if (!instruction.heredocs.empty()) add("a here-document", instruction.heredocs.front().marker);
  }
  return features;
}

}  // namespace herdc::dockerfile
