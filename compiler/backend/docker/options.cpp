// Options that only containers on `machines` have: devices, GPUs, privileges and name resolution.

#include <fmt/format.h>

#include <algorithm>

#include "compiler/backend/docker/container_builder.h"
#include "compiler/model/host_paths.h"
#include "compiler/model/instances.h"
#include "compiler/model/topology/links.h"
#include "compiler/support/base/regex.h"
#include "compiler/support/base/text.h"

namespace herdc::docker {
namespace {

void check_device_path(const ContainerBuilder& builder, model::Typed<std::string> path) {
  if (path && path->find(':') != std::string::npos) {
    builder.sink()
        .report(catalog::engine_rule, path.span(), "the path of a device cannot contain `:`")
        .with_hint("use another name of the device, such as a link in /dev/serial/by-id");
  }
}

void add_devices(ContainerBuilder& builder) {
  std::size_t number = 0;
  for (const auto device : builder.service().devices()) {
    check_device_path(builder, device.to());
    for (const auto path : device.host_path().variants()) {
      check_device_path(builder, path);
      if (!model::is_harmless_device(path->substr(0, path->find(':')))) {  // a `:` has been reported
        builder.sink().report(catalog::weakened_isolation, path.span(),
                              fmt::format("the device `{}`", *path));
      }
    }
    const auto format = [&](const model::Value& value) {
      const auto path = model::word(builder.model(), value);
      return fmt::format("{}:{}:{}", path, device.to().value_or(path), *device.permissions());
    };
    builder.flag("device",
                 builder.word(device.host_path(), fmt::format("device_{}", ++number), "the path", 16, format),
                 {device.span(), device.host_path().span()});
  }
}

// Source: Docker CLI 20.10, `opts/gpus.go`. The flag's value is a line of CSV.
void add_gpus(ContainerBuilder& builder) {
  const auto gpus = builder.service().gpus();
  if (!gpus) return;
  const auto count = gpus.count();
  if (count && count.as_string() != "all" && count.as<std::int64_t>().value_or(0) < 1) {
    builder.sink().report(catalog::out_of_range, count.span(), "gpus", "a positive integer or \"all\"",
                          fmt::format("`{}`", model::word(builder.model(), *count)));
  }
  if (gpus.ids() && (count || gpus.ids().empty())) {
    builder.sink()
        .report(catalog::engine_rule, gpus.ids().span(),
                count ? "`count` and `ids` are mutually exclusive" : "the list of GPUs is empty")
        .with_hint("select the GPUs either by number or by ID");
  }
  std::vector<std::string> ids;
  for (const auto id : gpus.ids()) ids.push_back(model::word(builder.model(), *id));
  auto text = ids.empty() ? count.text().value_or("all") : csv_field("device=" + join(ids, ","));
  if (!gpus.capabilities().empty()) {
    text += "," + csv_field("capabilities=" + join(gpus.capabilities().to_vector(), ","));
  }
  builder.flag("gpus", text, {gpus.span()});
}

void add_privileged(ContainerBuilder& builder) {
  const auto privileged = builder.service().privileged();
  if (!privileged.is_true()) return;
  builder.sink()
      .report(catalog::privileged_container, privileged.span(), builder.service()->path)
      .with_hint("grant only what the program needs, with `capabilities` and `devices`");
  builder.flag("privileged", "true", {privileged.span()});
}

void add_hostname(ContainerBuilder& builder) {
  constexpr std::size_t longest = 64;  // HOST_NAME_MAX; with a longer name, the container fails to start
  const auto hostname = builder.service().hostname();
  if (!hostname) return;
  for (const auto name : hostname.variants()) {
    if (name->size() > longest) {
      builder.sink().report(catalog::out_of_range, name.span(), "hostname", "at most 64 characters long",
                            std::to_string(name->size()));
    }
  }
  builder.flag("hostname", builder.word(hostname, "container_hostname", "`hostname`", 16), {hostname.span()});
}

bool is_host_entry_address(const std::string& text) {
  static const Regex grammar(
      "host-gateway|((25[0-5]|2[0-4][0-9]|1[0-9][0-9]|[1-9]?[0-9])[.]){3}"
      "(25[0-5]|2[0-4][0-9]|1[0-9][0-9]|[1-9]?[0-9])");
  return grammar.matches(text);
}

bool resolves_in_cluster(const ContainerBuilder& builder, const std::string& name) {
  const auto is_entry = [&](const Flag& flag) {
    return flag.name == "add-host" && flag.value.text().starts_with(name + ":");
  };
  return std::ranges::any_of(builder.container.flags, is_entry) ||
         std::ranges::any_of(topology::links_of(builder.model(), builder.service()),
                             [&](const auto& link) { return link.required && link.target->name == name; });
}

void add_extra_hosts(ContainerBuilder& builder) {
  std::size_t number = 0;
  for (const auto& [name, address] : builder.service().extra_hosts()) {
    for (const auto own : address.variants()) {
      if (!is_host_entry_address(*own)) {
        builder.sink().report(catalog::bad_text, own.span(), *own, "an IPv4 address",
                              "write an address such as 10.0.0.1, or \"host-gateway\" for the host");
      }
    }
    // With two entries for one name, programs would use either address.
    if (resolves_in_cluster(builder, name)) {
      builder.sink()
          .report(catalog::engine_rule, address.key_span(),
                  fmt::format("`{}` already resolves to a host or a service of the cluster", name))
          .with_hint("remove the entry, or use another name");
    }
    const auto text = builder.word(address, fmt::format("extra_host_{}", ++number), "the address", 16);
    builder.flag("add-host", ShellWord::literal(name + ":") + text, {address.span()});
    builder.flag("label", ShellWord::literal(link_label(name)) + text, {address.span()});
  }
}

void add_dns(ContainerBuilder& builder) {
  std::size_t number = 0;
  for (const auto server : builder.service().dns()) {
    builder.flag("dns", builder.word(server, fmt::format("dns_{}", ++number), "the address", 16),
                 {server.span()});
  }
}

}  // namespace

void add_options(ContainerBuilder& builder) {
  const auto mark = builder.sink().mark();
  add_extra_hosts(builder);
  add_dns(builder);
  add_hostname(builder);
  add_devices(builder);
  add_gpus(builder);
  add_privileged(builder);
  add_docker_flags(builder);
  model::attach_owner(builder.service(), mark, builder.sink());
}

}  // namespace herdc::docker
