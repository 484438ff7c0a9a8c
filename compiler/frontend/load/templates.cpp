#include "compiler/frontend/load/templates.h"

#include "compiler/frontend/load/paths.h"
#include "compiler/frontend/syntax/parse.h"
#include "compiler/support/base/git_text.h"

namespace herdc::sema {
namespace {

/// Adds the template at `path` to `sources`, unless an earlier call has done so.
Result<FileId> read_template(const FileSystem& files, const std::string& prefix, const std::string& path,
                             const std::string& root, SourceMap& sources) {
  if (const auto known = sources.find(prefix + path)) return *known;
  if (files.status(path).kind == FileKind::directory) return Failure{"it is a directory"};
  std::vector<std::string> found;
  if (auto problem = collect_files(files, path, found)) return Failure{*problem};
  if (auto problem = check_committed(files, path, root)) return *problem;
  auto text = files.read(path, syntax::max_file_bytes);
  if (!text) return text.failure();
  return sources.add(prefix + path, normalize_line_endings(std::move(*text)));
}

}  // namespace

void load_templates(ast::File& file, const FileSystem& files, const std::string& root, SourceMap& sources,
                    DiagnosticSink& sink, const Limits& limits) {
  const auto& caller = sources[file.id].path;
  const std::string prefix(caller.starts_with(standard_prefix) ? standard_prefix : "");
  for (const auto& included : file.templates) {
    const auto& [written, span] = included->path;
    const auto path = resolve_relative_path(caller.substr(prefix.size()), written);
    if (const auto problem = check_inside(files, path, root)) {
      sink.report(catalog::missing_input, span, written, problem->message);
    } else if (const auto id = read_template(files, prefix, *path, root, sources)) {
      included->text = syntax::parse_template(sources, *id, file, sink, limits);
    } else {
      sink.report(catalog::missing_input, span, written, id.failure().message)
          .with_hint(files.status(*path).kind == FileKind::regular
                         ? "a template must be a committed text file; pass a secret in `secrets` or `env`"
                         : suggest_file(files, *path));
    }
  }
}

}  // namespace herdc::sema
