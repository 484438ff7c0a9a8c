#include "compiler/backend/api/app_config.h"

#include <fmt/format.h>

#include "compiler/model/credentials/agent_secrets.h"

namespace herdc::backend {

AppConfig app_config(const model::Model& model, model::AppView app, DiagnosticSink& sink) {
  auto found = app.config() ? image::config_entries(model, app.config(), *app, sink) : std::nullopt;
  if (!found) return {};
  return {.files = found->entries, .digest = image::digest_of(found->entries)};
}

std::string path_on_agent(model::AppView app, const AppConfig& config, const image::ConfigEntry& file) {
  return fmt::format("{}/config/{}{}", model::secret_directory(app), config.digest, file.target);
}

}  // namespace herdc::backend
