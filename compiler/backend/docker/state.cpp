#include <algorithm>
#include <array>
#include <map>
#include <optional>

#include "compiler/backend/api/deployment.h"
#include "compiler/backend/api/image_state.h"
#include "compiler/backend/api/secret_state.h"
#include "compiler/backend/docker/backend.h"
#include "compiler/backend/docker/container.h"
#include "compiler/backend/docker/encryption.h"
#include "compiler/backend/docker/isolation.h"
#include "compiler/backend/docker/jobs.h"
#include "compiler/backend/docker/plan_support.h"
#include "compiler/backend/docker/scripts.h"
#include "compiler/model/schema/docker_options.h"
#include "compiler/model/topology/ports.h"
#include "compiler/support/base/text.h"

namespace herdc::docker {
namespace {

using backend::Effect;
using backend::Property;
using backend::Resource;
using Compared = schema::DockerOption::Compared;

/// Returns the effect of changing a flag of the kind `update`; see runtime/service/container/limits.sh.
Effect effect_of_update(const Property*, const Property* after) {
  return after == nullptr ? Effect::replace : Effect::update_in_place;
}

/// Returns the effect of changing a flag of the kind `raise`.
Effect effect_of_raise(const Property* before, const Property* after) {
  const bool is_raised = before != nullptr && after != nullptr && after->amount > before->amount;
  return is_raised ? Effect::update_in_place : Effect::replace;
}

/// Returns `word` with the variables of the host table replaced by their values in `row`.
std::string text_at(const ShellWord& word, const Row& row) {
  auto text = replace_all(word.text(), ShellWord::variable("address").text(), row.address);
  for (const auto& [column, value] : row.columns) {
    text = replace_all(text, ShellWord::variable(column).text(), ShellWord::literal(value).text());
  }
  return text;
}

/// Returns the name of a property in the terms of the source, if it is that of one of herdc's own labels. See
/// runtime/service/container/changes.sh.
std::string in_source_terms(const std::string& name) {
  constexpr std::string_view own = "label org.herdc.", link = "label org.herdc.link.";
  if (name.starts_with(link)) return "address of " + name.substr(link.size());
  return name.starts_with(own) ? name.substr(own.size()) : name;
}

/// Converts a flag to a property. Each variable and each label is a separate one, such as `env NAME`.
Property property_of(const Flag& flag, const Row& row = {}) {
  auto name = flag.name, value = text_at(flag.value, row);
  const auto kind = schema::docker_option(flag.name).compared;
  if (kind == Compared::named) {
    if (value.starts_with("'org.herdc.")) value = std::string(trim(value, "'"));  // quoted as one word
    const auto equals = value.find('=');
    name += " " + value.substr(0, equals);
    value.erase(0, equals + 1);
  }
  auto property = backend::property(in_source_terms(name), std::move(value), Effect::replace, flag.origins);
  if (kind == Compared::update) property.effect_of_change = &effect_of_update;
  if (kind == Compared::raise) property.effect_of_change = &effect_of_raise;
  property.amount = flag.size.count;
  return property;
}

Span origin_of(std::span<const Span> origins) {
  return origins.empty() ? Span{} : origins.front();
}

/// The flags of a container as properties. Lists that are equal on all hosts are built only once, because
/// `add-host` has one line per host.
class Flags {
 public:
  explicit Flags(const Container& container) : container_(container) {
    for (const auto* name : {"add-host", "publish"}) lists_[name];  // Present even if they are empty.
    std::map<std::string, int> counts;  // `docker_flags` can repeat any other flag
    for (const auto& flag : container.flags) ++counts[property_of(flag).name];
    for (const auto& flag : container.flags) {
      const auto name = property_of(flag).name;
      has_network_ |= name == "network";
      const bool is_list = counts[name] > 1 || schema::docker_option(name).compared == Compared::list;
      (is_list ? lists_[name] : single_).push_back(&flag);
    }
    for (const auto& [name, flags] : lists_) {
      if (std::ranges::none_of(flags, may_vary)) common_.emplace(name, list_at(name, {}));
    }
  }

  void add_at(const Row& row, std::vector<Property>& properties) const {
    if (!has_network_) properties.push_back({"network", "bridge", Effect::replace, container_.source->span});
    for (const auto* flag : single_) {
      if (flag->fields.empty()) properties.push_back(property_of(*flag, row));
      for (const auto& [name, value] : flag->fields) {
        properties.push_back(backend::property(name, value, Effect::replace, flag->origins));
      }
    }
    for (const auto& [name, flags] : lists_) {
      properties.push_back(common_.contains(name) ? common_.at(name) : list_at(name, row));
    }
  }

