#include "compiler/backend/nomad/launch_script.h"

#include <fmt/format.h>

#include "compiler/linker/launch_script.h"
#include "compiler/model/jobs.h"
#include "compiler/model/schedulers.h"
#include "compiler/model/secret_strings.h"
#include "compiler/model/topology/engines/nomad.h"
#include "compiler/support/base/text.h"

namespace herdc::nomad {
namespace {

using model::DeclId;

class LaunchScript {
 public:
  LaunchScript(const backend::Input& input, DiagnosticSink& sink)
      : input_(input), model_(input.model), sink_(sink) {}

  void build(const std::vector<DeclId>& schedulers, const std::vector<DeclId>& order,
             artifact::Tree& tree) && {
    for (const auto id : schedulers) add_scheduler(id);
    for (const auto id : order) add_workload(id);
    runtime::add_launch_script(script_, model_, input_.images, tree);
  }

 private:
  void add_scheduler(DeclId id) {
    const model::ServiceView service(model_[id]);
    const auto servers = topology::nomad_servers(model_, id);
    if (servers.http.empty()) {
      sink_.report(catalog::not_a_marathon, service->span, service->name, "its API port is unknown")
          .with_hint("name that port `http`");
    }
    std::vector words = {service->name};
    std::vector origins = {service->span};
    for (const auto& credential : {servers.ca, servers.server_certificate, servers.token}) {
      words.push_back(credential ? runtime::use_secret(script_, credential.secret) : "-");
    }
    for (const auto& server : servers.http) {
      words.push_back(fmt::format("{}:{}", server.address, server.port));
      origins.insert(origins.end(), server.origins.begin(), server.origins.end());
    }
    script_.schedulers.push_back({join(words, " "), origins});
  }

  void add_workload(DeclId id) {
    const auto& declaration = model_[id];
    const auto app = model::as<model::AppView>(declaration);
    const auto job = model::as<model::JobView>(declaration);
    const model::ServiceView scheduler(model_[model::scheduler_on(model_, declaration, "nomad")]);
    auto row = fmt::format("{} {} {} {}", declaration.name, scheduler->name, app ? "app" : "job",
                           app ? "-" : to_text(model::mode_of(job)));
    const auto add_secret = [&](const char* form, model::Typed<DeclId> reference) {
      const auto secret = model::as<model::SecretView>(model_, reference);
      if (secret) row += fmt::format(" {}:{}", form, runtime::use_secret(script_, secret));
    };
    for (const auto reference : app ? app.secrets() : job.secrets()) add_secret("file", reference);
    for (const auto& [name, value] : app ? app.env() : job.env()) add_secret("env", value.as<DeclId>());
    for (const auto value : model::possible_templates(declaration)) {
      if (model::is_template(value)) row += " env:" + model::assembled_name(*value.as_string());
    }
    script_.workloads.push_back({row, {declaration.span}});
  }

  const backend::Input& input_;
  const model::Model& model_;
  DiagnosticSink& sink_;
  runtime::LaunchScript script_{
      .engine = "nomad",
      .marker = input_.tree,
      .scheduler_columns = "the secrets with the CA, the certificate and the token, addresses",
      .workload_columns = "trigger of a job, secrets as file:NAME or env:NAME"};
};

}  // namespace

void add_launcher(const backend::Input& input, const std::vector<DeclId>& schedulers,
                  const std::vector<DeclId>& order, artifact::Tree& tree, DiagnosticSink& sink) {
  LaunchScript(input, sink).build(schedulers, order, tree);
}

}  // namespace herdc::nomad
