#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "compiler/diagnostics/sink.h"
#include "compiler/dockerfile/steps.h"
#include "compiler/model/views.h"

/// Diagnostics about build steps, shared by generated and user-written Dockerfiles. The parameter `image` is
/// the span of the image declaration, in which they can be suppressed.
namespace herdc::image {

/// An archive that was copied into an image and has not been unpacked yet.
struct Packed {
  Span span;
  std::string path;
  std::string_view kind;
};

/// Maps the index of a word in a step to its span.
using SpanOf = std::function<Span(std::size_t word)>;

/// Reports the findings of one step. Archives that the step unpacks are reported and removed from `packed`.
void report_step(const std::vector<dockerfile::Finding>& findings, const SpanOf& span_of, Span image,
                 std::vector<Packed>& packed, DiagnosticSink& sink);

/// Reports that `archive` is unpacked into the image.
void report_archive(const Packed& archive, Span image, DiagnosticSink& sink);

/// Reports that the setting `name` would store a secret in the image.
void report_secret(std::string_view name, Span span, Span image, DiagnosticSink& sink);

/// Reports each private key or environment file among the files that `value` names. The diagnostic points at
/// `value`, so that it never shows the secret. `owner` is the block in which it can be suppressed.
void report_secret_files(const model::Model& model, model::Typed<model::Files> value,
                         const model::Declaration& owner, DiagnosticSink& sink);

}  // namespace herdc::image
