// Rules about exposed ports, privileges and hard-coded secrets.

#include <fmt/format.h>

#include "compiler/checks/queries.h"
#include "compiler/checks/rules.h"
#include "compiler/formats/dockerfile/arguments.h"
#include "compiler/formats/dockerfile/secrets.h"
#include "compiler/model/apps.h"
#include "compiler/model/build_options.h"
#include "compiler/model/instances.h"
#include "compiler/model/jobs.h"
#include "compiler/model/schedulers.h"
#include "compiler/model/secret_strings.h"
#include "compiler/model/topology/engines/kubernetes.h"
#include "compiler/model/topology/engines/nomad.h"
#include "compiler/model/topology/routes.h"

namespace herdc::checks {
namespace {

// Variables of the Docker client

void check_docker_variable(const Declaration& owner, const std::string& name, Span span, diagnostics::Fix fix,
                           DiagnosticSink& sink) {
  constexpr std::string_view client_variables[] = {"DOCKER_HOST", "DOCKER_CONTEXT", "DOCKER_CONFIG",
                                                   "DOCKER_CERT_PATH", "DOCKER_TLS_VERIFY"};
  if (!contains(client_variables, name)) return;
  const auto mark = sink.mark();
  sink.report(catalog::docker_client_variable, span, name)
      .with_note(owner.span, "the variable is set for this declaration")
      .with_hint("access to a Docker daemon is root access to its host; remove the variable")
      .with_fix(std::move(fix));
  model::attach_owner(owner, mark, sink);
}

void check_docker_variables(const Declaration& owner, model::MapView<AnyView> env, DiagnosticSink& sink) {
  for (const auto& [name, value] : env) {
    if (name.starts_with("DOCKER_")) {
      check_docker_variable(owner, name, value.span(), diagnostics::removal_fix(value.span()), sink);
    }
  }
  for (const auto map : topology::raw_kubernetes_maps(owner)) {
    if (const auto name = map["name"].as_string()) check_docker_variable(owner, *name, name.span(), {}, sink);
  }
  for (const auto& [name, value] : model::raw_variables(owner)) {
    check_docker_variable(owner, name, value.span, {}, sink);
  }
  for (const auto task : topology::raw_nomad_tasks(owner)) {
    for (const auto& [name, value] : task["Env"].as_map()) {
      check_docker_variable(owner, name, value.span(), {}, sink);
    }
  }
}

/// Checks the ENV instructions in the last stage of an image's own Dockerfile.
void check_dockerfile_env(ImageView image, const model::InputFile& file, DiagnosticSink& sink) {
  for (const auto& instruction :
       dockerfile::stage_chain(dockerfile::parse(file.bytes), model::build_options(image))) {
    if (instruction.keyword == "ENV") {
      for (const auto& variable : dockerfile::assignments(instruction)) {
        check_docker_variable(*image, variable.name,
                              {file.source, static_cast<std::uint32_t>(variable.range.begin),
                               static_cast<std::uint32_t>(variable.range.end)},
                              {}, sink);
      }
    }
  }
}

// Routes to the control plane

bool is_unrestricted(model::RouteView route) {
  const auto networks = route.allow_from();
  return !route.auth() &&
         (!networks || std::ranges::any_of(networks, [](auto cidr) { return cidr->ends_with("/0"); }));
}

bool is_published_at(const Model& model, ServiceView service, const std::string& endpoint) {
  for (const auto host : service.on()) {
    for (const auto& [name, port] : service.ports()) {
      if (port.host_port() &&
          endpoint == fmt::format("{}:{}", model.hosts[*host].address, *port.host_port())) {
        return true;
      }
    }
  }
  return false;
}

struct RouteTarget {
  std::string name;
  Span span;
};

/// Returns the control-plane server behind `route`, if any. That is a workload with `provides`, or an
/// external server if the route selects a leader. None of them requires authentication by default.
std::optional<RouteTarget> control_plane_behind(const Model& model, model::RouteView route) {
  for (const auto port : topology::ports_of(route)) {
    if (const auto target = model::as<Workload>(model[port->owner]); target.provides()) {
      return {{target->path, target->span}};
    }
  }
  for (const auto server : topology::servers_of(route)) {
    for (const auto service : all<ServiceView>(model)) {
      if (service.provides() && is_published_at(model, service, *server)) {
        return {{service->path, service->span}};
      }
    }
    if (route.only()) return {{*server, server.span()}};
  }
  return std::nullopt;
}

// Hard-coded secrets

/// Searches all values of one declaration for secrets. It does not depend on a list of fields, so raw blocks
/// get the same check as typed fields.
class SecretSearch {
 public:
  SecretSearch(const Model& model, const Declaration& declaration, DiagnosticSink& sink)
      : declaration_(declaration),
        lacks_secrets_(declaration.kind == schema::BlockType::job &&
                       model::engine_with(model, declaration, &schema::EngineTraits::uses_mesos)),
        sink_(sink) {}

