// The agent flags that apps depend on: herdc derives those that are safe, and checks the others.

#include "compiler/backend/mesos/app_support.h"

#include <fmt/format.h>

#include <algorithm>
#include <optional>

#include "compiler/backend/mesos/backend.h"
#include "compiler/model/apps.h"
#include "compiler/model/credentials/logins.h"
#include "compiler/model/instances.h"
#include "compiler/model/schedulers.h"
#include "compiler/model/topology/apps.h"

namespace herdc::mesos {
namespace {

using model::AnyView;
using model::AppView;

/// A flag that every agent of an app must have.
struct Prerequisite {
  std::string_view flag;
  std::string_view word;  ///< an entry that the flag must contain; empty if any value will do
  bool met_if_unset;      ///< the agent's default or `flags_for_apps` provides it
  std::string_view hint;
};

/// Something that an app uses, and its prerequisites.
struct AppFeature {
  std::string_view title;
  std::vector<Prerequisite> prerequisites;
};

// Source: Mesos 1.11, `MesosContainerizer::create` and `provisioner/store.cpp`.
constexpr std::string_view image_hint = "add it, or remove the flag so that herdc sets it";
const AppFeature mesos_containerizer = {"the Mesos containerizer",
                                        {{"containerizers", "mesos", true, "add it, or remove the flag"}}};
const AppFeature mesos_image = {"an image in the Mesos containerizer",
                                {{"image_providers", "docker", true, image_hint},
                                 {"isolation", "filesystem/linux", true, image_hint},
                                 {"isolation", "docker/runtime", true, image_hint},
                                 {"launcher", "linux", true, "remove the flag"}}};
const AppFeature mesos_login = {
    "a registry login in the Mesos containerizer",
    {{"docker_config", "", false,
      "remove `containerizer`, so that Docker pulls the image; the flag would publish the login"}}};
// An agent with this isolator does not start without dvdcli, so herdc does not enable it.
const AppFeature mesos_volume_driver = {
    "an external volume in the Mesos containerizer",
    {{"isolation", "docker/volume", false, "install dvdcli on the agents, and add the isolator"}}};
// Marathon maps "bridge" to the CNI network `mesos-bridge`, which only DC/OS ships.
constexpr std::string_view cni_hint =
    "set `network = \"host\"` in the app, or install a CNI network on the agents and set the flag";
const AppFeature mesos_network = {
    "its own network in the Mesos containerizer",
    {{"network_cni_config_dir", "", false, cni_hint}, {"network_cni_plugins_dir", "", false, cni_hint}}};

bool has_mesos_image(AppView app) {
  return app.image() && !topology::runs_in_docker(app);
}

std::optional<Span> volume_driver_use(const model::Model& model, AppView app) {
  for (const auto& [path, mount] : app.mounts()) {
    if (model::as<model::VolumeView>(model, mount.volume()).external()) return mount.span();
  }
  for (const auto volume : AnyView(model::raw_field(app, {"container", "volumes"})).as_list()) {
    if (volume.as_map()["external"].as_map()["provider"].as_string() == "dvdi") return volume.span();
  }
  return std::nullopt;
}

std::optional<Span> own_network_use(AppView app) {
  if (app.network()) {
    return app.network() == "host" || !app.image() ? std::nullopt : std::optional(app.network().span());
  }
  const auto networks = app.marathon()["networks"].as_list();
  if (!networks.empty()) {
    return networks.front().as_map()["mode"].as_string() == "host" ? std::nullopt
                                                                   : std::optional(networks.span());
  }
  // `ip_address` may be served by a module instead of CNI.
  if (!app.image() || app.marathon().contains("ip_address")) return std::nullopt;
  return topology::containerizer_span(app);
}

class AgentSupportCheck {
 public:
  AgentSupportCheck(const model::Model& model, DiagnosticSink& sink)
      : model_(model), agents_(model), sink_(sink) {}

