#include "compiler/frontend/lower/source_contexts.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>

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

void check_own_files(const model::Model& model, const Program& program, const FileSystem& project,
                     SourceMap& sources, DiagnosticSink& sink) {
  if (model.source_contexts.empty()) return;
  // A context can start above the project, so paths are compared from the top of the repository.
  const auto from_top = [location = project.location()](const std::string& path) {
    return normalize_path(join_path(location, path));
  };
  std::set<std::string> own_files = {from_top("herd.signers"), from_top("herd.toml")};
  for (const auto& file : program.files) {
    if (const auto& path = sources[file.id].path; path.ends_with(".herd")) own_files.insert(from_top(path));
  }

  std::set<const model::SourceContext*> checked;
  for (const auto& [id, context] : model.source_contexts) {
    if (!checked.insert(context.get()).second) continue;
    const auto directory = from_top(context->directory);
    const auto found = std::ranges::find_if(context->entries, [&](const model::ContextEntry& entry) {
      return own_files.contains(join_path(directory, entry.path));
    });
    if (found == context->entries.end()) continue;

    const model::ImageView image(model[id]);
    const auto ignore_path =
        context->ignore_path.empty() ? join_path(context->directory, ".dockerignore") : context->ignore_path;
    auto& warning = sink.report(catalog::own_file_in_context,
                                (image.context() ? image.context() : image.dockerfile()).span(), found->path)
                        .with_note(image->span, "in this block")
                        .with_hint(fmt::format("exclude herdc's own files in `{}`", ignore_path));
    if (project.status(ignore_path).kind == FileKind::symlink) continue;
    const auto& text = context->ignore_text;
    const auto known = sources.find(ignore_path);
    const auto end = static_cast<std::uint32_t>(text.size());
    warning.with_safe_fix(
        fmt::format("add herdc's own files to `{}`", ignore_path),
        Span{known ? *known : sources.add(ignore_path, text), end, end},
        fmt::format("{}{}", text.empty() || text.ends_with('\n') ? "" : "\n", own_file_patterns));
  }
}

}  // namespace herdc::sema
