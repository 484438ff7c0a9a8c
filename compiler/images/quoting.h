#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "compiler/model/value.h"

/// Quoting for Dockerfiles. All data enters a generated Dockerfile through these functions, and the
/// integration tests compare each of them with a real `docker build`.
namespace herdc::image {

/// The maximum line length in bytes. Depending on the builder, a longer line is dropped or rejected.
inline constexpr std::size_t max_dockerfile_line_bytes = 65535;

/// Quotes `value` for ENV, LABEL, WORKDIR and COPY, where `$`, quotes and `\` are special.
/// Plain words are not quoted. `value` must pass `validate_dockerfile_word`.
std::string dockerfile_word(std::string_view value);
/// Returns a description of the first character that cannot be quoted ("a newline"), if there is one.
std::optional<std::string> validate_dockerfile_word(std::string_view value);

/// Formats `words` in the exec form `["a", "b"]`, which can hold any character except NUL.
std::string exec_form(const std::vector<std::string>& words);

/// Formats a shell command for RUN. Uses the shell form if both of Docker's parsers pass the command on
/// unchanged, and otherwise the exec form with `/bin/sh -c`.
std::string run_form(std::string_view command);

/// Returns whether `path` is in /proc or /sys. A working directory there has allowed container escapes
/// (CVE-2024-21626), and a mount there hides kernel state.
bool is_kernel_directory(std::string_view path);

/// Formats a duration for Docker: "10s", "1500ms".
std::string docker_duration(model::Duration duration);

}  // namespace herdc::image
