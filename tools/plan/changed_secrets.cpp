#include "tools/plan/changed_secrets.h"

#include <algorithm>

#include "compiler/model/environment.h"
#include "compiler/model/secret_strings.h"
#include "compiler/model/stored_secrets.h"
#include "tools/plan/data_conflicts.h"

namespace herdc::diff {
namespace {

/// Returns the versions of the stored secrets in the variable of a `fixed` entry, by their names.
std::map<std::string, std::string> versions_in(const model::Model& model, const ledger::Entry& fixed) {
  std::map<std::string, std::string> versions;
  for (const auto secret : stored_secrets_in(model, declaration_of(model, fixed.workload), fixed.subject)) {
    versions.emplace(secret->name, model.secret_versions.at(secret->name));
  }
  return versions;
}

}  // namespace

std::vector<model::SecretView> stored_secrets_in(const model::Model& model,
                                                 const model::Declaration& workload,
                                                 const std::string& variable) {
  const model::AnyView value(model::effective_env_value(model, workload, variable));
  if (!value) return {};
  auto secrets = model::secrets_in(model, value);
  for (const auto reference : model::Workload(workload).secrets()) {
    const model::SecretView secret(model[*reference]);
    const auto path = "/run/secrets/" + secret.mount_as().value_or(secret->name);
    const auto is_path = [&](const auto& variant) { return model::word(model, *variant) == path; };
    if (std::ranges::any_of(value.variants(), is_path)) secrets.push_back(secret);
  }
  std::erase_if(secrets, [&](model::SecretView secret) {
    return !model::is_stored(secret) || !model.secret_versions.contains(secret->name);
  });
  return secrets;
}

std::vector<ledger::Conflict> changed_secrets(const model::Model& old_model, const LedgerChange& change) {
  if (old_model.secret_versions == change.model.secret_versions) return {};
  const ledger::Renames renames(change.before, change.after);
  const auto code = code_text(catalog::init_variable_changed.code);
  std::vector<ledger::Conflict> found;
  for (const auto& old : change.before) {
    if (old.kind != ledger::Kind::fixed || old.name != code) continue;
    const auto now = change.after.find(renames.follow(old));
    if (now == change.after.end()) continue;
    const auto versions = versions_in(change.model, *now);
    const auto has_changed = [&](const auto& version) {
      return versions.contains(version.first) && versions.at(version.first) != version.second;
    };
    if (std::ranges::any_of(versions_in(old_model, old), has_changed)) found.push_back({old, *now, &*now});
  }
  return found;
}

}  // namespace herdc::diff
