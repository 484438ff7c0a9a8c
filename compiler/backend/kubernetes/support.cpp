// The support table of Kubernetes, and the discovery of its apps.

#include <array>

#include "compiler/backend/kubernetes/backend.h"

namespace herdc::kubernetes {
namespace {

namespace field = schema::field;
using enum backend::Fidelity;

constexpr std::string_view annotations =
    "they become annotations, because the values of labels are restricted";
constexpr std::string_view numeric_user = "the user and the group must be numbers";
constexpr std::string_view node_setting = "the nodes determine this; remove the field";
constexpr std::string_view image_signal = "set `STOPSIGNAL` in the image";
constexpr std::string_view shared_processes =
    "the pod's pause process reaps zombies, and signals go directly to the program";
constexpr std::string_view safe_sysctls =
    "the nodes must allow those that Kubernetes does not consider safe, such as `net.core.somaxconn`";
constexpr std::string_view config_files =
    "the files must be UTF-8 and fit into a ConfigMap; `to` does not hide the image's files";
constexpr std::string_view node_labels = "attributes are node labels; `spread` skips nodes without the label";

constexpr auto support = std::to_array<backend::FieldSupport>({
    {field::app::name},
    {field::app::group, approximate, "it is a prefix of the objects' names: `retail-shop`"},
    {field::app::image},
    {field::app::instances},
    {field::app::memory},
    {field::app::cpus},
    {field::app::disk, approximate, "a pod that exceeds it is evicted"},
    {field::app::network, approximate, "ports on the host network need fixed numbers"},
    {field::app::ports, approximate,
     "`$HOST` and `$PORT0` are the address and the port of the pod; ports without a number count from 8080"},
    {field::app::mounts},
    {field::app::env},
    {field::app::labels, approximate, annotations},
    {field::app::cmd},
    {field::app::args},
    {field::app::user, approximate, numeric_user},
    {field::app::secrets},
    {field::app::config, approximate, config_files},
    {field::app::health},
    {field::app::upgrade, approximate, "an app with a persistent volume always replaces one pod at a time"},
    {field::app::constraints, approximate,
     "attributes are node labels; LIKE and UNLIKE take only lists such as `a|b`"},
    {field::app::force_pull},
    {field::app::gpus, approximate, "it requests `nvidia.com/gpu`, which needs NVIDIA's device plugin"},
    {field::app::health_checks, unsupported,
     "a container has one probe of each kind; use `health` and `readiness`"},
    {field::app::readiness, approximate, "it also applies after the deployment"},
    {field::app::fetch, unsupported, "add the files to the image"},
    {field::app::log, unsupported, node_setting},
    {field::app::pids, unsupported, node_setting},
    {field::app::stop_timeout},
    {field::app::stop_signal, unsupported, image_signal},
    {field::app::ulimits, unsupported, node_setting},
    {field::app::shm_size},
    {field::app::capabilities},
    {field::app::read_only},
    {field::app::tmpfs},
    {field::app::init, approximate, shared_processes},
    {field::app::sysctls, approximate, safe_sysctls},
    {field::app::swap, unsupported, node_setting},
    {field::app::after, approximate, "it orders `launch.sh`, but not Flux or Argo CD"},
    {field::app::placement, approximate, node_labels},
    {field::app::kubernetes},
    {field::app::ingress},

    {field::job::name},
    {field::job::image},
    {field::job::memory},
    {field::job::cpus},
    {field::job::network, approximate, "\"none\" is an error"},
    {field::job::mounts, approximate, "a volume with a `size` is an error"},
    {field::job::env},
    {field::job::labels, approximate, annotations},
    {field::job::entrypoint},
    {field::job::args},
    {field::job::user, approximate, numeric_user},
    {field::job::workdir},
    {field::job::secrets},
    {field::job::config, approximate, config_files},
    {field::job::log, unsupported, node_setting},
    {field::job::pids, unsupported, node_setting},
    {field::job::stop_timeout},
    {field::job::stop_signal, unsupported, image_signal},
    {field::job::ulimits, unsupported, node_setting},
    {field::job::shm_size},
    {field::job::capabilities},
    {field::job::read_only},
    {field::job::tmpfs},
    {field::job::init, approximate, shared_processes},
    {field::job::sysctls, approximate, safe_sysctls},
    {field::job::swap, unsupported, node_setting},
    {field::job::gpus, unsupported,
     "request `nvidia.com/gpu` in `kubernetes { container { resources { … } } }`"},
    {field::job::privileged},
    {field::job::hostname, approximate, "the name cannot contain dots"},
    {field::job::extra_hosts, approximate, "\"host-gateway\" is an error"},
    {field::job::dns},
    {field::job::links, unsupported,
     "remove the field; the name of each service that the job reads resolves"},
    {field::job::networks, unsupported, "remove the field; a pod is on the network of Kubernetes"},
    {field::job::after, approximate, "it orders only jobs without a `schedule`, and only in `launch.sh`"},
    {field::job::before, approximate, "it orders only jobs without a `schedule`, and only in `launch.sh`"},
    {field::job::placement, approximate, node_labels},
    {field::job::kubernetes},

    {field::port::last, unsupported, "declare each port separately"},
    {field::port::service, approximate, "it is also the port of the app's Service"},
    {field::port::address, unsupported, "remove the field"},
    {field::port::ipv6, unsupported, "remove the field"},
    {field::port::publish, unsupported,
     "remove the field; only ports that a proxy uses are open on the nodes"},
    {field::port::allow_from, unsupported, "restrict the route in the proxy, or use a NetworkPolicy"},
    {field::port::labels, unsupported, "annotate the Service in `kubernetes { service { … } }`"},
    {field::volume::host_path, approximate, "a missing directory is created for root"},
    {field::volume::size, approximate,
     "the app becomes a StatefulSet, and the cluster must provision its claims"},
    {field::volume::requires_mount, unsupported, "use a volume with a `size`"},
    {field::volume::owner, unsupported,
     "remove the field; a volume with a `size` belongs to the group of `user`"},
    {field::volume::disk, unsupported, "set `storage_class` in the `kubernetes` declaration"},
    {field::volume::max_size, unsupported, "remove the field"},
    {field::volume::external, unsupported,
     "use a volume with a `size`, or mount an existing claim in `kubernetes`"},
    {field::secret::marathon, unsupported, "use a secret without `marathon`"},
    {field::tmpfs::exec, approximate, "programs in the directory can always be executed"},
    {field::app_readiness::statuses, unsupported,
     "remove the field; every status from 200 to 399 means ready"},
});

backend::Discovery discover(const model::Model& model, model::DeclId scheduler, model::PortView port) {
  const model::KubernetesView target(model[scheduler]);
  backend::Discovery discovery{.is_static = true, .endpoints = {}};
  const auto number = model.node_ports.find({port->owner, port->key});
  if (number == model.node_ports.end()) return discovery;
  for (const auto node : target.nodes()) {
    discovery.endpoints.push_back({*node, number->second, {node.span(), target.node_ports().span()}});
  }
  return discovery;
}

}  // namespace

const backend::Engine engine = {.support = support, .discover = &discover, .assembles_secrets = true};

}  // namespace herdc::kubernetes
