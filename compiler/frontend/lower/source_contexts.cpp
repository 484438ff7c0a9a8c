#include "compiler/frontend/lower/source_contexts.h"

#include "compiler/frontend/eval/context_files.h"
#include "compiler/model/views.h"
#include "compiler/support/source/source_map.h"

namespace herdc::sema {

void add_source_contexts(model::Model& model, const FileSystem& project, DiagnosticSink& sink) {
  // By directory and ignore file, because many images can be built from one context.
  std::map<std::pair<std::string, std::string>, std::shared_ptr<const model::SourceContext>> scanned;
  for (const auto id : model.of_kind(schema::BlockType::image)) {
    const model::ImageView image(model[id]);
    if (!image->valid || !image.dockerfile()) continue;
    const auto& dockerfile = image.dockerfile()->path;
    const auto directory = image.context() ? image.context()->path : parent_path(dockerfile);
    if (directory.starts_with(standard_prefix)) continue;
    const auto ignore_path = find_ignore_file(project, directory, dockerfile);
    auto& context = scanned[{directory, ignore_path}];
    if (context == nullptr) {
      auto found = scan_context(project, directory, ignore_path);
      if (!found) {
        sink.report(catalog::missing_input, (image.context() ? image.context() : image.dockerfile()).span(),
                    directory.empty() ? "." : directory, found.failure().message);
        model.declarations[id].valid = false;
        continue;
      }
      context = std::make_shared<const model::SourceContext>(std::move(*found));
    }
    model.source_contexts[id] = context;
  }
}

}  // namespace herdc::sema
