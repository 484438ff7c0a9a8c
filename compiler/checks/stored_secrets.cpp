#include "compiler/checks/stored_secrets.h"

#include <fmt/format.h>

#include <algorithm>

#include "compiler/model/stored_secrets.h"
#include "compiler/model/topology/engines/nomad.h"
#include "compiler/support/base/text.h"

namespace herdc::checks {
namespace {

/// Diagnostics end up in logs and pull requests, so their excerpt comes from a copy without contents.
void report_invalid_secrets(const model::SecretsFile::Error& error, const std::string& environment,
                            SourceMap& sources, DiagnosticSink& sink) {
  const auto path = model::secrets_file_name(environment);
  const auto masked = std::string(error.line - 1, '\n') + "(contents hidden)";
  const auto known = sources.find(path);
  const auto file = known && sources[*known].text == masked ? *known : sources.add(path, masked);
  const Span span{file, static_cast<std::uint32_t>(error.line - 1),
                  static_cast<std::uint32_t>(masked.size())};
  sink.report(catalog::invalid_secrets_file, span, error.reason)
      .with_hint(fmt::format("correct or delete these lines; `{}` encrypts a value",
                             model::secret_command("set NAME", environment)));
}

void report_missing_values(const model::Model& model, const FileSystem& project, DiagnosticSink& sink) {
  std::vector<model::SecretView> missing;
  std::vector<std::string> names;
  for (const auto secret : model::all<model::SecretView>(model)) {
    if (!model::is_stored(secret) || model.secret_versions.contains(secret->name)) continue;
    missing.push_back(secret);
    names.push_back(fmt::format("`{}`", secret->name));
  }
  if (missing.empty()) return;

  auto& warning = sink.report(catalog::missing_secret_values, missing.front()->span,
                              model::secrets_file_name(model.environment), enumerate(names));
  if (const auto common = model::secrets_file_name("");
      !model.environment.empty() && project.status(common).kind != FileKind::missing) {
    warning.with_hint(fmt::format("only the environment `default` reads `{}`", common));
  }
  const auto suggest_command = [&](const std::string& arguments, std::string_view effect) {
    warning.with_hint(fmt::format("`{}` {}", model::secret_command(arguments, model.environment), effect));
  };
  if (std::ranges::any_of(missing, model::is_generated)) suggest_command("generate", "creates random values");
  const auto is_of_nomad = [&](model::SecretView secret) {
    return secret->library && secret->owner.valid() && topology::is_nomad(model[secret->owner]);
  };
  if (std::ranges::any_of(missing, is_of_nomad)) {
    warning.with_hint("the generated nomad/keys.sh creates the keys of Nomad");
  }
  suggest_command("set NAME", "reads a value from standard input");
}

void report_unused_values(const model::Model& model, DiagnosticSink& sink) {
  for (const auto secret : model::all<model::SecretView>(model)) {
    if (model::is_stored(secret) || !model.secret_versions.contains(secret->name)) continue;
    sink.report(catalog::unused_secret_value, secret->span, secret->name,
                model::secrets_file_name(model.environment))
        .with_hint("remove the source from this block, or the value from that file");
  }
}

void report_mixed_keys(const model::SecretsFile& file, const std::string& environment, Span span,
                       DiagnosticSink& sink) {
  std::map<std::string, std::vector<std::string>> names_by_key;
  for (const auto& [name, value] : file.values()) {
    if (!value.key_id.empty()) names_by_key[value.key_id].push_back(fmt::format("`{}`", name));
  }
  auto& error = sink.report(catalog::mixed_secret_keys, span, model::secrets_file_name(environment),
                            "values with different keys");
  for (const auto& [key, names] : names_by_key) {
    error.with_note({}, fmt::format("key {} encrypts {}", key, enumerate(names)));
  }
  error.with_hint(model::mixed_keys_hint(environment));
}

}  // namespace

void read_stored_secrets(model::Model& model, const FileSystem& project, SourceMap& sources,
                         DiagnosticSink& sink) {
  const auto path = model::secrets_file_name(model.environment);
  const auto file = model::SecretsFile::read(project, path);
  if (!file) {
    sink.report(catalog::cannot_read, Span{}, file.failure().message);
    return;
  }
  if (file->error()) return report_invalid_secrets(*file->error(), model.environment, sources, sink);
  if (sink.has_errors()) return;  // a secret may have lost its source because of an error

  for (const auto& [name, value] : file->values()) model.secret_versions[name] = value.version();
  report_missing_values(model, project, sink);
  report_unused_values(model, sink);

  if (const auto keys = file->key_ids(); keys.size() == 1) model.secret_key_id = *keys.begin();
}

void check_secret_keys(const model::Model& model, const FileSystem& project, DiagnosticSink& sink) {
  const auto path = model::secrets_file_name(model.environment);
  const auto file = model::SecretsFile::read(project, path);
  if (!file || file->error() || file->key_ids().empty()) return;
  const auto span = model[model.cluster].span;
  if (file->key_ids().size() > 1) return report_mixed_keys(*file, model.environment, span, sink);

  for (const auto& [other_path, other] : model::read_other_secrets_files(project, model.environment)) {
    // A file that merely has some values with this key has its own error, which must not block this one.
    if (other.key_ids() != file->key_ids()) continue;
    const auto [first, second] = std::minmax(path, other_path);  // one message for both environments
    sink.report(catalog::mixed_secret_keys, span, first, fmt::format("the same key as `{}`", second))
        .with_hint(model::shared_key_hint);
  }
}

}  // namespace herdc::checks
