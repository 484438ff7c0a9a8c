#pragma once

#include "compiler/support/platform/environment.h"
#include "tools/import/import.h"
#include "tools/project/project.h"

/// The parts of an import that read the files of this machine. All paths are absolute.
namespace herdc::importer {

/// Returns the output of a program that has succeeded, or else its last error.
Result<std::string> output_of(const platform::ProgramResult& result);
/// Runs a program on this machine, and returns its output or its last error.
Result<std::string> output_of(const std::vector<std::string>& words, platform::Environment& environment);

/// Parses the JSON `text` of the input `name`. `prefix` starts the path of each value.
Result<Input> parse_input(const std::string& name, const Result<std::string>& text,
                          const std::string& prefix);

/// Lets Docker Compose read `files`, which may belong to several projects, and finds the origins of their
/// values. Fails if Compose 2 is missing, if it rejects a file, or if a project has no active service.
Result<std::vector<ComposeProject>> read_compose_files(const std::vector<std::string>& files,
                                                       const Name& hosts, platform::Environment& environment);

/// Describes `path` for the import of `inputs` into `project`.
LocalFile inspect_file(const std::string& path, const tools::Project& project,
                       const std::vector<ComposeProject>& inputs, platform::Environment& environment);

/// Gives an ignore file to each image whose build context has secrets or data: those of `draft`, and the
/// keys and environment files that git ignores.
void keep_secrets_out_of_images(Draft& draft, const tools::Project& project);

}  // namespace herdc::importer
