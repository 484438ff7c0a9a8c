#include <fmt/format.h>

#include <algorithm>

#include "compiler/base/spelling.h"
#include "compiler/base/text.h"
#include "compiler/checks/reading.h"
#include "compiler/checks/rules.h"

namespace herdc::checks {
namespace {

namespace field = schema::field;
using model::Declaration;
using model::Model;

constexpr std::string_view directory = "/run/secrets/";

std::vector<std::string> secrets_of(const Model& model, const Declaration& service) {
  std::vector<std::string> names;
  for (const auto& secret : model::list(service, field::service::secrets))
    names.push_back(model[*secret.get<model::DeclId>()].name);
  return names;
}

bool mounts_secrets(const Declaration& service) {
  for (const auto& [target, mount] : model::map(service, field::service::mounts))
    if (is_within(directory, target) || is_within(target, "/run/secrets")) return true;
  return false;
}

bool is_declared(const Model& model, const std::string& name) {
  const auto secrets = model.of_kind(schema::BlockType::secret);
  return std::any_of(secrets.begin(), secrets.end(),
                     [&](model::DeclId id) { return model[id].name == name; });
}

std::string with_secret(std::vector<std::string> names, const std::string& name) {
  names.push_back(name);
  return fmt::format("add the secret to its `secrets`: `secrets = [{}]`", join(names, ", "));
}

}  // namespace

/// A program is told to read `/run/secrets/NAME`, and the service has no such secret.
void absent_secrets(const Model& model, DiagnosticSink& sink) {
  for (const auto id : model.of_kind(schema::BlockType::service)) {
    const auto& service = model[id];
    each_text(service, [&](std::string_view, const std::string& text, const model::Value& value) {
      const auto at = text.find(directory);
      if (at == std::string::npos) return;
      const auto rest = std::string_view(text).substr(at + directory.size());
      const std::string name(rest.substr(0, rest.find_first_of(" ,;:/\"'")));
      const auto known = secrets_of(model, service);
      if (name.empty() || std::find(known.begin(), known.end(), name) != known.end() ||
          mounts_secrets(service))
        return;
      const auto near = is_declared(model, name) ? Suggestion("") : did_you_mean(name, known);
      sink.report(catalog::absent_secret, value.span, std::string(directory) + name, service.path)
          .with_hint(near.empty() ? Suggestion(with_secret(known, name)) : near);
    });
  }
}

}  // namespace herdc::checks
