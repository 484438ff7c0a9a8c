// Translates the image, command, environment, resources and privileges of an app or a job.

#include <fmt/format.h>

#include <algorithm>

#include "compiler/backend/kubernetes/builder.h"
#include "compiler/images/data_owner.h"
#include "compiler/images/deployed_reference.h"
#include "compiler/images/run_options.h"
#include "compiler/model/credentials/logins.h"
#include "compiler/model/secret_strings.h"
#include "compiler/support/base/text.h"

namespace herdc::kubernetes {
namespace {

/// The time for which a pod keeps serving after it was removed from its Services, while the nodes update
/// their forwarding rules.
constexpr std::int64_t drain_seconds = 5;
constexpr std::int64_t default_grace_seconds = 30;

void put_words(Builder& builder, std::string_view member, const model::Value* list) {
  for (const auto word : model::AnyView(list).as_list()) {
    append(builder.container, member,
           model::is_template(word) ? text("$(" + model::argument_variable(word) + ")", word.span())
                                    : literal(builder, model::word(builder.model, *word), word.span()));
  }
}

void build_command(Builder& builder) {
  const auto image = builder.workload.image();
  const auto args = builder.workload.args();
  if (image) {
    builder.container.put("image",
                          text(image::deployed_reference(builder.cluster.images, *image), image.span()));
  } else {
    builder.reject(builder.workload->span, "it has no image").with_hint("set `image`");
  }
  if (const auto pull = builder.app.force_pull(); pull.is_true()) {
    builder.container.put("imagePullPolicy", text("Always", pull.span()));
  }
  for (const auto name : builder.target.image_pull_secrets()) {
    append(builder.pod, "spec.imagePullSecrets", Document::object(name.span()))
        .put("name", text(*name, name.span()));
  }
  // launch.sh creates this Secret. The names of other objects have no dot.
  if (const auto logins = model::logins_of(builder.model, builder.id); !logins.empty()) {
    append(builder.pod, "spec.imagePullSecrets", Document::object(logins.begin()->second.key_span()))
        .put("name", builder.name_with(".registry"));
  }
  if (const auto cmd = builder.app.cmd()) {
    for (const std::string_view word : {"/bin/sh", "-c", ""}) {
      append(builder.container, "command", literal(builder, word.empty() ? *cmd : word, cmd.span()));
    }
    if (!args.empty()) {
      builder.reject(args.span(), "it sets both `cmd` and `args`")
          .with_hint(
              "`cmd` runs in a shell and replaces the image's entrypoint; `args` are passed to the "
              "entrypoint");
    }
  }
  put_words(builder, "command", builder.job.entrypoint().raw());
  put_words(builder, "args", args.raw());
  if (const auto directory = builder.job.workdir()) {
    builder.container.put("workingDir", text(*directory, directory.span()));
  }
}

Document& add_variable(Builder& builder, const std::string& name, Span span, std::string_view path,
                       Document value) {
  auto& entry = append(builder.container, "env", Document::object(span));
  entry.put("name", text(name, span));
  put(entry, path, std::move(value));
  return entry;
}

/// Adds the variables that Marathon defines, so that `$HOST:$PORT0` is the address of the pod.
void add_task_variables(Builder& builder) {
  const auto add = [&](const std::string& name, std::string_view path, Document value) {
    if (!builder.app.env().contains(name)) add_variable(builder, name, value.span, path, value);
  };
  add("HOST", "valueFrom.fieldRef.fieldPath", text("status.podIP", builder.app->span));
  std::vector<std::string> numbers;
  for (const auto& port : builder.ports) {
    const auto number = text(std::to_string(port.number), port.source.span());
    if (numbers.empty()) add("PORT", "value", number);
    add(fmt::format("PORT{}", numbers.size()), "value", number);
    add("PORT_" + to_upper(port.source->key), "value", number);
    numbers.push_back(*number.as_string());
  }
  if (!numbers.empty()) add("PORTS", "value", text(join(numbers, ","), builder.app.ports().span()));
}

void build_environment(Builder& builder) {
  if (builder.app) add_task_variables(builder);
  const auto add_secret = [&](const std::string& name, Span span, Document key) {
    put(add_variable(builder, name, span, "valueFrom.secretKeyRef.key", std::move(key)),
        "valueFrom.secretKeyRef.name", builder.name_with());
  };
  std::set<std::string> added;
  for (const auto value : builder.workload.args()) {
    if (model::is_template(value) && added.insert(model::argument_variable(value)).second) {
      add_secret(model::argument_variable(value), value.span(), builder.secret_key(value.as_string()));
    }
  }
  for (const auto& [name, value] : builder.workload.env()) {
    const auto span = value.span();
    if (std::ranges::any_of(name, [](unsigned char c) { return c > '~'; })) {
      builder.reject(value.key_span(), fmt::format("the name of the variable `{}` is not ASCII", name))
          .with_hint("rename the variable");
    }
    if (const auto secret = model::as<model::SecretView>(builder.model, value.as<model::DeclId>())) {
      add_secret(name, span, builder.secret_key(secret, true, span));
    } else if (model::is_template(value)) {
      add_secret(name, span, builder.secret_key(value.as_string()));
    } else {
      add_variable(builder, name, span, "value", literal(builder, model::word(builder.model, *value), span));
    }
  }
  // Otherwise a Service `db` would define DB_PORT=tcp://… in every pod of the namespace.
  put(builder.pod, "spec.enableServiceLinks", Document::boolean(false, builder.workload->span));
}

void build_resources(Builder& builder) {
  const auto request = [&](const std::string& resource, const Document& amount, bool is_limit) {
    object_at(builder.container, "resources.requests", amount.span).put(resource, amount);
    if (is_limit) object_at(builder.container, "resources.limits", amount.span).put(resource, amount);
  };
  const auto cpus = builder.workload.cpus();
  const auto millicores = (cpus->millionths() + 999) / 1000;
  request("memory", quantity(*builder.workload.memory(), builder.workload.memory().span()), true);
  request("cpu",
          text(millicores % 1000 == 0 ? std::to_string(millicores / 1000) : fmt::format("{}m", millicores),
               cpus.span()),
          static_cast<bool>(builder.job));
  if (const auto disk = builder.app.disk(); disk && disk->count > 0) {
    request("ephemeral-storage", quantity(*disk, disk.span()), true);
  }
  if (const auto gpus = builder.app.gpus(); gpus && *gpus > 0) {
    request("nvidia.com/gpu", text(std::to_string(*gpus), gpus.span()), true);
  }
}

void build_shutdown(Builder& builder) {
  const auto timeout = builder.workload.stop_timeout();
  const auto drained =
      std::ranges::find_if(builder.ports, [](const Port& port) { return port.source.protocol() != "udp"; });
  auto grace =
      timeout ? builder.seconds(timeout, 0) : Document::integer(default_grace_seconds, timeout.span());
  if (drained != builder.ports.end()) {
    const auto span = drained->source.span();
    put(builder.container, "lifecycle.preStop.sleep.seconds", Document::integer(drain_seconds, span));
    grace = Document::integer(artifact::integer_of(grace) + drain_seconds, grace.span);
  }
  put(builder.pod, "spec.terminationGracePeriodSeconds", std::move(grace));
}

void add_sysctl(Builder& builder, const std::string& name, std::string_view value, Span span) {
  auto& entry = append(builder.pod, "spec.securityContext.sysctls", Document::object(span));
  entry.put("name", text(name, span));
  entry.put("value", text(value, span));
}

/// Sets the user. Returns its span if it is known not to be root.
std::optional<Span> build_user(Builder& builder) {
  const auto user = image::process_user(builder.model, builder.workload);
  if (!user) return {};
  const auto parts = split(user->text, ":");
  const auto uid = parse_integer(parts.front()), gid = parse_integer(parts.back());
  if (!image::is_numeric_user(user->text) || !uid || !gid) {
    if (builder.workload.user()) {
      builder.report_unsupported(user->span, fmt::format("user = \"{}\"", user->text),
                                 "write the numbers of the user and the group, such as \"1000:1000\"");
    }
    return {};
  }
  const auto set = [&](std::string name, Document value) {
    object_at(builder.pod, "spec.securityContext", user->span).put(std::move(name), std::move(value));
  };
  set("runAsUser", Document::integer(*uid, user->span));
  if (parts.size() == 2) set("runAsGroup", Document::integer(*gid, user->span));
  if (!builder.claims.as_array()->empty()) {
    set("fsGroup", Document::integer(*gid, user->span));
    set("fsGroupChangePolicy", text("OnRootMismatch", builder.claims.span));
  }
  if (*uid == 0) return {};
  set("runAsNonRoot", Document::boolean(true, user->span));
  return user->span;
}

/// A process that is not root has no capabilities in Docker either, so dropping all of them changes nothing.
void build_capabilities(Builder& builder, std::optional<Span> non_root) {
  const auto capabilities = builder.workload.capabilities();
  const auto added = capabilities.add();
  for (const auto name : added) {
    append(builder.container, "securityContext.capabilities.add", text(*name, name.span()));
  }
  const auto privileged = builder.job.privileged();
  const auto is_harmless = [](auto name) { return name == "NET_BIND_SERVICE"; };
  if (privileged.is_true()) {
    builder.sink.report(catalog::privileged_container, privileged.span(), builder.job->path)
        .with_hint("grant only what the program needs, with `capabilities`");
    put(builder.container, "securityContext.privileged", Document::boolean(true, privileged.span()));
  } else if (non_root && std::all_of(added.begin(), added.end(), is_harmless)) {
    auto& context = builder.container.object_at("securityContext", *non_root);
    context.put("allowPrivilegeEscalation", Document::boolean(false, *non_root));
    append(context, "capabilities.drop", text("ALL", *non_root));
    return;
  }
  for (const auto name : capabilities.drop()) {
    append(builder.container, "securityContext.capabilities.drop", text(*name, name.span()));
  }
}

void build_security(Builder& builder) {
  const auto workload = builder.workload;
  put(builder.pod, "spec.securityContext.seccompProfile.type", text("RuntimeDefault", workload->span));
  const auto raw = builder.app ? builder.app.kubernetes() : builder.job.kubernetes();
  if (!raw.pod()["spec"].as_map().contains("serviceAccountName")) {
    put(builder.pod, "spec.automountServiceAccountToken", Document::boolean(false, workload->span));
  }
  build_capabilities(builder, build_user(builder));
  if (const auto flag = workload.read_only(); flag.is_true()) {
    put(builder.container, "securityContext.readOnlyRootFilesystem", Document::boolean(true, flag.span()));
  }
  if (const auto flag = workload.init(); flag.is_true()) {
    put(builder.pod, "spec.shareProcessNamespace", Document::boolean(true, flag.span()));
  }
  for (const auto& [name, value] : workload.sysctls()) {
    add_sysctl(builder, name, model::word(builder.model, *value), value.span());
  }

  // Docker lets every user listen on ports below 1024, and containerd 1.x does not.
  const std::string first_port = "net.ipv4.ip_unprivileged_port_start";
  const auto low = std::ranges::find_if(builder.ports, [](const Port& port) { return port.number < 1024; });
  if (low == builder.ports.end() || workload.network() == "host" || workload.sysctls().contains(first_port)) {
    return;
  }
  add_sysctl(builder, first_port, "0", low->source.span());
}

void build_name_resolution(Builder& builder) {
  auto& spec = builder.pod.object_at("spec", builder.workload->span);
  if (const auto name = builder.job.hostname().uniform()) {
    if (name->find('.') != std::string::npos) {
      builder.report_unsupported(name.span(), fmt::format("hostname = \"{}\"", *name),
                                 "use a name without dots");
    }
    spec.put("hostname", text(*name, name.span()));
  }
  for (const auto& [name, value] : builder.job.extra_hosts()) {
    const auto address = value.uniform();
    if (address == "host-gateway") {
      builder.report_unsupported(address.span(), "host-gateway", "write an IP address");
    }
    add_host_alias(builder, text(address.value_or(""), value.span()), text(name, value.span()));
  }
  for (const auto server : builder.job.dns()) {
    spec.put("dnsPolicy", text("None", builder.job.dns().span()));
    append(spec, "dnsConfig.nameservers", text(server.uniform().value_or(""), server.span()));
  }
}

}  // namespace

// The API identifies an alias by its address, so all names of an address share one.
void add_host_alias(Builder& builder, Document address, Document name) {
  auto& spec = builder.pod.object_at("spec", builder.workload->span);
  auto* aliases =
      spec.as_object()->try_emplace("hostAliases", Document::array(name.span)).first->second.as_array();
  if (aliases == nullptr) return;  // a raw field of another type, which the API rejects
  auto alias = std::ranges::find(*aliases, *address.as_string(),
                                 [](const Document& one) { return one.string_at("ip"); });
  if (alias == aliases->end()) {
    alias = aliases->insert(alias, Document::object(name.span));
    alias->put("ip", std::move(address));
  }
  if (const auto* names = alias->find("hostnames"); names == nullptr || names->as_array() != nullptr) {
    append(*alias, "hostnames", std::move(name));
  }
}

void build_container(Builder& builder) {
  image::run_options(builder.model, builder.workload, builder.sink);  // for its checks
  builder.container.put("name", builder.name_with());
  build_command(builder);
  build_environment(builder);
  build_resources(builder);
  build_shutdown(builder);
  build_security(builder);
  build_name_resolution(builder);
}

}  // namespace herdc::kubernetes
