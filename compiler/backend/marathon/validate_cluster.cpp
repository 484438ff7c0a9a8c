// Checks an app against the settings of the agents and of the Marathon service that runs it.

#include <fmt/format.h>

#include <algorithm>

#include "compiler/backend/marathon/validate.h"
#include "compiler/images/data_owner.h"
#include "compiler/model/topology/engines/marathons.h"
#include "compiler/support/base/text.h"

namespace herdc::marathon {
namespace {

class MarathonSupportCheck {
 public:
  MarathonSupportCheck(const AppBuilder& builder, model::ServiceView marathon)
      : builder_(builder), document_(builder.document), marathon_(marathon) {}

  void run() const {
    if (const auto* gpus = document_.find("gpus"); gpus != nullptr && integer_of(*gpus) > 0) {
      require_feature("gpu_resources", "GPUs", gpus->span);
    }
    if (const auto* volume = find_volume(document_, "external")) {
      require_feature("external_volumes", "an external volume", volume->span);
    }
    if (const auto* volume = find_volume(document_, "persistent")) check_reservations(volume->span);
    check_secret_store();
    check_network_names();
    if (builder_.version() >= parse_version("1.9.0")) check_own_roles();
  }

 private:
  /// Returns the value of one of Marathon's options, from the service's arguments or from the variable
  /// MARATHON_OPTION of the service or its image. Returns "" if it is not set.
  std::string option(std::string_view name) const {
    const auto host = *marathon_.on().front();
    const auto flag = fmt::format("--{}", name);
    std::string previous;
    for (const auto words : {marathon_.entrypoint(), marathon_.args()}) {
      for (const auto word : words) {
        auto text = word.at(host).text().value_or("");
        if (previous == flag) return text;
        if (text.starts_with(flag + "=")) return text.substr(flag.size() + 1);
        previous = std::move(text);
      }
    }
    const auto variable = "MARATHON_" + to_upper(name);
    const auto own = marathon_.env()[variable].at(host);
    const auto image = model::as<model::ImageView>(builder_.model(), marathon_.image());
    return (own ? own : image.env()[variable]).text().value_or(own ? "(secret)" : "");
  }

  void report(Span span, std::string_view use, std::string_view lack, const std::string& hint) const {
    builder_.sink()
        .report(catalog::marathon_lacks_setting, span, builder_.app()->path, use, marathon_->path, lack)
        .with_note(marathon_->span, "this Marathon runs the app")
        .with_hint(hint);
  }

  std::string env_hint(std::string_view name, std::string_view value) const {
    return fmt::format("set `env {{ MARATHON_{} = \"{}\" }}` in `{}`", to_upper(name), value,
                       marathon_->path);
  }

  void require_feature(const std::string& feature, std::string_view use, Span span) const {
    auto features = split(replace_all(option("enable_features"), " ", ""), ",");
    if (std::ranges::count(features, feature) > 0) return;
    std::erase(features, "");
    features.push_back(feature);
    report(span, use, fmt::format("does not enable the feature `{}`", feature),
           env_hint("enable_features", join(features, ",")));
  }

  /// Without a plugin, Marathon accepts the app and starts its tasks without the variables.
  /// Source: Marathon 1.11, `TaskBuilder.commandInfo`.
  void check_secret_store() const {
    const auto* secrets = document_.find("secrets");
    if (secrets == nullptr || secrets->as_object()->empty()) return;
    if (!option("plugin_conf").empty()) {
      return require_feature("secrets", "Marathon's secret store", secrets->span);
    }
    report(secrets->span, "Marathon's secret store", "has no plugin that provides one",
           "remove the source of the secret and run `herdc secret set`, so that `herdc deploy` delivers it");
  }

  /// Source: Marathon 1.11, `AppDefinition.validWithRoleEnforcement` and `OfferOperationFactory`.
  void check_reservations(Span volume) const {
    const auto* role = document_.find("role");
    if (role != nullptr ? *role->as_string() == "*" : own_role() == "*" && !has_group_role()) {
      report(volume, "a persistent volume", "has no role to reserve it for",
             env_hint("mesos_role", "marathon"));
    } else if (option("mesos_authentication_principal").empty()) {
      report(volume, "a persistent volume", "has no principal to reserve it with",
             env_hint("mesos_authentication_principal", "marathon"));
    }
  }

