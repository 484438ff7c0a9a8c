#include "compiler/frontend/lower/secret_variables.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "compiler/frontend/lower/settings.h"
#include "compiler/model/stored_secrets.h"
#include "compiler/model/validation/declared_names.h"

namespace herdc::sema {
namespace {

class SecretVariables {
 public:
  SecretVariables(model::Model& model, DiagnosticSink& sink) : model_(model), sink_(sink) {}

  void run() && {
    for (auto& declaration : model_.declarations) {
      if (declaration.in_use) add_variables(declaration);
    }
    if (secrets_.empty()) return;
    for (auto& secret : secrets_) model_.declarations.push(std::move(secret));
    model::sort_edges(model_);
  }

 private:
  using Variable = model::Typed<std::string>;

  void find_taken_names() {
    for (const auto& other : model_.declarations) {
      taken_.emplace(other.path, &other);
      if (other.kind == schema::BlockType::secret && (other.in_use || !other.library)) {
        taken_.emplace(other.name, &other);
      }
    }
  }

  void add_variables(model::Declaration& workload) {
    const auto field = schema::find_field(workload.kind, "secret_env");
    const model::ListView<Variable> variables(field ? workload.find(*field) : nullptr);
    if (variables.empty()) return;
    if (taken_.empty()) find_taken_names();

    const model::MapView<model::AnyView> written(workload.find(*schema::find_field(workload.kind, "env")));
    auto env = written ? written.items() : model::Map();
    for (const auto variable : variables) {
      const auto name = model::secret_of_variable(*variable);
      if (!is_usable(variable, name, env)) continue;
      model::Value value{declare(name, variable.span()), variable.span()};
      value.position = static_cast<std::uint32_t>(env.size());
      model_.edges.push_back(
          {model_.id_of(workload), *value.get<DeclId>(), model::EdgeKind::reads, variable.span()});
      env.emplace(*variable, std::move(value));
    }
    set_env(workload, model::make_shared_value(std::move(env), written ? written.span() : variables.span()));
  }

  /// Reports why `variable` cannot get a new secret called `name`, and returns false in that case.
  bool is_usable(Variable variable, const std::string& name, const model::Map& env) const {
    const auto report = [&](const std::string& reason) -> auto& {
      return sink_.report(catalog::unusable_secret_variable, variable.span(), *variable, reason);
    };
    const auto long_form = fmt::format("declare a `secret`, and write `env {{ {} = SECRET }}`", *variable);
    if (const auto other = env.find(*variable); other != env.end()) {
      report("the variable is already set")
          .with_note(other->second.span, "it is set here")
          .with_hint("remove one of them");
      return false;
    }
    if (!validate_declared_name(name).empty()) {
      report(fmt::format("`{}` is not a valid name for its secret", name)).with_hint(long_form);
      return false;
    }
    // An equal name must not give a container the value of a secret that nothing in its source references.
    const auto found = taken_.find(name);
    if (found == taken_.end()) return true;
    const auto* taken = found->second;
    report(fmt::format("the name of its secret, `{}`, is already declared", name))
        .with_note(taken->span, "declared here")
        .with_hint(taken->kind == schema::BlockType::secret
                       ? fmt::format("to use that secret, write `env {{ {} = {} }}`", *variable, taken->path)
                       : long_form);
    return false;
  }

  DeclId declare(const std::string& name, Span span) {
    const DeclId next{static_cast<std::uint32_t>(model_.declarations.size() + secrets_.size())};
    const auto [known, is_new] = ids_.emplace(name, next);
    if (is_new) {
      auto& secret = secrets_.emplace_back();
      secret.kind = schema::BlockType::secret;
      secret.name = secret.path = name;
      secret.span = span;
    }
    return known->second;
  }

  model::Model& model_;
  DiagnosticSink& sink_;
  std::map<std::string_view, const model::Declaration*> taken_;  ///< the first one with each name
  std::vector<model::Declaration> secrets_;
  std::map<std::string, DeclId> ids_;  ///< of `secrets_`, by name
};

}  // namespace

void declare_secret_variables(model::Model& model, DiagnosticSink& sink) {
  SecretVariables(model, sink).run();
}

}  // namespace herdc::sema