  void run() {
    const auto mark = sink_.mark();
    for (const auto& field : declaration_.fields) {
      const auto name = schema::info(field.field).name;
      // Each of the `settings` is also in `env`.
      if (!field.is_default && name != "settings") search(AnyView(field.value), {.field = name});
    }
    model::attach_owner(declaration_, mark, sink_);
  }

 private:
  struct Context {
    std::string_view field;        ///< the innermost field of the schema
    std::string_view name = {};    ///< the map key or the option that the value belongs to
    std::string_view parent = {};  ///< the key of the enclosing map
    std::string_view outer = {};   ///< the key of the map around that one
  };

  /// Returns whether a value in `marathon { … }` is the name of one of Marathon's secrets.
  static bool is_secret_reference(const Context& at) {
    if (at.field != schema::info(schema::field::app::marathon).name) return false;
    if (at.parent == "node_stage_secret" || at.parent == "node_publish_secret") return true;
    return at.name == "secret" && (at.outer == "env" || at.parent == "volumes" || at.parent == "pull_config");
  }

  /// Returns whether a secret was reported in `value`.
  bool search(AnyView value, const Context& at) {
    if (value.varies()) {
      return std::ranges::any_of(value.variants(), [&](AnyView own) { return search(own, at); });
    }
    if (const auto text = value.as_string()) return check(*text, value.span(), at);
    if (const auto number = value.as<std::int64_t>()) {  // smaller numbers are counts
      return *number > 999 && check(std::to_string(*number), value.span(), at);
    }
    bool found = search_list(value.as_list(), at);
    if (const auto record = value.as<model::Record>()) {
      for (const auto& [id, member] : record->fields) {
        found |= search(AnyView(member), {.field = schema::info(id).name});
      }
    }
    for (const auto& [key, member] : value.as_map()) {
      found |=
          search(member, {at.field, key == "value" ? name_of_pair(value.as_map()) : key, at.name, at.parent});
    }
    return found;
  }

  /// Returns NAME for `{ key = NAME, value = … }`, as in Docker parameters and Mesos modules, and for
  /// `{ name = NAME, value = … }`, as in Kubernetes.
  static std::string_view name_of_pair(model::MapView<AnyView> pair) {
    const auto name = pair[pair.contains("key") ? "key" : "name"].as_string();
    return name ? std::string_view(*name) : "value";
  }

  bool search_list(model::ListView<AnyView> list, const Context& at) {
    bool found = false;
    std::string_view option;
    for (const auto item : list) {
      auto inner = at;
      if (!option.empty()) inner.name = option;
      found |= search(item, inner);
      option = item.as_string() ? dockerfile::pending_option(*item.as_string()) : std::string_view();
    }
    return found;
  }

  /// Returns the key of the first line such as `password: VALUE` or `password = VALUE` that holds a secret.
  static std::optional<std::string> find_secret_line(const std::string& text) {
    for (const std::string_view line : split(text, "\n")) {
      const auto separator = line.find_first_of(":=");
      if (separator == std::string_view::npos) continue;
      const auto key = trim(line.substr(0, separator), " \t-\"'");
      if (key.find_first_of(" #;") == std::string_view::npos &&
          dockerfile::looks_like_secret(key, trim(line.substr(separator + 1), " \t\"',"))) {
        return std::string(key);
      }
    }
    return std::nullopt;
  }

  bool check(const std::string& value, Span span, const Context& at) {
    if (is_secret_reference(at)) return false;
    const auto text = replace_all(value, model::placeholder_start, "${");  // its colon would start a password
    auto name = dockerfile::find_secret(at.name, text, at.field);
    if (!name && at.field == "content") name = find_secret_line(text);
    if (!name) return false;
    if (dockerfile::has_url_password(text)) {
      sink_.report(catalog::url_password, span, *name)
          .with_note(declaration_.span, "the URL is used by this declaration")
          .with_hint(hint(at));
    } else {
      sink_.report(catalog::literal_secret, span, *name).about(declaration_.span).with_hint(hint(at));
    }
    return true;
  }

