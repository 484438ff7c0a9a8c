#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "compiler/formats/dockerfile/root_files.h"
#include "compiler/formats/dockerfile/steps.h"
#include "compiler/model/views.h"
#include "compiler/support/diagnostics/sink.h"

/// Diagnostics about build steps, shared by generated and user-written Dockerfiles. The parameter `image` is
/// the span of the image declaration, in which they can be suppressed.
namespace herdc::image {

/// Maps the index of a word in a step to its span.
using SpanOf = std::function<Span(std::size_t word)>;

/// Adds a note that points at `image`, which shows where to put an `allow`.
diagnostics::Diagnostic& with_image(diagnostics::Diagnostic& diagnostic, Span image);

/// Reports the findings of one step.
void report_step(const std::vector<dockerfile::Finding>& findings, const SpanOf& span_of, Span image,
                 DiagnosticSink& sink);

/// Reports that the step at `span` brings `root` into the image.
void report_root(const dockerfile::RootFileSystem& root, Span span, Span image, DiagnosticSink& sink);

/// Reports that the setting `name` would store a secret in the image.
void report_secret(std::string_view name, Span span, Span image, DiagnosticSink& sink);

/// Reports each private key or environment file among the files that `value` names. The diagnostic points at
/// `value`, so that it never shows the secret. `owner` is the block in which it can be suppressed.
void report_secret_files(const model::Model& model, model::Typed<model::Files> value,
                         const model::Declaration& owner, DiagnosticSink& sink);

}  // namespace herdc::image