 private:
  static bool may_vary(const Flag* flag) { return flag->value.text().find('$') != std::string::npos; }

  Property list_at(const std::string& name, const Row& row) const {
    backend::LineList list;
    for (const auto* flag : lists_.at(name)) {
      auto origins = flag->origins;
      if (may_vary(flag)) origins.push_back(origin_of(row.origins));  // it has a value of the host
      list.add(property_of(*flag, row).value, origins);
    }
    const auto first = list.text.empty() ? Span{} : origin_of(list.origins[0]);
    return backend::property(name, std::move(list),
                             name == "add-host" ? Effect::update_in_place : Effect::replace, first);
  }

  const Container& container_;
  bool has_network_ = false;
  std::vector<const Flag*> single_;
  std::map<std::string, std::vector<const Flag*>> lists_;
  std::map<std::string, Property> common_;
};

/// `image` is null for a base.
void add_image(const Container& container, const image::Context* image, std::vector<Property>& properties) {
  const auto span = container.source.image().span();
  std::vector<std::string> ids;
  for (const auto& [architecture, build] : container.builds) {
    ids.push_back(build.context == image->checkout_digest ? build.id : "(next build)");
  }
  properties.push_back({"image", container.image, Effect::replace, span});
  properties.push_back({"image-id", join(ids, " "), Effect::replace, span, {}, true});
  if (image != nullptr) properties.push_back(backend::image_context(*image, Effect::replace, span));
}

/// Returns the effect of changing a configuration file; see runtime/service/decision.sh.
Effect effect_of_files(const Container& container) {
  const bool can_reload = container.configuration && !container.configuration->signal.empty();
  return can_reload ? Effect::reload : Effect::restart;
}

std::string source_of(const Secret& secret) {
  auto text = secret.source.empty() ? secret.path.text() : printable(secret.source);
  for (const auto& setting : secret.file_settings) text += ", " + setting;
  return text;
}

Effect effect_of_secret_file(const Secret& secret) {
  return secret.is_reloaded ? Effect::reload : Effect::restart;
}

Effect effect_of_secret_parts(const Container& container) {
  const bool is_in_definition = !container.assembled_env.empty() || !container.assembled_args.empty();
  return is_in_definition ? Effect::replace : effect_of_files(container);
}

/// Adds the versions of the stored secrets to `resources`, which has one element for each row.
void add_secret_versions(const Container& container, const backend::SecretVersions& versions,
                         std::span<Resource> resources) {
  for (std::size_t row = 0; row < resources.size(); ++row) {
    auto& resource = resources[row];
    const auto add = [&](const Secret& secret, Effect effect) {
      // A job does not run because of a new value.
      versions.add(secret.name, resource.kind == "job" ? Effect::update_in_place : effect, resource);
    };
    for (const auto& secret : container.secrets) add(secret, effect_of_secret_file(secret));
    for (const auto& secret : container.secret_parts) add(secret, effect_of_secret_parts(container));
    for (const auto& variable : container.secret_variables) add(variable.secrets[row], Effect::replace);
  }
}

/// The value of a secret is unknown until it is deployed, so a new source counts as a new value.
void add_secrets(const Container& container, const Row& row, std::vector<Property>& properties) {
  for (const auto& secret : container.secrets) {
    properties.push_back(backend::property("secret " + secret.name, source_of(secret),
                                           effect_of_secret_file(secret), secret.origins));
  }
  for (const auto& secret : container.secret_parts) {
    properties.push_back(backend::property("secret " + secret.name + " in a string", source_of(secret),
                                           effect_of_secret_parts(container), secret.origins));
  }
  for (const auto& variable : container.secret_variables) {
    const auto& secret = variable.secrets[static_cast<std::size_t>(&row - container.rows.data())];
    properties.push_back(backend::property("env " + variable.name,
                                           "secret " + secret.name + " (" + source_of(secret) + ")",
                                           Effect::replace, secret.origins));
  }
}

/// Returns the configuration files of a container. A directory can hold a file for each host of the cluster,
/// so it contributes only the files that differ.
std::vector<std::string> configuration_files(const Container& container, const backend::TreeDiff& compared) {
  std::vector<std::string> files;
  for (const auto& path : container.configuration->files) {
    if (!path.ends_with('/')) {
      files.push_back(path);
    } else {
      for (auto file = compared.changed.lower_bound(path);
           file != compared.changed.end() && file->starts_with(path); ++file) {
        files.push_back(*file);
      }
    }
  }
  return files;
}

void add_configuration(const Container& container, const Row& row, const backend::TreeDiff& compared,
                       std::vector<Property>& properties) {
  if (!container.configuration) return;
  const auto effect = effect_of_files(container);
  const auto span = container.configuration->span;
  for (const auto& path : configuration_files(container, compared)) {
    const auto file = compared.tree.artifacts.find(path_on_host(path, row.host));
    if (file == compared.tree.artifacts.end()) continue;
    // The name has no host, because a file that starts to vary may stay the same on this one.
    const auto name = path_without_host(path);
    properties.push_back({name, "", effect, span, backend::lines_of(file->second)});
    properties.push_back({"mode of " + name, file->second.executable ? "0755" : "0644", effect, span});
    properties.back().may_be_unknown = true;  // a new file is one change, not two
  }
}

/// Adds the names of other services; see runtime/service/network/names.sh.
void add_remote_names(const Container& container, const Row& row, std::vector<Property>& properties) {
  backend::LineList names;
  for (const auto& [service, flag, except] : container.remote_names) {
    if (std::ranges::count(except, row.address) == 0) {
      if (flag.name == "add-host") {
        names.add(flag.value.text(), flag.origins);
      } else {
        properties.push_back(property_of(flag));
      }
    }
  }
  const auto first = names.text.empty() ? container.source->span : origin_of(names.origins[0]);
  properties.push_back(backend::property("service names", std::move(names), Effect::update_in_place, first));
}

bool is_whole_cluster(const Word& client) {
  return client.text.text() == topology::cluster_clients;
}

/// Returns the firewall rules, with the address of each host after "cluster"; see
/// runtime/service/network/network.sh.
std::vector<Property> restriction_properties(const Container& container, const std::vector<Word>& cluster) {
  std::vector<Property> properties;
  for (const auto& restriction : container.restrictions) {
    backend::LineList lines;
    for (const auto& client : restriction.clients) {
      lines.add(client.text.text(), client.span);
      if (!is_whole_cluster(client)) continue;
      for (const auto& host : cluster) lines.add(host.text.text(), std::array{client.span, host.span});
    }
    properties.push_back(backend::property("allow_from " + restriction.port, std::move(lines),
                                           Effect::update_in_place, restriction.address.span));
  }
  return properties;
}

std::string joined(const std::vector<Word>& words) {
  std::vector<std::string> strings;
  for (const auto& word : words) strings.push_back(word.text.text());
  return join(strings, " ");
}

/// Adds the settings that affect future runs of the script but not the container.
void add_script_settings(const Container& container, std::vector<Property>& properties) {
  const auto add = [&](std::string name, std::string value, Span origin) {
    if (!value.empty()) properties.push_back({std::move(name), std::move(value), Effect::none, origin});
  };
  if (container.gate) {
    add("upgrade.gate", joined(container.gate->words), container.gate->span);
    add("upgrade.members", joined(container.gate->members), container.gate->span);
  }
  if (const auto& check = container.leader_check; !check.empty()) {
    add("leader_check", joined(check), check.front().span);
  }
  const auto add_check = [&](const std::string& name, const Check& check) {
    add(name, fmt::format("{} (timeout {} s)", join(check.command, " "), check.timeout_seconds), check.span);
  };
  for (const auto& check : container.checks) add_check("checks." + check.name, check);
  if (container.drift_check) add_check("drift_check", *container.drift_check);
  add("ready", std::to_string(container.settle_seconds) + " s", container.source.ready().span());
  if (container.shares_volumes) add("upgrade.share_volumes", "true", *container.shares_volumes);
  if (container.completes) add("completes", "true", *container.completes);
  for (const auto& directory : container.directories) {
    auto text = directory.owner + " " + directory.mode;
    for (const auto& note : directory.notes) text += " " + note.text();
    properties.push_back(backend::property("directory " + directory.path.text(), std::move(text),
                                           Effect::none, directory.origins));
    properties.back().stays = true;
  }
  if (container.configuration) {
    const auto& configuration = *container.configuration;
    add("config.validate", join(configuration.validate, " "), configuration.span);
    add("config.reload", configuration.signal, configuration.span);
  }
}

std::vector<Property> properties_at(const Container& container, const image::Context* image,
                                    const Flags& flags, const std::vector<Property>& restrictions,
                                    const Row& row, const backend::TreeDiff& compared) {
  std::vector<Property> properties;
  add_image(container, image, properties);
  flags.add_at(row, properties);
  add_remote_names(container, row, properties);
  std::ranges::copy(restrictions, std::back_inserter(properties));
  for (std::size_t i = 0; i < container.args.size(); ++i) {
    const auto name = "argument " + std::to_string(i + 1);
    properties.push_back(backend::property(name, text_at(container.args[i].text, row), Effect::replace,
                                           {container.args[i].span}));
    properties.back().element = name;
  }
  add_configuration(container, row, compared, properties);
  add_secrets(container, row, properties);
  add_script_settings(container, properties);
  return properties;
}

/// Returns whether the container's script reads hosts.conf.
bool needs_cluster_hosts(const Container& container) {
  return !container.agent_pools.empty() || std::ranges::any_of(container.restrictions, [](const auto& port) {
    return std::ranges::any_of(port.clients, is_whole_cluster);
  });
}

/// Returns whether the service's scripts, or the files that they read, differ.
bool differs(const Container& container, const backend::TreeDiff& compared) {
  const auto script = "core/" + container.service;
  if (compared.differs(script + ".sh") || compared.differs(script + "-members.sh")) return true;
  if (compared.differs(backend::hosts_settings) && needs_cluster_hosts(container)) return true;
  if (!container.configuration) return false;
  return compared.differs_below(script + ".hosts/") ||
         std::ranges::any_of(configuration_files(container, compared),
                             [&](const std::string& path) { return compared.differs(path); });
}

/// The part of a service that is generated into isolation.conf.
struct ServiceAccess {
  bool may_differ;
  std::optional<Property> property;
};

void add_service(const Container& container, const image::Context* image, const std::vector<Word>& cluster,
                 const ServiceAccess& access, const backend::TreeDiff& compared, backend::State& state) {
  const bool changed = access.may_differ || differs(container, compared);
  const bool depends_on_checkout = image != nullptr && (image->source != nullptr || !image->parents.empty());
  const auto flags = changed ? std::optional<Flags>(container) : std::nullopt;
  auto restrictions = changed ? restriction_properties(container, cluster) : std::vector<Property>();
  if (access.property) restrictions.push_back(*access.property);
  for (const auto& row : container.rows) {
    Resource resource{
        "service", container.service, row.host, container.source->span, container.gate.has_value(), {}};
    if (changed) {
      resource.properties = properties_at(container, image, *flags, restrictions, row, compared);
    } else if (depends_on_checkout) {
      add_image(container, image, resource.properties);
    }
    state.push_back(std::move(resource));
  }
}

/// Adds the membership of an ensemble as a separate resource, because a separate script changes it.
void add_members(const Container& container, backend::State& state) {
  if (!container.gate || container.gate->members.empty()) return;
  backend::LineList hosts;
  for (const auto& row : container.rows) {
    hosts.add(row.host, std::array{container.source.on().span(), origin_of(row.origins)});
  }
  state.push_back({"members of",
                   container.service,
                   "",
                   container.source->span,
                   false,
                   {backend::property("hosts", std::move(hosts), Effect::update_in_place,
                                      container.source.on().span())}});
}

/// Returns the registry as a property of every image, since images are pushed to it and pulled from it.
Property registry_of(const model::Model& model) {
  const auto registry = model::ClusterView(model[model.cluster]).registry();
  return {"registry", registry.value_or(""), Effect::replace, registry.span()};
}

void add_image(const model::Declaration& declaration, const image::Context& context, const Property& registry,
               const backend::TreeDiff& compared, backend::State& state) {
  const auto span = declaration.span;
  const auto directory = "images/" + declaration.name + "/";
  Resource image{"image", declaration.name, "", span, false, {}};
  image.properties.push_back(registry);
  for (const auto& flag : context.flags) {
    image.properties.push_back({flag.name, flag.value, Effect::replace, flag.span});
  }
  image.properties.push_back(
      {"context", context.checkout_digest.substr(0, 19), Effect::replace, span, {}, true});
  for (const auto& [architecture, build] : context.builds) {
    const auto suffix = context.architectures.size() > 1 ? " for " + architecture : "";
    image.properties.push_back({"build" + suffix, build.id, Effect::replace, span});
    if (!build.digest.empty()) {
      image.properties.push_back({"digest" + suffix, build.digest, Effect::replace, span});
    }
  }
  if (compared.differs_below(directory)) {
    for (auto file = compared.tree.artifacts.lower_bound(directory);
         file != compared.tree.artifacts.end() && file->first.starts_with(directory); ++file) {
      image.properties.push_back({file->first, "", Effect::replace, span, backend::lines_of(file->second)});
      image.properties.push_back(backend::property("mode of " + file->first,
                                                   file->second.executable ? "0755" : "0644", Effect::replace,
                                                   {span, model::ImageView(declaration).steps().span()}));
      image.properties.back().may_be_unknown = true;
    }
  }
  state.push_back(std::move(image));
}

Span address_span(const model::Declaration& machines) {
  const auto pool = model::as<model::SlavesView>(machines);
  return (pool ? pool.address() : model::MachinesView(machines).address()).span();
}

/// Returns the line of /etc/hosts for each host, as runtime/prepare/ derives them. Appends `domain`, which
/// may be empty, to short names. A fully qualified name gets its first label as an alias, unless another host
/// has the same one.
std::vector<std::string> hosts_entries(const std::vector<HostAddress>& hosts, const std::string& domain) {
  const auto first_label = [](const HostAddress& host) { return host.name.substr(0, host.name.find('.')); };
  std::map<std::string, int> uses;
  for (const auto& host : hosts) ++uses[first_label(host)];
  std::vector<std::string> entries;
  for (const auto& host : hosts) {
    // The fully qualified name comes first, so that `hostname -f` finds it.
    auto& entry = entries.emplace_back(host.address + " " + host.name);
    const auto label = first_label(host);
    if (label == host.name && !domain.empty()) entry += "." + domain + " " + label;
    if (label != host.name && uses[label] == 1) entry += " " + label;
  }
  return entries;
}

/// Returns the lines that prepare.sh writes to /etc/hosts on every host.
Property hosts_file(const model::Model& model) {
  const auto domain = model::ClusterView(model[model.cluster]).domain();
  std::vector<HostAddress> hosts;
  std::vector<Span> address_spans;
  for (const auto group : groups(model)) {
    for (const auto id : model.hosts_of(group)) {
      if (const auto& host = model.hosts[id]; !host.address.empty()) {
        hosts.push_back({host.name, host.address, host.span});
        address_spans.push_back(address_span(model[group]));
      }
    }
  }
  const auto entries = hosts_entries(hosts, domain.value_or(""));
  backend::LineList lines;
  for (std::size_t i = 0; i < entries.size(); ++i) {
    lines.add(entries[i], std::array{hosts[i].span, address_spans[i], domain.span()});
  }
  for (const auto id : model.retired_hosts) {
    if (const auto& host = model.hosts[id]; !host.address.empty()) {
      lines.add("# retired " + host.address, std::array{host.span, address_span(model[host.machines])});
    }
  }
  return backend::property("/etc/hosts", std::move(lines), Effect::update_in_place, {});
}

/// Returns the start order on each host, such as "zookeeper, mesos-master", indexed by `HostId`.
std::vector<std::string> start_orders(const backend::Input& input) {
  std::vector<std::string> orders(input.model.hosts.size());
  for (const auto service : input.graph.start_order) {
    for (const auto host : input.model.hosts_of(service)) {
      auto& order = orders[host.index];
      order += (order.empty() ? "" : ", ") + input.model[service].name;
    }
  }
  return orders;
}

/// The properties that are computed once for all hosts of a cluster.
struct SharedProperties {
  Property names;                         ///< /etc/hosts
  std::vector<std::string> start_orders;  ///< indexed by `HostId`
  const topology::AccessMatrix& access;
};

/// Describes a boot unit without the name of its deployment, because a take-over renames the unit.
std::optional<Property> boot_unit_property(const model::Declaration& machines, const artifact::Tree& tree) {
  const auto directory = "machines/" + machines.name + "/";
  backend::LineList lines;
  bool exists = false;
  for (auto file = tree.artifacts.lower_bound(directory);
       file != tree.artifacts.end() && file->first.starts_with(directory); ++file) {
    if (!file->first.ends_with(".service")) continue;
    exists = true;
    const auto all = split(file->second.bytes, "\n");
    for (std::size_t i = 0; i < all.size(); ++i) {
      if (all[i].starts_with("WantedBy=")) lines.add(all[i], file->second.origins[i]);
    }
  }
  if (!exists) return std::nullopt;
  auto property = backend::property(std::string(boot_unit_prefix) + machines.name, std::move(lines),
                                    Effect::update_in_place, machines.span);
  property.stays = true;
  return property;
}

/// Adds a resource for each host of a group, with the settings that prepare.sh applies.
void add_machines(const backend::Input& input, model::DeclId group, const SharedProperties& all,
                  const backend::TreeDiff& compared, backend::State& state) {
  const auto& model = input.model;
  const auto& machines = model[group];
  const auto directory = "machines/" + machines.name + "/";
  std::vector<Property> properties;
  if (compared.differs_below(directory) || compared.differs(backend::hosts_settings)) {
    properties.push_back(all.names);
    for (const auto path : directories_of(machines)) {
      properties.push_back(
          {"directory " + *path, "set", Effect::update_in_place, path.span(), {}, false, true});
    }
    if (const auto agent = agent_restriction(model, group)) {
      properties.push_back(
          backend::property("allow_from", join(agent->clients, " "), Effect::update_in_place, {agent->span}));
    }
    if (const auto tasks = task_restriction(model, group)) {
      const std::set ports(tasks->ports.begin(), tasks->ports.end());
      properties.push_back(backend::property("tasks_allow_from", join(tasks->clients, " "),
                                             Effect::update_in_place, {tasks->span}));
      properties.push_back(backend::property("task ports",
                                             join(std::vector(ports.begin(), ports.end()), ", "),
                                             Effect::update_in_place, {tasks->span}));
    }
    if (const auto mode = model::ClusterView(model[model.cluster]).isolation(); has_isolation(model, group)) {
      properties.push_back({"isolation", *mode, Effect::update_in_place, mode.span()});
    }
    if (auto guard = guard_property(model, all.access, group)) properties.push_back(std::move(*guard));
    if (auto tunnel = encryption_property(model)) properties.push_back(std::move(*tunnel));
    if (auto unit = boot_unit_property(machines, compared.tree)) properties.push_back(std::move(*unit));
  }
  const auto up = "core/" + machines.name + "-up";
  const bool has_order = compared.differs(backend::hosts_settings) || compared.differs(up + ".sh") ||
                         compared.differs_below(up + ".d/");
  for (const auto host : model.hosts_of(group)) {
    state.push_back(
        {"machines", machines.name, model.hosts[host].name, model.hosts[host].span, false, properties});
    if (has_order) {
      state.back().properties.push_back(
          {"start order", all.start_orders[host.index], Effect::none, machines.span});
    }
  }
}

}  // namespace

void state(const backend::Input& input, const backend::TreeDiff& compared, backend::State& state) {
  const auto& model = input.model;
  DiagnosticSink ignored;  // `emit` has already reported these.
  const auto cluster = cluster_clients(model);
  const auto matrix = topology::access_matrix(model);
  const backend::SecretVersions secret_versions(model);
  const bool has_other_access = std::ranges::any_of(
      groups(model), [&](auto group) { return compared.differs(isolation_path(model[group].name)); });
  for (const auto id : model.of_kind(schema::BlockType::service)) {
    const auto container =
        build_container(model, input.images, id, ignored, matrix.clients.contains(model[id].name));
    const auto image = input.images.contexts.find(*model::ServiceView(model[id]).image());
    add_service(container, image == input.images.contexts.end() ? nullptr : &image->second, cluster,
                {has_other_access, access_property(matrix, model[id])}, compared, state);
    if (const auto job = model::job_of(model, model[id])) {
      state.back() = job_resource(std::move(state.back()), job, input.images);
    }
    add_secret_versions(container, secret_versions, std::span(state).last(container.rows.size()));
    add_members(container, state);
  }
  const auto registry = registry_of(model);
  for (const auto& [id, context] : input.images.contexts) {
    add_image(model[id], context, registry, compared, state);
  }
  const SharedProperties all{hosts_file(model), start_orders(input), matrix};
  for (const auto group : groups(model)) add_machines(input, group, all, compared, state);
}

}  // namespace herdc::docker
