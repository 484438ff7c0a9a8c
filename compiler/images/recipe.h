#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "compiler/model/model.h"
#include "compiler/support/diagnostics/sink.h"

namespace herdc::image {

/// An instruction of a generated Dockerfile. `rest` holds its arguments; see `wrap_instruction`.
struct Instruction {
  std::string_view keyword;
  std::string rest;
  std::vector<Span> origins;
};

/// A project file that is added to the build context for a COPY.
struct CopiedFile {
  std::string path;  ///< The path in the context.
  model::InputFileId file;
  bool executable = false;
  Span named;
};

/// The instructions and files of an image that is built from `steps`.
struct Recipe {
  std::vector<Instruction> instructions;
  std::vector<CopiedFile> files;
};

/// Translates the fields of a valid image without a `dockerfile`. `from` is the reference of its base.
/// Reports values that a Dockerfile cannot express, secrets and unsafe steps.
Recipe recipe(const model::Model& model, model::DeclId image, std::string_view from,
              const std::string& architecture, DiagnosticSink& sink);

}  // namespace herdc::image
