#include <algorithm>

#include "compiler/artifact/tree.h"
#include "compiler/backend/docker/draft.h"
#include "compiler/base/text.h"
#include "compiler/diagnostics/catalog_haproxy.h"
#include "compiler/image/steps.h"

namespace herdc::docker {
namespace {

namespace field = schema::field;
using model::Value;

constexpr std::string_view secrets_directory = "/run/secrets";

// The scripts keep copies there (scripts/inputs.sh): the directory is mounted, so that a file in it can
// change by a rename.
std::string mounted(std::string_view kind, const std::string& service, std::string_view target) {
  return std::string("type=bind,source=/var/lib/herd/") + std::string(kind) + "/" + service + "," +
         csv_field("target=" + std::string(target)) + ",readonly";
}

void check_free(Draft& draft, std::string_view directory) {
  const auto& mounts = model::map(draft.service(), field::service::mounts);
  const auto taken = mounts.find(directory);
  if (taken != mounts.end())
    draft.sink().report(catalog::mount_over_inputs, taken->second.span, directory, draft.service().name);
}

/// The scripts keep each configuration in one directory, without others below it.
void refuse_directory(Draft& draft, const Value& value, const model::Files& named) {
  draft.sink()
      .report(catalog::config_file, value.span, named.path, "it is a directory")
      .with_hint("name its files: `files = [\"conf/a.conf\", \"conf/b.conf\"]`");
}

/// Beside the service's script: core/SERVICE/FILE.
void add_copy(Draft& draft, const Value& value) {
  const auto& named = *value.get<model::Files>();
  const auto& file = draft.model().files[named.files.front()];
  if (file.path != named.path) return refuse_directory(draft, value, named);
  image::report_secret_files(draft.model(), value, draft.service(), draft.sink());
  const auto name = named.path.substr(named.path.rfind('/') + 1);
  auto path = "core/" + draft.service().name + "/" + name;
  auto& copies = draft.container.copies;
  auto problem = artifact::path_problem(name);
  if (std::any_of(copies.begin(), copies.end(),
                  [&](const auto& other) { return to_lower(other.path) == to_lower(path); }))
    problem = "another one has that name";
  if (!problem.empty())
    draft.sink().report(catalog::config_file, value.span, named.path, problem);
  else
    copies.push_back({std::move(path), file.executable, file.source, value.span});
}

std::vector<std::string> words(const model::Record& record, schema::FieldId id) {
  std::vector<std::string> texts;
  if (const auto* list = record.find(id))
    for (const auto& value : *list->get<model::List>()) texts.push_back(*value.get<std::string>());
  return texts;
}

/// From the service's own `config`.
std::optional<ReloadedFiles> own_configuration(Draft& draft) {
  const auto* config = model::record(draft.service(), field::service::config);
  if (config == nullptr) return std::nullopt;
  for (const auto& value : *config->find(field::config::files)->get<model::List>()) add_copy(draft, value);
  ReloadedFiles result;
  for (const auto& copy : draft.container.copies) result.files.push_back(copy.path);
  result.directory = *config->find(field::config::to)->get<std::string>();
  result.validate = words(*config, field::config::validate);
  if (const auto* signal = config->find(field::config::reload)) result.signal = *signal->get<std::string>();
  result.span = draft.place(field::service::config);
  return result;
}

/// That of a proxy is made by another backend; it says only what it is called.
std::optional<ReloadedFiles> configuration_of(Draft& draft) {
  const auto found = draft.model().configurations.find(draft.id());
  if (found == draft.model().configurations.end()) return own_configuration(draft);
  const auto& [files, directory, validate, verify, signal] = found->second;
  const auto& proxy = draft.model()[draft.model().proxies.at(draft.id())];
  return ReloadedFiles{files, directory, validate, verify, signal, model::place(proxy, field::proxy::route)};
}

void decide_configuration(Draft& draft) {
  auto configuration = configuration_of(draft);
  if (!configuration) return;
  const auto& directory = configuration->directory;
  draft.flag("mount", mounted("config", draft.service().name, directory), configuration->span);
  check_target(draft, directory, configuration->span);
  check_free(draft, directory);
  draft.container.configuration = std::move(configuration);
}

void decide_secrets(Draft& draft) {
  const auto& list = model::list(draft.service(), field::service::secrets);
  for (const auto& value : list) {
    const auto& secret = draft.model()[*value.get<model::DeclId>()];
    if (const auto* file = secret.find(field::secret::file))
      draft.container.secrets.push_back(
          {secret.name, draft.word(*file, "secret", "the path", 16), {value.span, file->span}});
    else
      draft.sink()
          .report(catalog::secret_of_marathon, value.span, secret.path)
          .with_note(secret.span, "this one")
          .with_hint("services and proxies take `secret NAME { file = \"…\" }`, a file of their machines");
  }
  // With a configuration there is always a place for secrets, so that a route that asks for a password is no
  // reason to replace the container.
  if (list.empty() && !draft.container.configuration) return;
  draft.flag("mount", mounted("secrets", draft.service().name, secrets_directory),
             draft.place(field::service::secrets));
  if (draft.container.configuration)
    draft.container.flags.back().origins.push_back(draft.container.configuration->span);
  check_free(draft, secrets_directory);
}

}  // namespace

void decide_inputs(Draft& draft) {
  decide_configuration(draft);
  decide_secrets(draft);
}

}  // namespace herdc::docker