  void check(AppView app) {
    if (const auto gpus = topology::gpu_request(app); gpus && agents_.of(app).empty()) {
      sink_
          .report(catalog::agent_lacks_setting, *gpus, app->path, "GPUs",
                  "no agent that can run it has the isolator `gpu/nvidia`")
          .with_hint(
              "on agents with NVIDIA's driver, set `isolation = [\"cgroups/devices\", \"docker/runtime\", "
              "\"filesystem/linux\", \"gpu/nvidia\"]` in `flags`");
    }
    require(app, mesos_containerizer, topology::containerizer_span(app));
    if (app.image()) require(app, mesos_image, topology::containerizer_span(app));
    if (!model::logins_of(model_, model_.id_of(*app)).empty() && !app.marathon().contains("container")) {
      require(app, mesos_login, topology::containerizer_span(app));
    }
    if (const auto span = volume_driver_use(model_, app)) require(app, mesos_volume_driver, *span);
    if (const auto span = own_network_use(app)) require(app, mesos_network, *span);
  }

 private:
  /// Reports the first prerequisite that an agent lacks. Marathon may place a task on any of them.
  void require(AppView app, const AppFeature& feature, Span use) {
    for (const auto& needed : feature.prerequisites) {
      const auto* agent = first_without(agents_.of(app), needed);
      if (agent == nullptr) continue;
      const auto& pool = model_[agent->pool];
      const auto& host = model_.hosts[agent->host].name;
      const auto* flag = topology::agent_flag(pool, needed.flag, agent->host);
      sink_
          .report(catalog::agent_lacks_setting, use, app->path, feature.title,
                  needed.word.empty()
                      ? fmt::format("agent `{}` lacks the flag `{}`", host, needed.flag)
                      : fmt::format("agent `{}` lacks `{}` in its flag `{}`", host, needed.word, needed.flag))
          .with_note(flag == nullptr ? pool.span : flag->span,
                     flag == nullptr ? "the agent belongs to this pool" : "the flag is set here")
          .with_hint(std::string(needed.hint))
          .with_hint("or keep the app off such agents with `constraints`");
      return;
    }
  }

  const topology::Agent* first_without(const std::vector<const topology::Agent*>& agents,
                                       const Prerequisite& needed) {
    const auto [cached, is_new] = lacking_.try_emplace({&agents, &needed});
    if (!is_new) return cached->second;
    const auto found = std::ranges::find_if(agents, [&](const topology::Agent* agent) {
      if (topology::agent_flag(model_[agent->pool], needed.flag, agent->host) == nullptr) {
        return !needed.met_if_unset;
      }
      return !needed.word.empty() && !topology::flag_contains(model_, *agent, needed.flag, needed.word);
    });
    return cached->second = found == agents.end() ? nullptr : *found;
  }

  const model::Model& model_;
  topology::AppAgents agents_;
  DiagnosticSink& sink_;
  std::map<std::pair<const void*, const Prerequisite*>, const topology::Agent*> lacking_;
};

}  // namespace

std::map<model::HostId, std::vector<FlagFile>> flags_for_apps(const model::Model& model,
                                                              model::SlavesView pool) {
  std::map<model::HostId, std::vector<FlagFile>> flags;
  std::optional<topology::AppAgents> agents;
  for (const auto app : model::all_on<AppView>(model, "marathon")) {
    if (!has_mesos_image(app)) continue;
    if (!agents) agents.emplace(model);
    const auto isolation =
        fmt::format("{},filesystem/linux,docker/runtime", default_isolation(uses_clusterd(model, pool)));
    for (const auto* agent : agents->of(app)) {
      if (agent->pool == model.id_of(*pool) && !flags.contains(agent->host)) {
        flags[agent->host] = {{"image_providers", "docker", pool->span},
                              {"isolation", isolation, pool->span}};
      }
    }
  }
  return flags;
}

void check_agent_support(const model::Model& model, DiagnosticSink& sink) {
  if (model::of_kind_on(model, schema::BlockType::slaves, "marathon").empty()) return;
  AgentSupportCheck support(model, sink);
  for (const auto app : model::all_on<AppView>(model, "marathon")) {
    if (topology::runs_in_docker(app)) continue;
    const auto mark = sink.mark();
    support.check(app);
    model::attach_owner(*app, mark, sink);
  }
}

}  // namespace herdc::mesos
