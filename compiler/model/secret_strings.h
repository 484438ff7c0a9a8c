#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "compiler/model/views.h"

/// Strings that contain secrets. In the model and in the generated files, such a string is a template with
/// the placeholder `${secret:NAME}` for each secret, which the scripts replace at delivery; see
/// runtime/common/templates.sh. `|url` and `|json` after the name escape the value, from left to
/// right.
namespace herdc::model {

inline constexpr std::string_view placeholder_start = "${secret:";

std::string placeholder(const std::string& secret);

/// Escapes the literal parts of a template with `escape`, and appends `filter` to each placeholder.
std::string filter_template(std::string_view text, std::string_view filter,
                            std::string (*escape)(std::string_view));

/// Returns whether `value` is a template.
inline bool is_template(View value) {
  return value && value.raw()->has_secrets;
}

/// Returns the secrets that `value` refers to, directly or as a template, without duplicates.
std::vector<SecretView> secrets_in(const Model& model, View value);

/// Returns the variables, the arguments and the generated configuration files of a service, an app or a job,
/// on all of its hosts. Only these can be templates.
std::vector<AnyView> possible_templates(const Declaration& workload);

/// Returns the name under which the scripts store the result of a template. No secret has such a name.
std::string assembled_name(std::string_view text);

/// Returns the name of the variable through which a scheduler passes an argument that is a template.
std::string argument_variable(AnyView argument);

}  // namespace herdc::model
