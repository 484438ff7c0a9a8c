#pragma once

#include "tools/import/import.h"

/// Decides which values of a Compose project are secrets, by their origins as well as by their names.
namespace herdc::importer {

/// Returns the names of the variables that a project may take from Compose's own environment.
std::set<std::string> used_variables(const Input& model, const Input& templates);

/// Reads a map of variables or a list of "NAME=TEXT" in `Origins::templates`. A variable has no text if it
/// takes its value from Compose's own environment.
std::map<std::string, std::optional<std::string>> assignments_of(const Input& variables);

/// Substitutes `variables` as Compose does. The result differs from Compose's for a nested reference.
std::string substitute(const std::string& text, const std::map<std::string, std::string>& variables);

/// The functions that return secrets also declare them, once for each variable. Equal values from different
/// variables are different secrets.
class ProjectSecrets {
 public:
  /// Declares all secrets of `project`, so that they are recognized in every string. Adds each value that
  /// was not public to `Draft::private_values`.
  ProjectSecrets(Draft& draft, const ComposeProject& project);

  /// Returns the secrets that Compose has substituted into `templates`, a part of `Origins::templates`.
  std::vector<Secret> in(const Input& templates) const;
  /// Returns the secrets that are in the value of a `variable` in the environment of `service`.
  std::vector<Secret> in_environment(const Input& service, const Input& variable) const;
  /// Returns the value of such a variable with each secret at the place of its reference, or std::nullopt if
  /// only `Draft::hide_secrets` can tell.
  std::optional<Expression> as_written(const Input& service, const Input& variable) const;
  /// Returns the key of the first service that has the same `variable` as a part of the same environment.
  std::string first_user_of(const Input& service, const Input& variable) const;

 private:
  /// Returns the secret of a variable that Compose substitutes, if it is one.
  std::optional<Secret> secret_of_variable(const std::string& name) const;
  bool is_committed(const std::string& name, const std::string& value) const;
  /// Notes a value that was not public, and returns whether it must be a secret.
  bool note_private(const std::string& name, const std::string& value) const;

  Draft& draft_;
  const ComposeProject& project_;
  const Origins& origins_;
  std::set<std::string> names_;       ///< of the project, and of its services, volumes and networks
  std::set<std::string> structural_;  ///< the variables in keys that no secret can replace, such as `image`
};

}  // namespace herdc::importer
