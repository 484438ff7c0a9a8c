#include "compiler/backend/nomad/launch_script.h"

#include <fmt/format.h>
#include <herdc/embedded_nomad_log.h>
#include <herdc/embedded_nomad_scripts.h>

#include "compiler/backend/image/quoting.h"
#include "compiler/model/jobs.h"
#include "compiler/model/schedulers.h"
#include "compiler/model/topology/nomad.h"
#include "compiler/support/base/text.h"
#include "compiler/support/diagnostics/catalog_marathon.h"

namespace herdc::nomad {
namespace {

using model::DeclId;

class LaunchScript {
 public:
  LaunchScript(const backend::Input& input, DiagnosticSink& sink)
      : input_(input), model_(input.model), sink_(sink), lines_(model_[model_.cluster].span) {}

  artifact::Artifact build(const std::vector<DeclId>& schedulers, const std::vector<DeclId>& order) && {
    const auto& cluster = model_[model_.cluster];
    lines_.add("#!/usr/bin/env bash").add(image::banner).add("#");
    lines_.add(fmt::format("# Launches the apps and jobs of cluster {} on Nomad. See --help.", cluster.name));
    lines_.add("# shellcheck disable=SC2016 # the `$` in single quotes starts a variable of jq");
    lines_.add("set -euo pipefail").add("");
    lines_.add("cluster=" + image::posix_word(input_.tree), cluster.span).add("");
    lines_.add(
        "# Nomad services: name, the secrets with the CA, the certificate and the token, and addresses.");
    lines_.add("schedulers=(");
    for (const auto id : schedulers) add_scheduler(id);
    lines_.add(")").add("");
    lines_.add(
        "# Apps and jobs in launch order: name, Nomad service, kind, and secrets as file:NAME or env:NAME.");
    lines_.add("workloads=(");
    for (const auto id : order) add_workload(id);
    lines_.add(")").add("");
    lines_.add("# The paths of the secrets that are not read from $HERD_SECRETS.")
        .add("declare -A secret_files=(");
    for (const auto& [name, file] : files_)
      lines_.add(fmt::format("  [{}]={}", image::posix_word(name), image::posix_word(file.first)),
                 file.second);
    lines_.add(")");
    add_missing_pins();
    add_script(embedded::nomad_log.front().bytes);
    for (const auto& file : embedded::nomad_scripts)
      if (file.path.starts_with("launch/")) add_script(file.bytes);
    image::add_require_pins(lines_);
    lines_.add("").add("launch_main \"$@\"");
    return std::move(lines_).finish("nomad/launch.sh", "cluster " + cluster.name, true);
  }

 private:
  /// Appends a script without its first line, which is a shellcheck directive.
  void add_script(std::string_view text) {
    text.remove_prefix(text.find('\n') + 1);
    lines_.add("").add(text.substr(0, text.size() - 1));
  }

  void add_missing_pins() {
    auto rows = image::blocked(model_, input_.images.missing_pins, schema::BlockType::app);
    for (auto& row : image::blocked(model_, input_.images.missing_pins, schema::BlockType::job))
      rows.push_back(std::move(row));
    image::add_missing_pins(lines_, rows);
  }

  /// Returns the name of a secret, and records its path if it has one.
  const std::string& use(model::SecretView secret, std::vector<Span> origins) {
    origins.insert(origins.end(), {secret->span, secret.file().span()});
    if (secret.file()) files_.try_emplace(secret->name, *secret.file(), std::move(origins));
    return secret->name;
  }

  void add_scheduler(DeclId id) {
    const model::ServiceView service(model_[id]);
    const auto servers = topology::nomad_servers(model_, id);
    if (servers.http.empty())
      sink_.report(catalog::not_a_marathon, service->span, service->name, "its API port is unknown")
          .with_hint("name that port `http`");
    std::vector words = {service->name};
    std::vector origins = {service->span, service.name().span(), service.provides().span()};
    for (const auto& credential : {servers.ca, servers.server_certificate, servers.token}) {
      words.push_back(credential ? use(credential.secret, credential.origins) : "-");
      origins.insert(origins.end(), credential.origins.begin(), credential.origins.end());
    }
    for (const auto& server : servers.http) {
      words.push_back(fmt::format("{}:{}", server.address, server.port));
      origins.insert(origins.end(), server.origins.begin(), server.origins.end());
    }
    lines_.add("  " + image::posix_word(join(words, " ")), origins);
  }

  void add_workload(DeclId id) {
    const auto& declaration = model_[id];
    const auto app = model::as<model::AppView>(declaration);
    const auto job = model::as<model::JobView>(declaration);
    const model::ServiceView scheduler(model_[model::scheduler_on(model_, declaration, "nomad")]);
    auto row = fmt::format("{} {} {}", declaration.name, scheduler->name,
                           app ? "app" : to_text(model::mode_of(job)));
    std::vector origins = {declaration.span, scheduler->span, scheduler.name().span()};
    if (app)
      origins.insert(origins.end(), {app.name().span(), app.group().span(), app.on().span()});
    else
      origins.insert(origins.end(), {job.name().span(), job.on().span(), job.schedule().span()});
    const auto add_secret = [&](const char* form, model::Typed<DeclId> reference) {
      const auto secret = model::as<model::SecretView>(model_, reference);
      if (!secret) return;
      row += fmt::format(" {}:{}", form, use(secret, {declaration.span, reference.span()}));
      origins.insert(origins.end(), {reference.span(), secret->span});
    };
    for (const auto reference : app ? app.secrets() : job.secrets()) add_secret("file", reference);
    for (const auto& [name, value] : app ? app.env() : job.env()) add_secret("env", value.as<DeclId>());
    const auto& waits = input_.graph.order_origins_for(id);
    origins.insert(origins.end(), waits.begin(), waits.end());
    lines_.add("  " + image::posix_word(row), origins);
  }

  const backend::Input& input_;
  const model::Model& model_;
  DiagnosticSink& sink_;
  artifact::Lines lines_;
  /// The path and the origins of each secret with a `file`, by name.
  std::map<std::string, std::pair<std::string, std::vector<Span>>> files_;
};

}  // namespace

artifact::Artifact launch_script(const backend::Input& input, const std::vector<DeclId>& schedulers,
                                 const std::vector<DeclId>& order, DiagnosticSink& sink) {
  return LaunchScript(input, sink).build(schedulers, order);
}

}  // namespace herdc::nomad
