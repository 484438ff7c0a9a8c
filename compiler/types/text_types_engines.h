#pragma once

#include <string>
#include <string_view>

/// Grammars of the text types that Mesos, Marathon and HAProxy bring. Each returns "" when the text fits,
/// otherwise what is wrong with it.
namespace herdc::sema {

std::string version_problem(std::string_view text);         ///< "1.11", "0.28.2"
std::string word_problem(std::string_view text);            ///< printable ASCII without spaces
std::string flag_name_problem(std::string_view text);       ///< of Mesos: [a-z][a-z0-9_]*
std::string marathon_field_problem(std::string_view text);  ///< snake_case
std::string app_group_problem(std::string_view text);       ///< "/a/b.c": each part is an app name
std::string url_path_problem(std::string_view text);        ///< "/master/state?x=1"
std::string server_address_problem(std::string_view text);  ///< "10.0.0.9:8080"
std::string app_name_problem(std::string_view text);        ///< "api-1.3.2": one segment of an app ID

/// Checks the name of an app's variable or label. Marathon accepts any non-empty name (1.11,
/// `EnvVarValidation`), so only names that cannot be passed on or displayed, and herdc's own labels, fail.
std::string app_env_name_problem(std::string_view text);
std::string app_label_name_problem(std::string_view text);

/// Accepts Marathon's port names (1.11, `LegacyName`), and also `_`, which only services can use.
std::string port_name_problem(std::string_view text);

}  // namespace herdc::sema
