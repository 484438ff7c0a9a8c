#pragma once

#include <herdc/embedded_runtime_files.h>
#include <herdc/embedded_runtime_scripts.h>

#include <initializer_list>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "compiler/formats/artifact/lines.h"
#include "compiler/model/topology/logins.h"

/// The runtime, which is the Bash library in the subfolders, and the frame of the scripts that import it. A
/// generated script holds only the values of its project. README.md describes the library.
namespace herdc::runtime {

/// Returns the contents of a file of the runtime, such as "docker/flags.tsv". The file must exist.
std::string_view file(std::string_view path);

/// Returns the files that a script needs in order to import `module`, such as "service/main". These are the
/// whole folders of that module and of all that it imports. The paths start with "runtime/".
std::set<std::string> paths_for(std::string_view module);

/// Adds the files of `paths_for` to `tree`, unchanged, unless it already has them.
void add_module(artifact::Tree& tree, std::string_view module, const model::Declaration& cluster);

/// Adds the lines that import `module` to a script, which is `depth` directories below the generated one.
void add_import(artifact::Lines& lines, std::string_view module, int depth = 1);

/// Returns the file NAME.sh of `files` without its first line, a shellcheck directive, and without its final
/// newline. By default, it is one of the parts in scripts/, which several backends share.
std::string_view part(std::string_view name,
                      std::span<const embedded::File> files = embedded::runtime_scripts);
std::string_view body(const embedded::File& file);

/// Returns the parts with which the lib.sh of every provision.sh starts.
std::vector<std::string_view> agent_parts();

/// Renders a lib.sh that consists of `parts`. `origin` is the declaration for which it exists.
artifact::Lines library(Span origin, const std::vector<std::string_view>& parts);

/// Returns the first lines of a script. `about` is a sentence that describes it, and comes from `origins`.
artifact::Lines script_head(const std::string& about, std::initializer_list<Span> origins);

/// Adds the line that sources the lib.sh next to the script.
void add_library(artifact::Lines& lines);

/// Returns `text` as one word, or `words` as the value of an array: "(a 'b c')".
std::string literal(std::string_view text);
std::string literals(const std::vector<std::string>& words);

/// Returns the array `logins` for scripts/logins.sh, with the names of the secrets but not the passwords.
artifact::Lines login_table(const model::Model& model, const topology::Logins& logins);

}  // namespace herdc::runtime