  void check_network_names() const {
    for (const auto& network : document_.array_at("networks")) {
      if ((network.find("mode") == nullptr || network.string_at("mode") == "container") &&
          network.find("name") == nullptr && option("default_network_name").empty()) {
        report(network.span, "a container network without a `name`", "has no default network",
               "add the `name` of a network that exists on the agents");
      }
    }
  }

  std::string own_role() const {
    const auto role = option("mesos_role");
    return role.empty() ? "*" : role;
  }

  /// Returns the name of the app's top-level group, or "" if it is in none.
  std::string top_group() const {
    const auto parts = split(document_.string_at("id"), "/");
    return parts.size() > 2 ? parts[1] : "";
  }

  bool has_group_role() const {
    return !top_group().empty() && to_lower(option("new_group_enforce_role")) == "top";
  }

  /// An app has Marathon's role or that of its top-level group, and can accept only that role and "*".
  /// Source: Marathon 1.11, `RoleSettings.forService` and `ResourceRole.validForRole`.
  void check_own_roles() const {
    const auto check = [&](const Document& role, bool valid) {
      if (!valid) {
        report(role.span, fmt::format("the role `{}`", printable(*role.as_string())),
               fmt::format("has the role `{}`", printable(own_role())),
               env_hint("mesos_role", printable(*role.as_string())));
      }
    };
    if (const auto* role = document_.find("role")) {  // `validate_app` compares the accepted roles with it
      return check(*role, *role->as_string() == own_role() || *role->as_string() == top_group());
    }
    for (const auto& role : document_.array_at("acceptedResourceRoles")) {
      check(role,
            *role.as_string() == "*" || *role.as_string() == (has_group_role() ? top_group() : own_role()));
    }
  }

  const AppBuilder& builder_;
  const Document& document_;
  const model::ServiceView marathon_;
};

/// Source: Mesos 1.11, `DockerContainerizerProcess::updatePersistentVolumes`.
void check_volume_owner(const AppBuilder& builder) {
  const auto& document = builder.document;
  const auto* volume = find_volume(document, "persistent");
  if (volume == nullptr || document.string_at("container.type") != "DOCKER" ||
      document.find("user") != nullptr) {
    return;
  }
  const auto user = image::process_user(builder.model(), builder.app());
  if (!user || split(user->text, ":").front() == "0" || split(user->text, ":").front() == "root") return;
  builder.sink()
      .report(catalog::volume_of_root, builder.app().mounts() ? builder.app().mounts().span() : volume->span,
              builder.app()->path, user->text)
      .with_note(user->span, "the container's user is set here")
      .with_hint("name an account of the agents that has the same user ID, with `marathon { user = \"…\" }`");
}

}  // namespace

void check_offers(const AppBuilder& builder) {
  check_volume_owner(builder);
  const auto& agents = builder.cluster().agents;
  const auto& document = builder.document;
  if (!agents.declared) return;
  const auto report = [&](Span span, std::string_view what, std::string hint) {
    builder.sink().report(catalog::not_offered, span, builder.app()->path, what).with_hint(std::move(hint));
  };
  const auto& roles = document.array_at("acceptedResourceRoles");
  if (!agents.has_reservations && !roles.empty() &&
      std::ranges::none_of(roles, [](const Document& role) { return *role.as_string() == "*"; })) {
    report(roles.front().span, "reserved resources",
           "also accept \"*\", or reserve some in the agents' flag `resources`");
  }
  for (const auto& constraint : document.array_at("constraints")) {
    if (const auto& field = *constraint.as_array()->front().as_string();
        !agents.has_domain && (field == "@zone" || field == "@region") &&
        *constraint.as_array()->at(1).as_string() != "UNLIKE") {
      report(constraint.span, "a fault domain",
             "set the flag `domain` of the masters and the agents, or use an attribute");
    }
  }
  for (const auto& volume : document.array_at("container.volumes")) {
    if (const auto& type = volume.string_at("persistent.type");
        !agents.has_disks && !type.empty() && type != "root") {
      report(volume.span, fmt::format("a disk of type \"{}\"", type),
             "list the disk in the agents' flag `resources`");
    }
  }
}

void check_marathon_support(const AppBuilder& builder) {
  const auto& model = builder.model();
  const auto id = topology::marathon_of(model, builder.cluster().marathons, model.id_of(*builder.app()));
  if (id.valid() && model[id].valid && topology::is_marathon(model[id])) {
    MarathonSupportCheck(builder, model::ServiceView(model[id])).run();
  }
}

}  // namespace herdc::marathon
