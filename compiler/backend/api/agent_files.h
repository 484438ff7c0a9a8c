#pragma once

#include <algorithm>
#include <string>
#include <vector>

#include "compiler/backend/api/state.h"
#include "compiler/formats/artifact/lines.h"
#include "compiler/formats/artifact/shell_words.h"
#include "compiler/model/credentials/agent_secrets.h"
#include "compiler/support/base/text.h"
#include "compiler/support/diagnostics/sink.h"

/// The secrets and variables that provision.sh installs on Mesos agents and on Nomad clients.
namespace herdc::backend {

/// A secret file or an environment variable. See runtime/agent/private_files.sh.
struct PrivateEntry {
  std::string app;       ///< empty if it is for the agent itself
  std::string variable;  ///< empty for a file
  std::string secret;    ///< empty for a variable with a plain value
  std::string text;      ///< the plain value, or the host file of the secret; empty for a delivered secret
  std::vector<std::string> hosts;  ///< empty for all hosts of the pool
  Span span;                       ///< of `text`, or else of the reference to the secret
};

/// Returns the entries for the pool's `env` and for its `model::secret_deliveries`. Reports secrets that
/// only Marathon has, names that a shell cannot set, and values with a NUL byte.
inline std::vector<PrivateEntry> private_entries(const model::Model& model, model::DeclId id,
                                                 DiagnosticSink& sink) {
  const auto check_agent_secret = [&](model::SecretView secret, Span use) {
    if (secret.marathon()) {
      sink.report(catalog::only_for_apps, use, "Marathon's secret", secret->path)
          .with_note(secret->span, "the secret is declared here")
          .with_hint("agents need a secret without `marathon`");
    }
  };
  const model::SlavesView pool(model[id]);
  std::vector<PrivateEntry> entries;
  for (const auto secret : pool.secrets()) {
    check_agent_secret(model::as<model::SecretView>(model, secret), secret.span());
  }
  for (const auto& [name, value] : pool.env()) {
    if (!artifact::is_shell_name(name)) {
      sink.report(catalog::platform_limit, value.key_span(), name, "a variable of an agent",
                  "the shell that starts it", "a name of letters, digits and `_`");
    } else if (const auto secret = model::as<model::SecretView>(model, value.as<model::DeclId>())) {
      check_agent_secret(secret, value.span());
    } else if (const auto text = value ? model::word(model, *value) : "";
               text.find('\0') != std::string::npos) {
      sink.report(catalog::bad_flag_value, value.span(), name, "it contains a NUL byte");
    } else if (value) {
      entries.push_back({"", name, "", text, {}, value.span()});
    }
  }
  for (const auto& delivery : model::secret_deliveries(model)) {
    if (delivery.pool != id) continue;
    std::vector<std::string> hosts;
    for (const auto host : delivery.hosts) hosts.push_back(model.hosts[host].name);
    for (const auto& [secret, variable, span] : delivery.uses) {
      entries.push_back({delivery.app ? delivery.app->name : "", variable, secret->name,
                         secret.file().value_or(""), hosts, secret.file() ? secret.file().span() : span});
    }
  }
  return entries;
}

/// Appends the table of `entries` to provision.sh.
inline void add_private_entries(artifact::Lines& lines, const std::vector<PrivateEntry>& entries) {
  lines.add("").add(
      "# Secrets and variables: app, variable, secret, value or host file, and hosts (empty for all).");
  lines.add("private_entries=(");
  for (const auto& entry : entries) {
    std::string row = " ";
    for (const auto& word : {entry.app, entry.variable, entry.secret, entry.text, join(entry.hosts, " ")}) {
      row += " " + artifact::ShellWord::literal(word).text();
    }
    lines.add(row, entry.span);
  }
  lines.add(")");
}

/// Appends the entries of `host` to its properties. Those of apps are installed without restarting the agent.
inline void add_private_properties(const std::vector<PrivateEntry>& entries, const std::string& host,
                                   std::vector<Property>& properties) {
  for (const auto& entry : entries) {
    if (!entry.hosts.empty() && std::ranges::count(entry.hosts, host) == 0) continue;
    const auto name = entry.variable.empty() ? "secret " + entry.secret : "env " + entry.variable;
    const auto value = entry.secret.empty()     ? entry.text
                       : !entry.text.empty()    ? "file " + entry.text
                       : entry.variable.empty() ? "delivered"
                                                : "secret " + entry.secret;
    properties.push_back(property(entry.app.empty() ? name : name + " of " + entry.app, value,
                                  entry.app.empty() ? Effect::restart : Effect::update_in_place,
                                  {entry.span}));
  }
}

}  // namespace herdc::backend
