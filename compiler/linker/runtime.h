#pragma once

#include <initializer_list>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "compiler/formats/artifact/lines.h"
#include "compiler/model/credentials/logins.h"

/// The Bash library of runtime/, which generator/ has linked, and the frame of the scripts that import it. A
/// generated script holds only the values of its project. runtime/README.md describes the library.
namespace herdc::runtime {

/// Returns the contents of a file of the runtime, such as "docker/flags.tsv". The file must exist.
std::string_view file(std::string_view path);

/// Returns the files that a script needs in order to import `module`, such as "service/main". These are
/// runtime/import.sh, and runtime/FOLDER.sh for the folders of that module and of all that it imports.
std::set<std::string> paths_for(std::string_view module);

/// Adds the files of `paths_for` to `tree`, unless it already has them. Each folder is linked into one file.
void add_module(artifact::Tree& tree, std::string_view module, const model::Declaration& cluster);

/// Adds the lines that import `module` to a script, which is `depth` directories below the generated one.
void add_import(artifact::Lines& lines, std::string_view module, int depth = 1);

/// Returns the first lines of a script. `about` is a sentence that describes it, and `span` is its
/// declaration.
artifact::Lines script_head(const std::string& about, Span span);

/// Returns `text` as one word, or `words` as the value of an array: "(a 'b c')".
std::string literal(std::string_view text);
std::string literals(const std::vector<std::string>& words);

/// Returns the array `logins` for common/logins.sh, with the names of the secrets but not the passwords.
artifact::Lines login_table(const model::Model& model, const model::Logins& logins);

}  // namespace herdc::runtime
