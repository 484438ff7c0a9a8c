// Converts the networks, the aliases, the dependencies and the ports of a Compose service.

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "compiler/model/topology/ports.h"
#include "compiler/support/base/regex.h"
#include "compiler/support/base/text.h"
#include "tools/import/compose_converter.h"
#include "tools/import/traefik.h"

namespace herdc::importer {
namespace {

constexpr auto port_names = std::to_array<StringPair>({{"22", "ssh"},
                                                       {"25", "smtp"},
                                                       {"80", "http"},
                                                       {"443", "https"},
                                                       {"3306", "mysql"},
                                                       {"5432", "sql"},
                                                       {"6379", "redis"}});

/// Limits the number, so that differences cannot overflow. One that is too large remains invalid.
std::int64_t port_number(const Input& value) {
  return std::clamp<std::int64_t>(integer_of(value.text()), 0, 1 << 30);
}

bool waits_for_health(const Input& dependency) {
  return dependency["condition"].text("service_started") != "service_started";
}

/// Returns whether a string of `value` has `name` as a whole word.
bool mentions(const Expression& value, const std::string& name) {
  return value.has_text(name) &&
         Regex(fmt::format(R"((?s).*[^\w-]\Q{}\E[^\w-].*)", replace_all(name, "\\", "")))
             .matches(to_source(value));
}

}  // namespace

/// Declares a network of the project. Returns its name in the source.
std::string ServiceConverter::declare_network(const std::string& key) {
  const auto network = project_.model["networks"][key];
  const auto docker_name = network["name"].text(key);
  // Other projects may join a network that has a name of its own, so it keeps that.
  const bool is_external = context_.external_networks.contains(docker_name) ||
                           (docker_name != key && docker_name != project_.model["name"].text() + "_" + key);
  if (is_external && !network["external"].is_true()) {
    draft_.approximate(network.path(), "the network is external, so create it on a host that lacks it");
  }
  const bool is_internal = network["internal"].is_true();
  if (const auto driver = network["driver"]; driver && driver.text() != "bridge") {
    draft_.lose(driver.path(), "the network is a bridge; create it yourself, and declare it as `external`");
  }
  network["attachable"].accept();
  if (network["ipam"]["driver"].is_string() && network["ipam"]["driver"].text() != "default") {
    draft_.lose(network["ipam"]["driver"].path(), "herd has no equivalent");
  }
  const auto name = is_external || context_.has_several_projects ? docker_name
                    : key == "default" && is_internal            ? "internal"
                                                                 : key;
  if (!is_external && docker_name != key) context_.renamed_networks.insert(docker_name);
  if (!is_external && name != "default") {
    draft_.approximate(network.path(), "the network has another name in Docker");
  }
  if (name != "default" && context_.declared_networks.insert(name).second) {
    Map entries;
    if (is_external || is_internal) entries.push_back({is_external ? "external" : "internal", true});
    draft_.blocks.front().put("networks", name, entries, network.path());
  }
  if (!is_internal) has_outside_network_ = true;
  return name;
}

void ServiceConverter::add_networks() {
  const auto mode = service_["network_mode"];
  network_mode_ = mode.text("bridge");
  if (network_mode_ == "host" || network_mode_ == "none") return copy("network", mode, network_mode_);
  if (network_mode_ != "bridge" && network_mode_ != "default") {
    draft_.lose(mode.path(), "containers cannot share a network namespace, so this one has no network");
    network_mode_ = "none";
    return block_.set("network", network_mode_);
  }
  if (mode) {
    draft_.approximate(mode.path(), "it is on the cluster's network instead of Docker's default bridge");
  }
  std::vector<std::string> names;
  for (const auto& network : service_["networks"].items()) {
    names.push_back(declare_network(network.key()));
    for (const auto& alias : network["aliases"].items()) {
      add_alias(alias.text(), alias.path());
      if (service_["networks"].items().size() > 1) {
        context_.widened_aliases.push_back({&block_, alias.text(), alias.path()});
      }
    }
  }
  if (names.empty()) has_outside_network_ = true;
  if (context_.proxy != nullptr && has_routes(service_["labels"]) &&
      std::ranges::count(names, "default") == 0) {
    names.emplace_back("default");  // the network of the proxy
    has_outside_network_ = true;
  }
  context_.networks[&block_] = names.empty() ? std::vector<std::string>{"default"} : names;
  if (!names.empty() && names != std::vector<std::string>{"default"}) {
    block_.set("networks", names, service_["networks"].path());
  }
  add_alias(service_.key(), service_.path());
}

void ServiceConverter::add_alias(const std::string& name, const std::string& source) {
  if (!name.empty() && name != block_.name.text() && !is_job()) block_.append("aliases", name, source);
}

/// The former name of the container still resolves, but Docker's commands no longer know it.
/// `lose_former_names` reports the services that depend on that.
void ServiceConverter::add_container_name() {
  const auto given = service_["container_name"];
  const auto usual = fmt::format("{}-{}-1", project_.model["name"].text(), service_.key());
  const auto name = given.text(usual);
  if (name == block_.name.text()) return;
  context_.renamed_containers.insert(name);
  if (context_.networks.contains(&block_)) add_alias(name, given.path());
  given.accept();
  draft_.approximate(name, "the container has the name of its block, and this one as an alias");
}

void ServiceConverter::add_dependencies() {
  for (const auto& dependency : service_["depends_on"].items()) {
    dependency.accept();
    if (const auto other = blocks_.find(dependency.key()); other != blocks_.end()) {
      const bool waits = other->second->kind == "job" || waits_for_health(dependency);
      block_.append(waits ? "after" : "after_start", other->second->name, dependency.path());
    }
  }
  for (const auto& link : service_["links"].items()) {
    const auto names = split(link.text(), ":");
    const auto other = blocks_.find(names.front());
    if (other == blocks_.end()) draft_.lose(link.path(), "that container is not imported");
    if (other == blocks_.end() || names.back() == other->second->name.text()) continue;
    other->second->append("aliases", names.back(), link.path());
    context_.widened_aliases.push_back({other->second, names.back(), link.path()});
  }
}

/// Adds to `links` each service that a variable names as a host, unless `depends_on` has it. Returns the
/// dependency whose name is the whole value, for the caller to refer to, or null.
const Block* ServiceConverter::add_links(const std::string& variable, const std::string& value) {
  static const Regex host_variable("(?i).*(host|hostname|server|addr|address)");
  for (const auto& [key, other] : blocks_) {
    if (other == &block_ || other->name.text() != key || other->kind != "service") continue;
    const bool is_whole = value == key && host_variable.matches(variable);
    // A reference also waits for the health check.
    if (is_whole && waits_for_health(service_["depends_on"][key])) return other;
    if (!service_["depends_on"][key] &&
        (is_whole || Regex(fmt::format("(.*[/@ ,=])?{0}:[0-9].*|.*(//|@){0}(/.*)?", key)).matches(value))) {
      block_.append("links", other->name);
    }
  }
  return nullptr;
}

ServiceConverter::Port ServiceConverter::read_port(const Input& entry) {
  const auto listen = port_number(entry["target"]);
  const auto address = entry["host_ip"].text();
  Port port{.listen = listen,
            .last = listen,
            .published = has_outside_network_ ? port_number(entry["published"]) : 0,
            .protocol = entry["protocol"].text("tcp"),
            .address = address.empty() ? "0.0.0.0" : address,
            .source = entry.path(),
            .has_ipv6 = address.empty()};
  for (const auto* key : {"mode", "name", "app_protocol"}) entry[key].accept();
  if (port_number(entry["published"]) == 0) {
    draft_.lose(entry.path(), "a port on the host cannot be random, so it is private; set a `host_port`");
  } else if (entry["published"].text().find('-') != std::string::npos) {
    draft_.approximate(entry.path(), "it is published on the first port of the range");
  }
  return port;
}

std::vector<ServiceConverter::Port> ServiceConverter::read_ports() {
  std::vector<Port> ports, only_ipv6;
  for (const auto& entry : service_["ports"].items()) {
    const auto port = read_port(entry);
    if (port.address.find(':') != std::string::npos) {
      only_ipv6.push_back(port);
      continue;
    }
    const auto listen = port.listen;
    auto* previous = ports.empty() ? nullptr : &ports.back();
    // Compose has expanded the ranges. In a short list, adjacent ports are probably separate ones.
    if (previous != nullptr && previous->last + 1 == listen &&
        previous->published - previous->listen == port.published - listen &&
        previous->protocol == port.protocol && previous->address == port.address &&
        previous->has_ipv6 == port.has_ipv6 && service_["ports"].items().size() > 8) {
      previous->last = listen;
    } else {
      ports.push_back(port);
    }
  }
  const auto add_private = [&](const std::string& text, const std::string& source) {
    const auto parts = split(text, "/"), range = split(parts.front(), "-");
    const Port port{integer_of(range.front()),
                    integer_of(range.back()),
                    0,
                    parts.size() > 1 ? parts[1] : "tcp",
                    "",
                    source};
    if (std::ranges::none_of(ports, [&](const Port& other) {
          return other.listen <= port.listen && port.listen <= other.last && other.protocol == port.protocol;
        })) {
      ports.push_back(port);
    }
  };
  for (const auto& port : only_ipv6) {
    const auto twin = std::ranges::find_if(ports, [&](const Port& other) {
      return port.address == "::" && other.address == "0.0.0.0" && other.published == port.published &&
             other.listen == port.listen && other.last == port.last && other.protocol == port.protocol;
    });
    if (twin != ports.end()) {
      twin->has_ipv6 = true;
      continue;
    }
    draft_.lose(port.source, "a port can be on IPv6 only together with all other addresses of the host");
    add_private(fmt::format("{}/{}", port.listen, port.protocol), port.source);
  }
  for (const auto& entry : service_["expose"].items()) add_private(entry.text(), entry.path());
  if (context_.proxy != nullptr && has_routes(service_["labels"])) {
    for (const auto& route : traefik_routes(service_["labels"])) {
      if (!route.port.empty()) add_private(route.port, route.source);
    }
  }
  return ports;
}

void ServiceConverter::add_ports() {
  if (network_mode_ == "host" || network_mode_ == "none") {  // Docker ignores them
    service_["ports"].accept();
    return service_["expose"].accept();
  }
  std::set<std::string> names;
  for (const auto& port : read_ports()) {
    const auto known = std::ranges::find(port_names, std::to_string(port.listen), &StringPair::first);
    auto name = known != port_names.end() && port.protocol == "tcp"
                    ? std::string(known->second)
                    : fmt::format("{}{}", port.protocol, port.listen);
    while (!names.insert(name).second) name += fmt::format("-{}", names.size());
    Map entries{{"listen", port.listen}};
    if (port.last != port.listen) entries.push_back({"last", port.last});
    if (port.protocol != "tcp") entries.push_back({"protocol", port.protocol});
    if (port.published != 0 && port.published != port.listen) {
      entries.push_back({"host_port", port.published});
    }
    entries.push_back(port.published == 0 ? Entry{"publish", false} : Entry{"address", port.address});
    if (port.published != 0 && port.has_ipv6) entries.push_back({"ipv6", true});
    if (port.published != 0 && !port.address.starts_with("127.")) {
      entries.push_back({"allow_from", std::string(topology::all_clients)});
    }
    block_.put("ports", name, entries, port.source);
    if (const auto identifier = Name::parse(name); identifier && port.protocol == "tcp") {
      port_names_.emplace(std::to_string(port.listen), *identifier);
    }
  }
}

void lose_former_names(ComposeContext& context) {
  auto& draft = context.draft;
  const auto is_docker_socket = [&](const Field& field) {
    return field.group == "mounts" && std::ranges::any_of(field.value.uses(), [&](const auto& volume) {
             return draft.find(volume)->fields.size() > 0 &&
                    draft.find(volume)->fields.front().value.has_text("docker.sock");
           });
  };
  for (const auto& block : draft.blocks) {
    // For any other service, the name of a container is a host name, which still resolves.
    const bool uses_docker = std::ranges::any_of(block.fields, is_docker_socket);
    for (const auto& field : block.fields) {
      const bool is_label = field.group == "labels";
      if (!is_label && field.group != "env" && !field.is("args") && !field.is("entrypoint")) continue;
      for (const auto& name : context.renamed_networks) {
        if (mentions(field.value, name)) {
          draft.lose(field.source, fmt::format("the network {} has another name now", name));
        }
      }
      for (const auto& name : context.renamed_containers) {
        if ((is_label || uses_docker) && mentions(field.value, name)) {
          draft.lose(field.source, fmt::format("the container {} has another name now", name));
        }
      }
    }
  }
}

void drop_ambiguous_aliases(ComposeContext& context) {
  std::vector<WidenedAlias> ambiguous;
  for (const auto& alias : context.widened_aliases) {
    for (const auto& [other, networks] : context.networks) {
      if (other != alias.service && context.networks.contains(alias.service) &&
          std::ranges::find_first_of(networks, context.networks.at(alias.service)) != networks.end() &&
          (other->name.text() == alias.name || other->has_item("aliases", alias.name))) {
        ambiguous.push_back(alias);
      }
    }
  }
  for (const auto& alias : ambiguous) {
    std::erase_if(alias.service->fields,
                  [&](const Field& f) { return f.group == "aliases" && f.value == Expression(alias.name); });
    context.draft.lose(alias.source, "the name would also lead to another service");
  }
}

}  // namespace herdc::importer
