#include "tools/secrets/keyring.h"

#include <fmt/format.h>

#include <filesystem>

#include "compiler/support/base/text.h"
#include "compiler/support/platform/random.h"
#include "compiler/support/platform/state_directory.h"
#include "compiler/support/platform/streams.h"
#include "tools/secrets/key_note.h"
#include "tools/secrets/secrets.h"

namespace herdc::remote {
namespace {

Result<std::vector<std::string>> vault_passwords(std::vector<std::string> identities,
                                                 const platform::Environment& environment) {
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

/// Returns the configuration directory of this user, and that of the user who has run `sudo herdc`.
std::vector<std::string> config_directories(const platform::Environment& environment) {
  std::vector<std::string> directories;
  if (const auto own = platform::config_directory(environment)) directories.push_back(*own);
  if (const auto user = environment.variable("SUDO_USER")) {
    constexpr std::size_t home_field = 5;  // passwd(5)
    const auto fields = split(environment.run({"getent", "passwd", "--", *user}).output, ":");
    if (fields.size() > home_field) directories.push_back(fields[home_field] + "/.config/herdc");
  }
  return directories;
}

std::string resolved_path(const std::string& path) {
  std::error_code ignored;
  return std::filesystem::weakly_canonical(path, ignored).string();
}

}  // namespace

const Result<std::vector<std::string>>& Keyring::passwords() {
  if (!passwords_) passwords_.emplace(vault_passwords(password_files_, environment_));
  return *passwords_;
}

std::map<std::string, std::string> Keyring::keys(const std::set<std::string>& ids) const {
  std::map<std::string, std::string> found;
  const auto add = [&](const std::string& origin, const std::string& text) {
    // CI systems pass a secret that they do not have as an empty variable.
    if (const auto key = trim(text, " \t\r\n"); !key.empty()) found[origin] = key;
  };
  add(fmt::format("${}", key_variable), environment_.variable(key_variable).value_or(""));
  for (const auto& directory : config_directories(environment_)) {
    for (const auto& id : ids) {
      const auto path = fmt::format("{}/keys/{}", directory, id);
      if (const auto text = platform::read_file(path)) add(path, *text);
    }
  }
  return found;
}

std::string Keyring::path_of(const std::string& id) const {
  const auto directory = platform::config_directory(environment_);
  return fmt::format("{}/keys/{}", directory ? *directory : "~/.config/herdc", id);
}

std::vector<std::string> Keyring::files_of(const VaultKey& key) const {
  std::vector<std::string> named, others;
  for (const auto& directory : config_directories(environment_)) {
    std::error_code ignored;
    for (const auto& entry : std::filesystem::directory_iterator(directory + "/keys", ignored)) {
      if (!entry.is_regular_file(ignored)) continue;
      const auto text = platform::read_file(entry.path());
      if (!text || trim(*text, " \t\r\n") != key.password) continue;
      (entry.path().filename() == key.id ? named : others).push_back(entry.path());
    }
  }
  return named.empty() ? others : named;
}

Result<VaultKey> Keyring::create_key(const std::string& project, const std::string& environment_name) const {
  constexpr std::size_t key_digits = 64;
  const auto configuration = platform::config_directory(environment_);
  if (!configuration) return configuration.failure();
  if (is_within(resolved_path(*configuration), resolved_path(project))) {
    return Failure{
        fmt::format("the key would be inside the project, in {}; give the project its own directory, or set "
                    "XDG_CONFIG_HOME",
                    *configuration)};
  }
  // Many users keep their configuration directory in git.
  if (const platform::Destination ignore_file{*configuration, "keys/.gitignore"};
      platform::check_new_file(ignore_file)) {
    (void)platform::create_file(ignore_file, "*\n");  // fails if another process has just created it
  }

  const VaultKey key{platform::random_hex(model::key_id_digits), platform::random_hex(key_digits)};
  const auto created = platform::create_file({*configuration, "keys/" + key.id}, key.password + "\n", 0600);
  if (!created) return created.failure();
  KeyNote(path_of(key.id)).record(environment_name);
  const auto directory = platform::Directory::open(*configuration + "/keys");
  if (!directory) return directory.failure();
  if (const auto synced = directory->sync_file_system(); !synced) return synced.failure();
  return key;
}

}  // namespace herdc::remote
