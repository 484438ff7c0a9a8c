#include <algorithm>
#include <array>
#include <map>

#include "compiler/backend/docker/backend.h"
#include "compiler/backend/docker/container.h"
#include "compiler/base/text.h"

namespace herdc::docker {
namespace {

using backend::Effect;
using backend::Property;
using backend::Resource;

/// Flags that a container may have several times: they are compared as a list.
constexpr std::array<std::string_view, 10> repeated = {"add-host",     "publish", "mount",   "log-opt",
                                                       "security-opt", "ulimit",  "cap-add", "cap-drop",
                                                       "tmpfs",        "sysctl"};

/// The word as this host's script has it: without variables.
std::string text_at(const Word& word, const Row& row) {
  auto text = replace_all(word.text.text(), ShellWord::variable("address").text(), row.address);
  for (const auto& [column, value] : row.columns)
    text = replace_all(text, ShellWord::variable(column).text(), ShellWord::literal(value).text());
  return text;
}

/// `--name=value`; `--env=NAME=value` is called `env NAME`.
Property property_of_flag(std::string text, const std::vector<Span>& origins) {
  text.erase(0, 2);
  auto equals = text.find('=');
  const auto name = text.substr(0, equals);
  if (name == "env" || name == "label") {
    text[equals] = ' ';
    equals = text.find('=');
  }
  return backend::property(text.substr(0, equals), text.substr(equals + 1), Effect::replace, origins);
}

Span origin_of(std::span<const Span> origins) {
  return origins.empty() ? Span{} : origins.front();
}

/// The flags of a container. A list that is the same on all hosts is made once: `add-host` has a line for
/// each of them.
class Flags {
 public:
  explicit Flags(const Container& container) : container_(container) {
    for (const auto* name : {"add-host", "publish"})
      lists_[name];  // also where the network leaves none of them
    for (const auto& word : container.flags) {
      const auto name = property_of_flag(word.text.text(), {}).name;
      has_network_ |= name == "network";
      (std::ranges::find(repeated, name) == repeated.end() ? single_ : lists_[name]).push_back(&word);
    }
    for (const auto& [name, words] : lists_)
      if (std::ranges::none_of(words, may_vary)) common_.emplace(name, list_at(name, {}));
  }

  void add_at(const Row& row, std::vector<Property>& properties) const {
    if (!has_network_) properties.push_back({"network", "bridge", Effect::replace, container_.span});
    for (const auto* word : single_)
      properties.push_back(property_of_flag(text_at(*word, row), word->origins));
    for (const auto& [name, words] : lists_)
      properties.push_back(common_.contains(name) ? common_.at(name) : list_at(name, row));
  }

 private:
  static bool may_vary(const Word* word) { return word->text.text().find('$') != std::string::npos; }

  Property list_at(const std::string& name, const Row& row) const {
    backend::Lines list;
    for (const auto* word : lists_.at(name))
      list.add(property_of_flag(text_at(*word, row), {}).value, word->origins);
    const auto first = list.text.empty() ? container_.network_span : origin_of(list.origins[0]);
    return backend::property(name, std::move(list), Effect::replace, first);
  }

