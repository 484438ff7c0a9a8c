#include "tools/secrets/secrets.h"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>

#include "compiler/support/base/text.h"
#include "compiler/support/platform/process.h"
#include "compiler/support/platform/random.h"
#include "compiler/support/platform/streams.h"
#include "compiler/support/platform/subprocess.h"
#include "tools/secrets/secret_store.h"

namespace herdc::remote {
namespace {

Result<std::string> output_of(const std::vector<std::string>& words, const std::string& directory) {
  auto [status, output, errors] = platform::run({.words = words, .directory = directory});
  if (status != 0) {
    return Failure{fmt::format("{} exited with status {}{}{}", words.front(), status,
                               errors.empty() ? "" : ": ", trim(errors, "\n"))};
  }
  return without_line_end(std::move(output));
}

Result<std::string> resolve(const backend::Deployment::Secret& source, const std::string& directory,
                            const std::vector<std::string>& passwords,
                            const platform::Environment& environment) {
  if (!source.command.empty()) return output_of(source.command, directory);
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

Result<Secrets> read_stored(const std::map<std::string, backend::Deployment::Secret>& sources,
                            const SecretSettings& settings, Keyring& keyring) {
  std::set<std::string> names;
  for (const auto& [name, source] : sources) {
    if (source.is_stored) names.insert(name);
  }
  if (names.empty()) return Secrets{};
  const auto store = SecretStore::open(settings.directory, settings.environment, keyring);
  if (!store) return store.failure();
  return store->get(names);
}

}  // namespace

Result<Secrets> resolve_secrets(const std::map<std::string, backend::Deployment::Secret>& sources,
                                const SecretSettings& settings, const platform::Environment& environment) {
  Keyring keyring(settings.vault_password_files, environment);
  const auto stored = read_stored(sources, settings, keyring);
  if (!stored) return stored;

  const bool has_vault =
      std::ranges::any_of(sources, [](const auto& entry) { return !entry.second.vault_file.empty(); });
  const auto passwords = has_vault ? keyring.passwords() : std::vector<std::string>{};
  if (!passwords) return passwords.failure();
  Secrets secrets;
  for (const auto& [name, source] : sources) {
    auto value = source.is_stored ? Result<std::string>(stored->at(name))
                                  : resolve(source, settings.directory, *passwords, environment);
    if (!value || value->empty()) {
      return Failure{fmt::format("cannot resolve secret {}: {}", name,
                                 value ? "the value is empty" : value.failure().message)};
    }
    secrets[name] = std::move(*value);
  }
  return secrets;
}

std::string without_line_end(std::string value) {
  if (value.ends_with('\n') && std::ranges::count(value, '\n') == 1) value.pop_back();
  return value;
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
