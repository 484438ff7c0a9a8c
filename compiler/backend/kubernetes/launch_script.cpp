#include "compiler/backend/kubernetes/launch_script.h"

#include <fmt/format.h>

#include "compiler/linker/launch_script.h"
#include "compiler/model/credentials/logins.h"
#include "compiler/model/schedulers.h"

namespace herdc::kubernetes {

void add_launcher(const backend::Input& input, const std::vector<LaunchRow>& rows, artifact::Tree& tree) {
  const auto& model = input.model;
  runtime::LaunchScript script{.engine = "kubernetes",
                               .marker = input.tree,
                               .scheduler_columns = "namespace, context",
                               .workload_columns = "keys of the Secret, @REGISTRY for each login"};
  for (const auto target : model::all<model::KubernetesView>(model)) {
    script.schedulers.push_back(
        {fmt::format("{} {} {}", target->name, *target.namespace_(), *target.context()),
         {target->span, target.context().span(), target.namespace_().span()}});
  }
  for (const auto& row : rows) {
    const auto& workload = model[row.workload];
    const auto& target = model[model::scheduler_on(model, workload, engine_name)];
    auto words = fmt::format("{} {} {}", workload.name, target.name, schema::info(workload.kind).name);
    for (const auto& [key, secret] : row.secrets) {
      words += " " + key;
      if (const auto file = secret.file()) {
        script.secret_files.emplace(secret->name, runtime::Row{*file, {file.span()}});
      }
    }
    std::vector origins{workload.span};
    for (const auto& [registry, login] : model::logins_of(model, row.workload)) {
      words += " @" + registry;
      origins.push_back(login.key_span());
      script.logins.emplace(registry, login);
    }
    script.workloads.push_back({words, origins});
  }
  runtime::add_launch_script(script, model, input.images, tree);
}

}  // namespace herdc::kubernetes
