#pragma once

#include "tools/cli/options.h"
#include "tools/graph/writers.h"

/// The options `--format` and `--output` of `herdc graph` and `herdc lineage`.
namespace herdc::cli {

/// A value of `--format`, with the extension of `--output` that selects it.
struct PictureFormat {
  std::string_view name;
  std::string_view extension;
  std::string (*write)(const diagram::Pictures& pictures);
  bool is_drawn = false;  ///< `write` produces DOT, which Graphviz converts to this format
};

/// Returns the values of `--format`.
std::vector<std::string> picture_formats();

/// Selects the format from `--format` or the extension of `--output`, and defaults to text.
const PictureFormat& select_picture_format(const Options& options);

/// Writes `text`, the result of `format.write`, to `--output` or to standard output. Returns the exit status.
int write_picture(std::string text, const PictureFormat& format, const Options& options,
                  Environment& environment);

}  // namespace herdc::cli
