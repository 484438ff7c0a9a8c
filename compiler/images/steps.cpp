#include "compiler/images/steps.h"

#include <fmt/format.h>

#include <utility>

#include "compiler/formats/dockerfile/secrets.h"
#include "compiler/model/instances.h"

namespace herdc::image {
namespace {

using diagnostics::Diagnostic;
using dockerfile::Finding;

void report_download(const Finding& finding, Span span, Span image, DiagnosticSink& sink) {
  with_image(sink.report(catalog::piped_download, span, finding.subject, finding.tool), image)
      .with_hint("download the file once, add it to the project, and COPY it into the image")
      .with_hint(fmt::format(
          "or make `{}` write to a file, and verify it with `sha256sum --check` before running it",
          finding.tool));
}

void report_finding(const Finding& finding, Span span, Span image, DiagnosticSink& sink) {
  switch (finding.kind) {
    case Finding::Kind::piped_download:
      return report_download(finding, span, image, sink);
    case Finding::Kind::unchecked_download:
      with_image(sink.report(catalog::unchecked_download, span, finding.subject, finding.tool), image)
          .with_hint("verify its checksum first: `echo 'DIGEST  FILE' | sha256sum --check &&`")
          .with_hint("or download the file once, add it to the project, and COPY it into the image");
      return;
    case Finding::Kind::unpinned_package:
      with_image(sink.report(catalog::unpinned_package, span, finding.subject), image)
          .with_hint(fmt::format(
              "write `{}=VERSION`; run `apt-cache policy {}` in the base image to list the versions",
              finding.subject, finding.subject));
      return;
    case Finding::Kind::sudo:
      with_image(sink.report(catalog::sudo_in_step, span, finding.subject), image)
          .with_hint("build steps run as root by default; select another user with USER")
          .with_fix({fmt::format("remove `{}`", finding.subject), false, {{span, "", finding.subject}}});
      return;
    case Finding::Kind::docker:
      with_image(sink.report(catalog::docker_in_step, span, finding.subject), image)
          .with_hint("declare a separate `image`, and copy files from it with `COPY --from=NAME`");
      return;
  }
}

}  // namespace

Diagnostic& with_image(Diagnostic& diagnostic, Span image) {
  const bool same = diagnostic.span.file == image.file;
  return diagnostic.with_note(image, same ? "in this image" : "in the Dockerfile of this image");
}

void report_step(const std::vector<Finding>& findings, const SpanOf& span_of, Span image,
                 DiagnosticSink& sink) {
  for (const auto& finding : findings) report_finding(finding, span_of(finding.word), image, sink);
}

void report_root(const dockerfile::RootFileSystem& root, Span span, Span image, DiagnosticSink& sink) {
  with_image(sink.report(catalog::root_file_system, span, root.path.empty() ? "." : root.path), image)
      .with_label(root.evidence)
      .with_hint("start from a base image, and create the files in build steps")
      .with_hint("if the image does not need it, exclude it in `.dockerignore`");
}

void report_secret(std::string_view name, Span span, Span image, DiagnosticSink& sink) {
  with_image(sink.report(catalog::secret_in_image, span, std::string(name)), image)
      .with_hint("declare a `secret`, and pass it to the service in `env` or `secrets`");
}

void report_secret_files(const model::Model& model, model::Typed<model::Files> value,
                         const model::Declaration& owner, DiagnosticSink& sink) {
  const auto& named = *value;
  const auto mark = sink.mark();
  for (const auto id : named.files) {
    const auto& file = model.files[id];
    const auto kind = dockerfile::secret_file_kind(file.path, file.bytes);
    if (!kind) continue;
    auto& diagnostic = sink.report(catalog::secret_file, value.span(), file.path, std::string(*kind),
                                   "the generated directory")
                           .with_note(owner.span, "in this block");
    if (file.path != named.path) diagnostic.with_hint("exclude the file in `.dockerignore`");
    diagnostic.with_hint("to use it at run time, declare a `secret`, which is mounted at /run/secrets/NAME");
  }
  if (!named.git_ignored.empty() && sink.mark() == mark) {
    auto& diagnostic = sink.report(catalog::git_ignored_file, value.span(), named.git_ignored.front(),
                                   "copied into the generated directory")
                           .as_harm()
                           .with_note(owner.span, "in this block");
    if (named.git_ignored.size() > 1) {
      diagnostic.with_label(fmt::format("contains {} ignored files", named.git_ignored.size()));
    }
    diagnostic.with_hint("exclude the file in `.dockerignore`, or commit it if the image needs it")
        .with_hint("if it is confidential, declare a `secret`, which is mounted at /run/secrets/NAME");
  }
  model::attach_owner(owner, mark, sink);
}

}  // namespace herdc::image
