#include "compiler/checks/generated_secrets.h"

#include <fmt/format.h>

#include <algorithm>

#include "compiler/model/views.h"
#include "compiler/support/base/file_system.h"
#include "compiler/support/base/regex.h"
#include "compiler/support/base/text.h"

namespace herdc::checks {
namespace {

bool is_in_build_context(const model::Model& model, const std::string& path) {
  return std::ranges::any_of(model.source_contexts, [&](const auto& image) {
    const auto& context = *image.second;
    return std::ranges::any_of(
        context.entries, [&](const auto& entry) { return join_path(context.directory, entry.path) == path; });
  });
}

}  // namespace

void validate_generated_secrets(const model::Model& model, DiagnosticSink& sink) {
  static const Regex in_directory(R"(\.?\w[\w.-]*(/\w[\w.-]*)+)");
  for (const auto secret : model::all<model::SecretView>(model)) {
    const auto file = secret.generate();
    if (!file) continue;
    if (!in_directory.matches(*file)) {
      sink.report(catalog::out_of_range, file.span(), "generate", "a file in a directory of the project",
                  fmt::format("\"{}\"", printable(*file)))
          .with_hint(fmt::format("write `generate = \"secrets/{}\"`", secret->name));
    } else if (is_in_build_context(model, *file)) {
      sink.report(catalog::secret_file, file.span(), *file, "a secret", "an image")
          .with_hint(
              fmt::format("exclude `{}` in the .dockerignore of the build context", parent_path(*file)));
    }
  }
}

}  // namespace herdc::checks
