#include "tools/cli/picture_output.h"

#include <fmt/format.h>

#include <array>
#include <ostream>

#include "compiler/support/platform/disk.h"
#include "compiler/support/platform/process.h"
#include "compiler/support/platform/subprocess.h"
#include "tools/cli/project.h"

namespace herdc::cli {
namespace {

constexpr auto all_picture_formats =
    std::to_array<PictureFormat>({{"text", ".txt", diagram::write_text},
                                  {"dot", ".dot", diagram::write_dot},
                                  {"mermaid", ".mmd", diagram::write_mermaid},
                                  {"json", ".json", diagram::write_json},
                                  {"svg", ".svg", diagram::write_dot, true},
                                  {"png", ".png", diagram::write_dot, true},
                                  {"pdf", ".pdf", diagram::write_dot, true}});

Result<std::string> draw_with_graphviz(const std::string& dot, std::string_view format,
                                       Environment& environment) {
  if (!platform::is_installed("dot", environment.variable("PATH").value_or(""))) {
    return Failure{fmt::format(
        "the format `{}` needs the program `dot`; install Graphviz, or use `--format mermaid`", format)};
  }
  const platform::TemporaryDirectory directory;
  const platform::Destination input{directory.path(), "graph.dot"};
  if (const auto written = platform::create_file(input, dot); !written) return written.failure();
  auto drawn = environment.run({"dot", fmt::format("-T{}", format), input.display_path()});
  if (drawn.exit_code != 0) return Failure{fmt::format("`dot` failed: {}", trim(drawn.errors, " \n"))};
  return std::move(drawn.output);
}

}  // namespace

std::vector<std::string> picture_formats() {
  std::vector<std::string> names;
  for (const auto& format : all_picture_formats) names.emplace_back(format.name);
  return names;
}

const PictureFormat& select_picture_format(const Options& options) {
  for (const auto& format : all_picture_formats) {
    if (options.picture_format.empty() ? options.output.ends_with(format.extension)
                                       : options.picture_format == format.name) {
      return format;
    }
  }
  return all_picture_formats.front();
}

int write_picture(std::string text, const PictureFormat& format, const Options& options,
                  Environment& environment) {
  if (format.is_drawn) {
    auto drawn = draw_with_graphviz(text, format.name, environment);
    if (!drawn) return report_fatal(drawn.failure().message, environment);
    text = std::move(*drawn);
  }
  if (options.output.empty()) return environment.out << text, exit_success;
  const auto written = platform::replace_file(platform::Destination::from_argument(options.output), text);
  return written ? exit_success : report_fatal(written.failure().message, environment);
}

}  // namespace herdc::cli