  std::string hint(const Context& at) const {
    if (lacks_secrets_) {
      return "read it from a mounted file on the agents, or run the job on a host and use a `secret`";
    }
    const auto* use =
        at.field == "env" || at.field == "content" ? "use NAME as the value, or \\(NAME) in the string"
        : declaration_.kind == schema::BlockType::slaves
            ? "set `secrets = [NAME]` and the flag to \"file:///var/lib/herd/agent/secrets/NAME\""
            : "set `secrets = [NAME]`; the process can then read /run/secrets/NAME";
    return fmt::format(
        "declare `secret NAME {{ from_env = \"…\" }}` (or `vault`, `command` or `file`), and {}", use);
  }

  const Declaration& declaration_;
  const bool lacks_secrets_;
  DiagnosticSink& sink_;
};

}  // namespace

/// With host networking, every port of the process is exposed and can conflict with other services.
void check_host_networking(const Model& model, DiagnosticSink& sink) {
  for (const auto service : all<ServiceView>(model)) {
    // The keepalived of a proxy needs host networking and opens no port. It gets the mode as a default.
    const auto network = service.network();
    if (network != "host" || !network.is_set()) continue;
    sink.report(catalog::host_networking, network.span(), service->path)
        .with_note(service->span, fmt::format("the {} is declared here", model::keyword_of(model, service)))
        .with_hint("remove `network`, and list the ports to publish in `ports`")
        .with_fix(diagnostics::removal_fix(network.span()));
  }
}

/// On a host with a second interface, 0.0.0.0 may expose the port to the internet.
void check_wildcard_addresses(const Model& model, DiagnosticSink& sink) {
  for (const auto service : all<ServiceView>(model)) {
    if (model.runners.contains(model.id_of(*service))) continue;  // a proxy is meant for external clients
    for (const auto& [name, port] : service.ports()) {
      if (const auto address = port.address().uniform(); address == "0.0.0.0" && !port.allow_from()) {
        sink.report(catalog::wildcard_address, address.span(), name, service->path)
            .with_note(service->span, "the service is declared here")
            .with_hint("remove `address` to publish the port only on the host's address from `machines`")
            .with_fix(diagnostics::removal_fix(address.span()));
      }
    }
  }
}

void check_secret_arguments(const Model& model, DiagnosticSink& sink) {
  const auto check = [&](const Declaration& owner, model::ListView<AnyView> arguments) {
    const auto mark = sink.mark();
    for (const auto argument : arguments) {
      if (std::ranges::any_of(argument.variants(), model::is_template)) {
        sink.report(catalog::secret_in_arguments, argument.span(), owner.path)
            .with_hint("pass it in `env` or in a file, unless the program accepts only an argument");
      }
    }
    model::attach_owner(owner, mark, sink);
  };
  for (const auto workload : all<Workload>(model)) check(*workload, workload.args());
  for (const auto job : all<model::JobView>(model)) check(*job, job.args());
}

/// A container with access to a Docker daemon can start privileged containers that herdc does not manage.
void check_docker_env(const Model& model, DiagnosticSink& sink) {
  for (const auto workload : all<Workload>(model)) check_docker_variables(*workload, workload.env(), sink);
  for (const auto job : all<model::JobView>(model)) check_docker_variables(*job, job.env(), sink);
  for (const auto image : all<ImageView>(model)) {
    check_docker_variables(*image, image.env(), sink);
    if (const auto* file = dockerfile_of(model, image)) check_dockerfile_env(image, *file, sink);
  }
}

/// Anyone who can launch a task through the control plane has root access to every agent.
void check_open_routes(const Model& model, DiagnosticSink& sink) {
  for (const auto proxy : all<ProxyView>(model)) {
    for (const auto& [name, route] : proxy.route()) {
      if (const auto target = is_unrestricted(route) ? control_plane_behind(model, route) : std::nullopt) {
        sink.report(catalog::open_route, route.span(), name, target->name)
            .with_note(target->span, "this server can launch tasks on the agents")
            .with_hint(
                "restrict access with `allow_from = [\"10.0.0.0/8\"]`, or set `auth` to a secret with "
                "`user:hash` lines")
            .with_fix(diagnostics::insertion_fix(route.key_span(), "allow_from = [\"10.0.0.0/8\"]"));
      }
    }
  }
}

/// Secrets in the source end up in the generated directory, which is usually committed. Images are checked
/// when their Dockerfiles are generated.
void check_literal_secrets(const Model& model, DiagnosticSink& sink) {
  for (const auto kind : {schema::BlockType::service, schema::BlockType::app, schema::BlockType::job,
                          schema::BlockType::slaves, schema::BlockType::volume}) {
    for (const auto id : model.of_kind(kind)) SecretSearch(model, model[id], sink).run();
  }
}

}  // namespace herdc::checks
