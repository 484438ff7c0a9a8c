#include "compiler/remote/secrets.h"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>

#include "compiler/remote/vault.h"
#include "compiler/support/base/text.h"
#include "compiler/support/platform/process.h"
#include "compiler/support/platform/random.h"
#include "compiler/support/platform/streams.h"
#include "compiler/support/platform/subprocess.h"

namespace herdc::remote {
namespace {

/// Removes the final newline of a single line. A file of several lines, such as an SSH key, is invalid
/// without it.
std::string without_line_end(std::string value) {
  if (value.ends_with('\n') && std::ranges::count(value, '\n') == 1) value.pop_back();
  return value;
}

Result<std::string> output_of(const std::vector<std::string>& words, const std::string& directory) {
  auto [status, output, errors] = platform::run({.words = words, .directory = directory});
  if (status != 0) {
    return Failure{fmt::format("{} exited with status {}{}{}", words.front(), status,
                               errors.empty() ? "" : ": ", trim(errors, "\n"))};
  }
  return without_line_end(std::move(output));
}

Result<std::vector<std::string>> vault_passwords(const SecretSettings& settings,
                                                 const platform::Environment& environment) {
  auto identities = settings.vault_password_files;
  identities.push_back(environment.variable("ANSIBLE_VAULT_PASSWORD_FILE").value_or(""));
  for (const auto& identity : split(environment.variable("ANSIBLE_VAULT_IDENTITY_LIST").value_or(""), ",")) {
    identities.emplace_back(trim(identity));
  }
  std::erase(identities, "");

  std::vector<std::string> passwords;
  for (const auto& identity : identities) {
    const bool has_label = identity.find('@') < identity.find('/');
    auto path = has_label ? identity.substr(identity.find('@') + 1) : identity;
    if (path.starts_with("~/")) path.replace(0, 1, environment.variable("HOME").value_or("~"));
    std::vector<std::string> arguments;
    if (std::filesystem::path(path).stem().string().ends_with("-client")) {  // Ansible's convention
      arguments = {"--vault-id", has_label ? split(identity, "@").front() : "default"};
    }
    const auto password = read_password(path, "Vault", arguments);
    if (!password) return password.failure();
    passwords.emplace_back(trim(*password, " \t\r\n"));
  }
  return passwords;
}

/// Returns the value that replaces a generated file, of which the variable is a copy, or "". CI systems pass
/// a secret that they do not have as an empty variable.
std::string override_of(const backend::Deployment::Secret& source, const platform::Environment& environment) {
  return without_line_end(environment.variable(source.variable).value_or(""));
}

Result<std::string> resolve(const backend::Deployment::Secret& source, const std::string& directory,
                            const std::vector<std::string>& passwords,
                            const platform::Environment& environment) {
  if (!source.command.empty()) return output_of(source.command, directory);
  if (!source.generated_file.empty()) {
    if (auto value = override_of(source, environment); !value.empty()) return value;
    return output_of({"cat", "--", source.generated_file}, directory);
  }
  if (!source.variable.empty()) {
    if (auto value = environment.variable(source.variable)) return std::move(*value);
    return Failure{fmt::format("the environment variable {} is not set", source.variable)};
  }
  const auto contents = platform::read_file(join_path(directory, source.vault_file));
  if (!contents) return contents;
  const auto value = read_vault(*contents, source.vault_key, passwords);
  return value ? value
               : Failure{fmt::format("cannot read {}: {}", source.vault_file, value.failure().message)};
}

}  // namespace

Result<Secrets> resolve_secrets(const std::map<std::string, backend::Deployment::Secret>& sources,
                                const SecretSettings& settings, const platform::Environment& environment) {
  const bool has_vault =
      std::ranges::any_of(sources, [](const auto& entry) { return !entry.second.vault_file.empty(); });
  const auto passwords = has_vault ? vault_passwords(settings, environment) : std::vector<std::string>{};
  if (!passwords) return passwords.failure();
  Secrets secrets;
  for (const auto& [name, source] : sources) {
    auto value = resolve(source, settings.directory, *passwords, environment);
    if (!value || value->empty()) {
      return Failure{fmt::format("cannot resolve secret {}: {}", name,
                                 value ? "the value is empty" : value.failure().message)};
    }
    secrets[name] = std::move(*value);
  }
  return secrets;
}

bool lacks_generated_value(const backend::Deployment::Secret& source, const SecretSettings& settings,
                           const platform::Environment& environment) {
  if (source.generated_file.empty() || !override_of(source, environment).empty()) return false;
  std::error_code ignored;
  const auto file =
      std::filesystem::symlink_status(join_path(settings.directory, source.generated_file), ignored);
  return file.type() == std::filesystem::file_type::not_found;
}

std::string random_secret() {
  return platform::random_hex(48);
}

Result<std::string> read_password(const std::string& path, std::string_view purpose,
                                  const std::vector<std::string>& arguments) {
  if (path == "prompt") {
    if (platform::input_is_terminal()) return platform::prompt(fmt::format("{} password: ", purpose), true);
    return Failure{fmt::format("cannot ask for a password without a terminal; use --{}-password-file",
                               to_lower(purpose))};
  }
  std::vector words = {std::filesystem::absolute(path).string()};
  words.insert(words.end(), arguments.begin(), arguments.end());
  const auto text = ::access(path.c_str(), X_OK) == 0 ? output_of(words, "") : platform::read_file(path);
  return text ? std::string(trim(*text, "\r\n")) : text;
}

}  // namespace herdc::remote