  const Container& container_;
  bool has_network_ = false;
  std::vector<const Word*> single_;
  std::map<std::string, std::vector<const Word*>> lists_;
  std::map<std::string, Property> common_;
};

void add_image(const Container& container, std::vector<Property>& properties) {
  properties.push_back({"image", container.image, Effect::replace, container.image_span});
  properties.push_back({"image-id",
                        container.build ? container.build->id : "",
                        Effect::replace,
                        container.image_span,
                        {},
                        true});
}

/// What a process does about other files (scripts/inputs.sh).
Effect effect_of_files(const Container& container) {
  const bool is_told = container.configuration && !container.configuration->signal.empty();
  return is_told ? Effect::reload : Effect::restart;
}

/// What the files hold is known on the machine only, so another path is taken for other content.
void add_secrets(const Container& container, std::vector<Property>& properties) {
  for (const auto& secret : container.secrets)
    properties.push_back(backend::property("secret " + secret.name, secret.path.text(),
                                           effect_of_files(container), secret.origins));
}

void add_configuration(const Container& container, const artifact::Tree& tree,
                       std::vector<Property>& properties) {
  if (!container.configuration) return;
  const auto effect = effect_of_files(container);
  for (const auto& path : container.configuration->files)
    if (const auto file = tree.artifacts.find(path); file != tree.artifacts.end())
      properties.push_back(
          {path, "", effect, container.configuration->span, backend::lines_of(file->second)});
}

std::string joined(const std::vector<Word>& words) {
  std::vector<std::string> texts;
  for (const auto& word : words) texts.push_back(word.text.text());
  return join(texts, " ");
}

/// What the script does from now on; the container stays as it is.
void add_ways(const Container& container, std::vector<Property>& properties) {
  const auto add = [&](std::string name, std::string value, Span origin) {
    if (!value.empty())  // nothing is run, nothing is sent
      properties.push_back({std::move(name), std::move(value), Effect::none, origin});
  };
  if (container.gate) {
    add("roll.gate", joined(container.gate->words), container.gate->span);
    add("roll.members", joined(container.gate->members), container.gate->span);
  }
  add("ready", std::to_string(container.settle_seconds) + " s", container.ready_span);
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

std::vector<Property> properties_at(const Container& container, const Flags& flags, const Row& row,
                                    const artifact::Tree& tree) {
  std::vector<Property> properties;
  add_image(container, properties);
  flags.add_at(row, properties);
  for (std::size_t i = 0; i < container.args.size(); ++i) {
    const auto name = "argument " + std::to_string(i + 1);
    properties.push_back(
        backend::property(name, text_at(container.args[i], row), Effect::replace, container.args[i].origins));
    properties.back().element = name;
  }
  add_configuration(container, tree, properties);
  add_secrets(container, properties);
  add_ways(container, properties);
  return properties;
}

/// Whether a file changed that a run of the service's script looks at.
bool differs(const Container& container, const backend::Compared& compared) {
  const auto script = "core/" + container.service;
  if (compared.differs(script + ".sh") || compared.differs(script + "-members.sh")) return true;
  return container.configuration &&
         std::any_of(container.configuration->files.begin(), container.configuration->files.end(),
                     [&](const std::string& path) { return compared.differs(path); });
}

void add_service(const Container& container, const backend::Compared& compared, backend::State& state) {
  const bool changed = differs(container, compared);
  const Flags flags(container);
  for (const auto& row : container.rows) {
    Resource resource{"service", container.service, row.host, container.span, container.gate.has_value(), {}};
    if (changed) resource.properties = properties_at(container, flags, row, compared.tree);
    state.push_back(std::move(resource));
  }
}

/// Who belongs to an ensemble is changed by a script of its own.
void add_members(const Container& container, backend::State& state) {
  if (!container.gate || container.gate->members.empty()) return;
  backend::Lines hosts;
  for (const auto& row : container.rows)
    hosts.add(row.host, std::array{container.hosts_span, origin_of(row.origins)});
  state.push_back(
      {"members of",
       container.service,
       "",
       container.span,
       false,
       {backend::property("hosts", std::move(hosts), Effect::update_in_place, container.hosts_span)}});
}

/// Each image is pushed to it and pulled from it.
Property registry_of(const model::Model& model) {
  const auto& cluster = model[model.cluster];
  const auto* registry = model::find_text(cluster, schema::field::cluster::registry);
  return {"registry", registry == nullptr ? "" : *registry, Effect::replace,
          model::place(cluster, schema::field::cluster::registry)};
}

void add_image(const model::Declaration& declaration, const Property& registry,
               const backend::Compared& compared, backend::State& state) {
  const auto place = declaration.span;
  const auto directory = "images/" + declaration.name + "/";
  Resource image{"image", declaration.name, "", place, false, {}};
  image.properties.push_back(registry);
  if (compared.differs_below(directory))
    for (auto file = compared.tree.artifacts.lower_bound(directory);
         file != compared.tree.artifacts.end() && file->first.starts_with(directory); ++file) {
      image.properties.push_back({file->first, "", Effect::replace, place, backend::lines_of(file->second)});
      image.properties.push_back(backend::property(
          "mode of " + file->first, file->second.executable ? "0755" : "0644", Effect::replace,
          {place, model::place(declaration, schema::field::image::steps)}));
      image.properties.back().may_be_unknown = true;
    }
  state.push_back(std::move(image));
}

Span place_of_address(const model::Declaration& machines) {
  return model::place(machines, machines.kind == schema::BlockType::slaves
                                    ? schema::field::slaves::address
                                    : schema::field::machines::address);
}

/// What prepare.sh writes into /etc/hosts of each machine.
Property names_of_machines(const model::Model& model) {
  const auto& cluster = model[model.cluster];
  const auto* domain = model::find_text(cluster, schema::field::cluster::domain);
  const auto place_of_domain = model::place(cluster, schema::field::cluster::domain);
  backend::Lines lines;
  for (const auto group : groups(model))
    for (const auto id : model.hosts_of(group))
      if (const auto& host = model.hosts[id]; !host.address.empty())
        lines.add(host.address + " " + (domain == nullptr ? "" : host.name + "." + *domain + " ") + host.name,
                  std::array{host.span, place_of_address(model[group]), place_of_domain});
  return backend::property("/etc/hosts", std::move(lines), Effect::update_in_place, {});
}

/// "zookeeper, mesos-master": of what runs on each machine, by its number.
std::vector<std::string> start_orders(const backend::Input& input) {
  std::vector<std::string> orders(input.model.hosts.size());
  for (const auto service : input.graph.start_order)
    for (const auto host : input.model.hosts_of(service)) {
      auto& order = orders[host.index];
      order += (order.empty() ? "" : ", ") + input.model[service].name;
    }
  return orders;
}

/// Of all machines of a cluster.
struct Machines {
  Property names;                         ///< the same for each
  std::vector<std::string> start_orders;  ///< by the machine's number
};

/// What prepare.sh sees to on each machine of a group.
void add_machines(const backend::Input& input, model::DeclId group, const Machines& all,
                  const backend::Compared& compared, backend::State& state) {
  const auto& model = input.model;
  const auto& machines = model[group];
  const auto directory = "machines/" + machines.name + "/";
  std::vector<Property> properties;
  if (compared.differs_below(directory)) {
    properties.push_back(all.names);
    const auto field = machines.kind == schema::BlockType::slaves ? schema::field::slaves::directories
                                                                  : schema::field::machines::directories;
    for (const auto& path : model::list(machines, field))
      properties.push_back({"directory " + *path.get<std::string>(),
                            "set",
                            Effect::update_in_place,
                            path.span,
                            {},
                            false,
                            true});
    for (auto file = compared.tree.artifacts.lower_bound(directory);
         file != compared.tree.artifacts.end() && file->first.starts_with(directory); ++file)
      if (file->first.ends_with(".service"))
        properties.push_back({file->first, "", Effect::update_in_place, machines.span,
                              backend::lines_of(file->second), false, true});
  }
  const bool has_order = compared.differs("core/" + machines.name + "-up.sh");
  for (const auto host : model.hosts_of(group)) {
    state.push_back(
        {"machines", machines.name, model.hosts[host].name, model.hosts[host].span, false, properties});
    if (has_order)
      state.back().properties.push_back(
          {backend::start_order_property, all.start_orders[host.index], Effect::none, machines.span});
  }
}

}  // namespace

void state(const backend::Input& input, const backend::Compared& compared, backend::State& state) {
  const auto& model = input.model;
  DiagnosticSink told;  // when they were emitted
  for (const auto id : model.of_kind(schema::BlockType::service)) {
    const auto container = build_container(model, input.images, id, told);
    add_service(container, compared, state);
    add_members(container, state);
  }
  const auto registry = registry_of(model);
  for (const auto& [id, context] : input.images.contexts) add_image(model[id], registry, compared, state);
  const Machines all{names_of_machines(model), start_orders(input)};
  for (const auto group : groups(model)) add_machines(input, group, all, compared, state);
}

}  // namespace herdc::docker
