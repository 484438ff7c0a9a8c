#include "tools/secrets/secret_store.h"

#include <fmt/format.h>

#include <algorithm>
#include <ostream>
#include <ranges>

#include "compiler/formats/artifact/advice.h"
#include "compiler/model/stored_secrets.h"
#include "compiler/support/base/text.h"
#include "compiler/support/platform/git.h"
#include "compiler/support/platform/random.h"
#include "tools/secrets/key_note.h"

namespace herdc::remote {

SecretStore::SecretStore(const std::string& project, std::string environment, Keyring& keyring)
    : environment_(std::move(environment)),
      destination_{project, model::secrets_file_name(environment_)},
      keyring_(&keyring) {}

Result<SecretStore> SecretStore::open(const std::string& project, const std::string& environment,
                                      Keyring& keyring, Access access) {
  SecretStore store(project, environment, keyring);
  if (access == Access::write) {
    auto directory = platform::Directory::open(join_path(project, "."));
    if (!directory) return directory.failure();
    if (const auto locked = directory->lock(); !locked) return locked.failure();
    store.locked_directory_.emplace(std::move(*directory));
  }
  const auto files = platform::DiskFileSystem::open(project);
  if (!files) return files.failure();
  auto file = model::SecretsFile::read(*files, store.destination_.path);
  if (!file) return file.failure();
  if (const auto& error = file->error()) {
    return Failure{
        fmt::format("{}:{}: {}; correct or delete these lines", store.path(), error->line, error->reason)};
  }
  store.file_ = std::move(*file);
  store.other_files_ = model::read_other_secrets_files(*files, environment);
  return store;
}

// --- Reading ---

Result<std::string> SecretStore::find_password() const {
  const auto opens_a_value = [&](const std::string& password) {
    return std::ranges::any_of(file_.values() | std::views::values,
                               [&](const auto& value) { return open_envelope(value, password).has_value(); });
  };
  std::vector<std::string> tried;
  for (const auto& [origin, key] : keyring_->keys(file_.key_ids())) {
    if (opens_a_value(key)) return key;
    tried.push_back(origin);
  }
  const auto& passwords = keyring_->passwords();
  if (!passwords) return passwords.failure();
  for (const auto& password : *passwords) {
    if (opens_a_value(password)) return password;
  }
  if (!passwords->empty()) tried.emplace_back("the vault password");
  return key_failure(tried);
}

/// The key that a value names is not authenticated, and one of `ansible-vault encrypt_string` may name none.
/// So only decrypting shows which values have the same key.
Result<SecretStore::Decrypted> SecretStore::decrypt() const {
  const auto ids = file_.key_ids();
  if (ids.size() > 1) {
    return mixed_keys_failure("`" + model::secret_command("list", environment_) + "` shows them");
  }
  const auto password = find_password();
  if (!password) return password.failure();

  Decrypted result{{ids.empty() ? platform::random_hex(model::key_id_digits) : *ids.begin(), *password}};
  std::vector<std::string> others;
  for (const auto& [name, envelope] : file_.values()) {
    if (auto value = open_envelope(envelope, *password)) {
      result.values[name] = std::move(*value);
    } else {
      others.push_back(fmt::format("`{}`", name));
    }
  }
  if (!others.empty()) {
    return mixed_keys_failure(
        fmt::format("that of `{}` cannot decrypt {}", result.values.begin()->first, enumerate(others)));
  }

  const auto is_opened = [&](const auto& value) { return open_envelope(value, *password).has_value(); };
  for (const auto& [name, other] : other_files_) {
    if (std::ranges::all_of(other.values() | std::views::values, is_opened)) {
      return Failure{fmt::format("{} has the same key as {}; {}", path(), name, model::shared_key_hint)};
    }
  }
  if (const auto own = require_own_key(result.key); !own) return own.failure();
  return result;
}

Result<SecretStore::Decrypted> SecretStore::decrypt_and_claim_key() const {
  auto decrypted = decrypt();
  if (!decrypted) return decrypted;
  for (const auto& file : keyring_->files_of(decrypted->key)) KeyNote(file).record(environment_);
  return decrypted;
}

Status SecretStore::require_own_key(const VaultKey& key) const {
  for (const auto& file : keyring_->files_of(key)) {
    const KeyNote note(file);
    if (note.admits(environment_)) continue;
    return Failure{fmt::format(
        "{} has the key of the environment {}, so it may hold the secrets of that environment; if you have "
        "renamed the environment yourself, delete {} and try again; otherwise restore the file from git",
        path(), enumerate(note.environments()), note.path())};
  }
  return success();
}

Failure SecretStore::key_failure(const std::vector<std::string>& tried) const {
  const auto ids = file_.key_ids();
  const auto problem = tried.empty()
                           ? fmt::format("the key of {} is missing", path())
                           : fmt::format("wrong key for {}: {} cannot decrypt it", path(), enumerate(tried));
  const auto remedy =
      ids.empty() ? "" : fmt::format("put the key into {}, ", keyring_->path_of(*ids.begin()));
  return {fmt::format("{}; {}set {} or use --vault-password-file", problem, remedy, key_variable)};
}

Failure SecretStore::mixed_keys_failure(const std::string& details) const {
  return {fmt::format("{} has values with different keys ({}); {}", path(), details,
                      model::mixed_keys_hint(environment_))};
}

Result<Secrets> SecretStore::get(const std::set<std::string>& names) const {
  std::vector<std::string> missing;
  for (const auto& name : names) {
    if (!contains(name)) missing.push_back(fmt::format("`{}`", name));
  }
  if (!missing.empty()) {
    return Failure{fmt::format("{} has no value for {}; run `{}` or `{}`", path(), enumerate(missing),
                               model::secret_command("set NAME", environment_),
                               model::secret_command("generate", environment_))};
  }
  if (names.empty()) return Secrets{};
  auto decrypted = decrypt_and_claim_key();
  if (!decrypted) return decrypted.failure();
  std::erase_if(decrypted->values, [&](const auto& entry) { return !names.contains(entry.first); });
  return std::move(decrypted->values);
}

// --- Writing ---

Result<VaultKey> SecretStore::present_key() const {
  const auto decrypted = decrypt_and_claim_key();
  if (!decrypted) return decrypted.failure();
  return decrypted->key;
}

Status SecretStore::require_key() const {
  if (file_.values().empty()) return success();
  const auto key = present_key();
  return key ? success() : key.failure();
}

Result<VaultKey> SecretStore::create_key() {
  auto key = keyring_->create_key(destination_.root, environment_);
  if (key) new_key_id_ = key->id;
  return key;
}

Status SecretStore::save() const {
  const auto text = file_.text();
  if (text.size() > model::max_secrets_file_bytes) return Failure{path() + " would become too large to read"};
  if (auto replaced = platform::replace_file(destination_, text); !replaced) return replaced;
  return locked_directory_.value().sync();
}

Status SecretStore::set(const Secrets& values) {
  if (values.empty()) return success();
  const auto key = file_.values().empty() ? create_key() : present_key();
  if (!key) return key.failure();
  for (const auto& [name, value] : values) {
    const bool is_unchanged =
        contains(name) && open_envelope(file_.values().at(name), key->password) == value;
    if (!is_unchanged) file_.set(name, seal_envelope(value, *key, random_salt()));
  }
  return save();
}

Status SecretStore::rekey() {
  if (file_.values().empty()) return Failure{path() + " has no values, so it has no key"};
  // The old key is not claimed, because a second file that shares it needs it for its own new key.
  const auto decrypted = decrypt();
  if (!decrypted) return decrypted.failure();
  const auto key = create_key();
  if (!key) return key.failure();

  // The cipher's key and counter derive from the password and the salt, so a salt is safe once per password.
  std::set<std::string> used_salts;
  for (const auto& [name, value] : decrypted->values) {
    const auto salt = file_.values().at(name).salt;
    const bool is_unique = used_salts.insert(salt).second;
    file_.set(name, seal_envelope(value, *key, is_unique ? salt : random_salt()));
  }
  return save();
}

std::string SecretStore::new_key_notice() const {
  if (new_key_id_.empty()) return "";
  return fmt::format(
      "\nThe key of {} is in {}\n"
      "Put it into a password manager now. It is the only copy, and without it the secrets and\n"
      "the encrypted backups are lost.\n",
      destination_.path, printable(keyring_->path_of(new_key_id_)));
}

void warn_if_ignored(const std::string& project, const std::string& environment_name,
                     platform::Environment& environment) {
  for (const auto& path :
       platform::ignored_files(project, {model::secrets_file_name(environment_name)}, environment)) {
    environment.err << artifact::advice(
        "herdc: warning: git ignores {0}, so a clone would lack it; run `git add --force {0}`\n", path);
  }
}

Result<std::string> create_secret_store(const std::string& project, const Secrets& values,
                                        platform::Environment& environment) {
  if (values.empty()) return std::string();
  const platform::Destination file{project, model::secrets_file_name("")};
  if (const auto is_new = platform::check_new_file(file); !is_new) return is_new.failure();
  if (const auto made = platform::make_parents(file); !made) return made.failure();

  Keyring keyring({}, environment);
  auto store = SecretStore::open(project, "", keyring, SecretStore::Access::write);
  if (!store) return store.failure();
  if (const auto written = store->set(values); !written) return written.failure();
  environment.out << fmt::format("wrote {}\n", printable(store->path()));
  warn_if_ignored(project, "", environment);
  return store->new_key_notice();
}

}  // namespace herdc::remote
