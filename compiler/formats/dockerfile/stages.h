#pragma once

#include <cstddef>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "compiler/formats/dockerfile/parse.h"

/// The stages of a Dockerfile, with variables expanded and references to other stages resolved.
namespace herdc::dockerfile {

/// A `--mount=type=secret` of RUN.
struct SecretMount {
  std::string id;  ///< With variables expanded as in `StageInstruction::operands`.
  bool is_required = false;
  Range flag;
};

struct StageInstruction {
  const Instruction* instruction;  ///< Points into the `File`. For ONBUILD, this is the trigger.
  /// The sources of COPY and ADD other than here-documents, the context paths that RUN mounts, or the
  /// argument of WORKDIR or USER. Variables are expanded; one that the file does not declare remains as
  /// `${NAME}`.
  std::vector<Word> operands;
  std::vector<std::size_t> stages;  ///< The stages that the step copies or mounts files from.
  std::vector<SecretMount> secrets = {};
  std::string destination = {};                       ///< Of COPY and ADD, expanded like `operands`.
  std::map<std::string, std::string> variables = {};  ///< Those of ARG and ENV that a RUN mentions.
};

struct BuildStage {
  const Instruction* from;            ///< Points into the `File`.
  std::string name;                   ///< In lowercase; empty if the stage has no name.
  std::optional<std::size_t> parent;  ///< The stage that FROM names, if any.
  bool starts_empty = false;          ///< True if the stage or its first ancestor is `FROM scratch`.
  std::vector<StageInstruction> steps;
  bool is_used = true;  ///< False if the target does not depend on the stage.
};

struct Build {
  std::vector<const Instruction*> arguments;  ///< The ARG instructions before the first FROM.
  std::vector<BuildStage> stages;
  std::optional<std::size_t> target;  ///< std::nullopt if there is no stage with the requested name.
  std::vector<Reference> references;  ///< In file order.
  std::vector<SyntaxError> errors;    ///< Invalid references.
};

/// Interprets the ARG, ENV and FROM instructions of `file`, which must outlive the result.
/// Source: BuildKit 0.32, `frontend/dockerfile/dockerfile2llb/convert.go`.
Build resolve_stages(const File& file, const BuildOptions& options);

/// Returns the indices of the target and of the stages that it is built on, starting with the first ancestor.
std::vector<std::size_t> target_chain(const Build& build);

}  // namespace herdc::dockerfile
