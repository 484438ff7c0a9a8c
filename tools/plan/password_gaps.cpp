#include "tools/plan/password_gaps.h"

#include <fmt/format.h>

#include <map>

#include "compiler/model/official_images.h"

namespace herdc::diff {
namespace {

/// The services and apps that get a new value of one secret.
struct SecretReceivers {
  std::set<std::string> databases, clients;
};

/// Leaves out the jobs, which serve no requests and get the value for their next run.
std::map<std::string, SecretReceivers> find_secret_receivers(
    const model::Model& model, const std::vector<backend::ResourceChange>& resource_changes) {
  constexpr std::string_view property = "value of secret ";  // see `backend::SecretVersions`
  std::map<std::string, SecretReceivers> receivers;
  for (const auto& planned : resource_changes) {
    if (planned.kind->name == "job" || planned.kind->declared_by.empty()) continue;
    const auto kind = planned.kind->declared_by.front();
    if (kind != schema::BlockType::service && kind != schema::BlockType::app) continue;
    for (const auto& change : planned.changes) {
      if (!change.name.starts_with(property)) continue;
      const auto* workload = checks::find_by_name(model, kind, planned.name);
      if (workload == nullptr) continue;
      auto& found = receivers[change.name.substr(property.size())];
      (model::is_database(model, *workload) ? found.databases : found.clients).insert(planned.name);
    }
  }
  return receivers;
}

}  // namespace

std::set<std::string> describe_password_gaps(const model::Model& model,
                                             const std::vector<backend::ResourceChange>& resource_changes) {
  std::set<std::string> notes;
  for (const auto& [secret, receivers] : find_secret_receivers(model, resource_changes)) {
    const auto& [databases, clients] = receivers;
    if (databases.empty() || clients.empty()) continue;
    notes.insert(
        fmt::format("the new value of {} causes a gap: {} cannot connect to {} until the last client is "
                    "replaced. To avoid "
                    "that, see docs/how-to/secrets.md#change-a-database-password",
                    secret, backend::abbreviated_list({clients.begin(), clients.end()}),
                    backend::abbreviated_list({databases.begin(), databases.end()})));
  }
  return notes;
}

}  // namespace herdc::diff
