#include "compiler/backend/docker/build_options.h"

#include <fmt/format.h>

#include "compiler/formats/artifact/shell_words.h"
#include "compiler/formats/dockerfile/ignore_file.h"
#include "compiler/model/topology/architectures.h"
#include "compiler/support/base/hash.h"
#include "compiler/support/base/text.h"

namespace herdc::docker {
namespace {

using Words = std::vector<std::string>;

std::string shell_line(const Words& words) {
  Words quoted;
  for (const auto& word : words) quoted.push_back(artifact::ShellWord::literal(word).text());
  return join(quoted, " ");
}

/// The assignments of one image, without indentation.
struct Assignments {
  Words lines;

  void add(std::string_view name, const std::string& value) {
    if (!value.empty()) lines.push_back(fmt::format("{}={}", name, shell_line({value})));
  }

  void add_array(std::string_view name, const std::vector<Words>& rows) {
    if (rows.empty() || rows.front().empty()) return;
    if (rows.size() == 1) return lines.push_back(fmt::format("{}=({})", name, shell_line(rows.front())));
    lines.push_back(fmt::format("{}=(", name));
    for (const auto& row : rows) lines.push_back("  " + shell_line(row));
    lines.emplace_back(")");
  }
};

void add_source(Assignments& assignments, const model::SourceContext& source, const std::string& dockerfile) {
  assignments.add("context", source.directory.empty() ? "." : source.directory);
  if (!dockerfile.starts_with(standard_prefix)) assignments.add("source_dockerfile", dockerfile);
  assignments.add("ignore_digest", sha256(replace_all(source.ignore_text, "\r", "")));
  std::vector<Words> rows;
  for (const auto& rule : dockerfile::IgnoreFile::parse(source.ignore_text)->rules())
    rows.push_back({rule.exception ? "keep" : "ignore", rule.paths, rule.exception ? rule.directories : ""});
  assignments.add_array("ignore_rules", rows);
}

Words assignments_of(const ImageBuilds::Image& image) {
  const auto& context = *image.context;
  std::vector<Words> flags, features;
  for (const auto& flag : context.flags) flags.push_back({flag.prefix + flag.value});
  for (const auto& feature : context.features)
    features.push_back({feature.name, std::string(feature.docker.empty() ? "0" : feature.docker),
                        std::string(feature.buildah.empty() ? "none" : feature.buildah)});
  Assignments assignments;
  assignments.add_array("parents", {image.parents});
  assignments.add_array("image_flags", flags);
  assignments.add_array("features", features);
  if (!image.os_uses.empty()) assignments.add("is_host_image", "yes");
  if (context.source != nullptr) add_source(assignments, *context.source, image.fields.dockerfile()->path);
  if (context.architectures != Words{topology::default_architecture})
    assignments.add_array("architectures", {context.architectures});
  return assignments.lines;
}

}  // namespace

void add_build_options(artifact::Lines& lines, const std::vector<ImageBuilds::Image>& images,
                       const std::vector<Span>& architecture_origins) {
  lines.add("").add("# Build options of each image. lib.sh describes the variables.");
  lines.add("options_of() {").add("  case $1 in");
  for (const auto& image : images) {
    const auto assignments = assignments_of(image);
    if (assignments.empty()) continue;
    auto origins = image.origins;
    origins.insert(origins.end(), architecture_origins.begin(), architecture_origins.end());
    origins.insert(origins.end(), image.os_uses.begin(), image.os_uses.end());
    for (const auto& flag : image.context->flags) origins.push_back(flag.span);
    for (const auto& parent : images)
      if (std::ranges::count(image.parents, parent.directory) > 0)
        origins.insert(origins.end(), parent.origins.begin(), parent.origins.end());
    origins.insert(origins.end(), {image.fields.base().span(), image.fields.dockerfile().span(),
                                   image.fields.context().span()});
    lines.add("    " + shell_line({image.directory}) + ")", origins);
    for (const auto& line : assignments) lines.add("      " + line, origins);
    lines.add("      ;;", origins);
  }
  lines.add("    *) ;;").add("  esac").add("}");
}

}  // namespace herdc::docker
