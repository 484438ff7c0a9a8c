#include "compiler/frontend/lower/settings.h"

#include <fmt/format.h>

#include <algorithm>

#include "compiler/model/settings.h"
#include "compiler/support/base/regex.h"
#include "compiler/support/base/text.h"

namespace herdc::sema {
namespace {

std::string variable_of_setting(model::SettingsEnvView naming, const std::string& name) {
  if (naming.names() != "upper") return *naming.prefix() + name;
  return *naming.prefix() + to_upper(replace_all(replace_all(name, ".", "_"), "-", "_"));
}

/// Reports `variable`, which the source calls `name`, if it holds a reserved setting. Returns whether it
/// does. Letter case is ignored, as it is by PostgreSQL.
bool report_reserved_setting(model::SettingsEnvView naming, const std::string& variable,
                             const std::string& name, Span span, DiagnosticSink& sink) {
  const auto lower = to_lower(variable);
  for (const auto& [setting, hint] : naming.reserved()) {
    if (lower != to_lower(variable_of_setting(naming, setting)) &&
        !lower.starts_with(to_lower(variable_of_setting(naming, setting + ".")))) {
      continue;
    }
    sink.report(catalog::unusable_setting, span, name, "the image manages it").with_hint(*hint);
    return true;
  }
  return false;
}

/// Returns `value` with `origins` added to its provenance, on each host.
model::Value with_origins(Evaluator& ev, model::Value value, const std::vector<Span>& origins) {
  if (const auto* varying = value.get<model::PerHost>()) {
    auto copy = *varying;
    for (auto& [host, own] : copy.values) own = with_origins(ev, own, origins);
    value.data = std::make_shared<const model::PerHost>(std::move(copy));
  }
  value.span = ev.provenance().derive(value.span, origins);
  return value;
}

using Entries = model::MapView<model::AnyView>;

/// Returns `env` together with the valid `settings`.
model::Map env_with_settings(Evaluator& ev, model::Map env, Entries settings, model::SettingsEnvView naming,
                             Span image) {
  auto& sink = ev.sink();
  for (const auto& [name, value] : settings) {
    const auto variable = variable_of_setting(naming, name);
    // The scripts of the images write the names into configuration files, and expect a dash only beside a
    // dot.
    static const Regex usable(R"(\w+|[\w.-]*\.[\w.-]*)");
    if (name.empty() || !usable.matches(variable)) {
      sink.report(catalog::unusable_setting, value.key_span(), name, "its name is invalid")
          .with_hint("a name consists of letters, digits, `_` and `.`");
    } else if (const auto other = env.find(variable); other != env.end()) {
      sink.report(catalog::unusable_setting, value.key_span(), name,
                  fmt::format("its variable `{}` is already set", variable))
          .with_note(other->second.span, "the variable is set here")
          .with_hint("remove the setting, and change the variable in `env` if it needs another value");
    } else if (!report_reserved_setting(naming, variable, name, value.key_span(), sink) && value) {
      env.emplace(variable, with_origins(ev, *value, {image, naming.prefix().span(), naming.names().span()}));
    }
  }
  return env;
}

}  // namespace

void set_env(model::Declaration& workload, model::Value env) {
  workload.fields.set({*schema::find_field(workload.kind, "env"), std::move(env)});
}

void add_settings_to_env(Evaluator& ev, model::Model& model) {
  for (auto& declaration : model.declarations) {
    if (!declaration.in_use || !schema::find_field(declaration.kind, "settings")) continue;
    // Services, jobs and apps have no common view.
    const auto field = [&](std::string_view name) {
      return declaration.find(*schema::find_field(declaration.kind, name));
    };
    const Entries env(field("env")), settings(field("settings"));
    const model::AnyView image(field("image"));
    const auto naming = model::settings_env_of(model, image.raw());
    if (!naming.prefix()) {
      // A field may be missing as the result of another error.
      const auto id = image.as<DeclId>();
      if (declaration.valid && (!id || model[*id].valid) && !settings.empty()) {
        ev.sink()
            .report(catalog::no_settings, settings.span(), declaration.path)
            .with_hint(
                "configure the program with `env`, `args` or `config`, or add `settings_env` to the image");
      }
      continue;
    }
    for (const auto& [variable, value] : env) {
      report_reserved_setting(naming, variable, variable, value.key_span(), ev.sink());
    }
    if (settings.empty()) continue;
    auto merged = env_with_settings(ev, env.items(), settings, naming, image.span());
    set_env(declaration, model::make_shared_value(std::move(merged), env ? env.span() : settings.span()));
  }
}

}  // namespace herdc::sema
