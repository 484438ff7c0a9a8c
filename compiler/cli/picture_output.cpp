#include "compiler/cli/picture_output.h"

#include <fmt/format.h>

#include <array>
#include <ostream>

#include "compiler/cli/project.h"
#include "compiler/support/platform/disk.h"

namespace herdc::cli {
namespace {

constexpr auto all_picture_formats =
    std::to_array<PictureFormat>({{"text", ".txt", diagram::write_text},
                                  {"dot", ".dot", diagram::write_dot},
                                  {"mermaid", ".mmd", diagram::write_mermaid},
                                  {"json", ".json", diagram::write_json},
                                  {"svg", ".svg", diagram::write_svg}});

}  // namespace

std::vector<std::string> picture_formats() {
  std::vector<std::string> names;
  for (const auto& format : all_picture_formats) names.emplace_back(format.name);
  return names;
}

const PictureFormat* select_picture_format(const Options& options, Environment& environment) {
  for (const auto& format : all_picture_formats)
    if (options.picture_format.empty() ? options.output.ends_with(format.extension)
                                       : options.picture_format == format.name)
      return &format;
  for (const auto* extension : {".png", ".pdf", ".jpg", ".jpeg", ".gif", ".webp"}) {
    if (!options.output.ends_with(extension)) continue;
    report_fatal(fmt::format("cannot write `{}`: unsupported image format; use `.svg`, or convert "
                             "`--format dot` with Graphviz",
                             options.output),
                 environment);
    return nullptr;
  }
  return &all_picture_formats.front();
}

int write_picture(const std::string& text, const Options& options, Environment& environment) {
  if (options.output.empty()) return environment.out << text, exit_success;
  const auto written = platform::replace_file(options.output, text);
  return written ? exit_success : report_fatal(written.failure().message, environment);
}

}  // namespace herdc::cli
