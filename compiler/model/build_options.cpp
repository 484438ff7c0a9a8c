#include "compiler/model/build_options.h"

namespace herdc::model {

dockerfile::BuildOptions build_options(ImageView image, const std::string& architecture) {
  dockerfile::BuildOptions options;
  for (const auto& [name, value] : image.build_args()) {
    options.build_args[name] = scalar_text(*value).value_or("");
  }
  options.target = image.target().value_or("");
  if (!architecture.empty()) options.build_platform = "linux/" + architecture;
  options.platform = image.platform().value_or(options.build_platform);
  return options;
}

}  // namespace herdc::model
