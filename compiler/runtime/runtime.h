#pragma once

#include <herdc/embedded_runtime_scripts.h>

#include <initializer_list>
#include <string>
#include <string_view>
#include <vector>

#include "compiler/formats/artifact/lines.h"
#include "compiler/model/topology/logins.h"

/// Assembles the generated Bash scripts. A script holds only the values of its project. Its code is the
/// runtime, which is in the lib.sh next to it and is the same in every project, so that reviewers can skip
/// it.
namespace herdc::runtime {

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
