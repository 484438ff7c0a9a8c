// Rules about exposed ports, privileges and hard-coded secrets.

#include <fmt/format.h>

#include "compiler/checks/queries.h"
#include "compiler/checks/rules.h"
#include "compiler/formats/dockerfile/arguments.h"
#include "compiler/formats/dockerfile/secrets.h"
#include "compiler/model/alerts.h"
#include "compiler/model/apps.h"
#include "compiler/model/build_options.h"
#include "compiler/model/host_paths.h"
#include "compiler/model/instances.h"
#include "compiler/model/jobs.h"
#include "compiler/model/schedulers.h"
#include "compiler/model/secret_strings.h"
#include "compiler/model/topology/engines/kubernetes.h"
#include "compiler/model/topology/engines/nomad.h"
#include "compiler/support/base/regex.h"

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

/// Checks the ENV instructions in the target stage of an image's own Dockerfile.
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

// Access to the host

/// The servers of `vip`, `dns`, `dhcp` and `pxe` get the host's network and their capabilities as defaults.
/// Only the images of the standard library may have those without a suppression.
void check_server_images(const Model& model, DiagnosticSink& sink) {
  for (const auto service : all<ServiceView>(model)) {
    const auto image = service.image();
    if (service.network().is_set() || service.network() != "host" || !image) continue;
    if (model[*image].library && model[*image].path.starts_with("std.")) continue;
    const auto mark = sink.mark();
    sink.report(catalog::host_networking, image.span(), service->path)
        .with_hint(
            "this server needs the host's network; remove `image` to use that of the standard library");
    model::attach_owner(*service, mark, sink);
  }
}

// Hard-coded secrets

/// The kinds that configure a program, so that the name of a setting can reveal a secret.
constexpr schema::BlockType kinds_with_settings[] = {schema::BlockType::service, schema::BlockType::app,
                                                     schema::BlockType::job, schema::BlockType::slaves,
                                                     schema::BlockType::volume};

/// Returns whether the generator that reads a field searches it for secrets, because it knows the syntax.
bool is_searched_by_generator(schema::BlockType kind, std::string_view field) {
  constexpr std::string_view raw_lines[] = {"bind", "haproxy", "kea"};
  constexpr std::string_view instructions[] = {"build_args", "command", "entrypoint", "env", "labels", "run"};
  return kind == schema::BlockType::image ? contains(instructions, field) : contains(raw_lines, field);
}

/// Returns whether `text` starts with a list, a map or a block scalar of JSON or YAML. `{{` starts a
/// variable.
bool starts_collection(std::string_view text) {
  return text.find_first_of("[{|>") == 0 && !text.starts_with("{{");
}

/// The keys above a position in a JSON, YAML or INI document.
class KeyPath {
 public:
  /// A dash counts as indentation, because the items of a YAML list need no other.
  void start_line(std::string_view line) {
    indentation_ = static_cast<std::ptrdiff_t>(std::min(line.find_first_not_of(" \t-"), line.size()));
    leave_closed_keys();
  }

  /// Follows the brackets of `text`.
  void pass(std::string_view text) {
    for (const char c : text) {
      if (c == '[' || c == '{') ++brackets_;
      if (c == ']' || c == '}') --brackets_;
    }
  }

  void leave_closed_keys() {
    while (!keys_.empty() && keys_.back().depth >= indentation_ + brackets_) keys_.pop_back();
  }

  void enter(std::string_view key) {
    leave_closed_keys();
    keys_.push_back({std::string(key), indentation_ + brackets_});
  }

  /// Returns the key that marks `value` as a secret: its own, or the one above that. The two are judged as
  /// one name, so `password.value` holds a secret and `password.file` does not.
  std::optional<std::string> key_of_secret(std::string_view value) const {
    const auto holds_secret = [&](const std::string& name) {
      return name.find_first_of(" #;") == std::string::npos && dockerfile::looks_like_secret(name, value);
    };
    const auto own = keys_.empty() ? "" : keys_.back().name;
    if (holds_secret(own)) return own;
    const bool names_account = own == "principal" || own == "user";
    if (keys_.size() < 2 || names_account) return std::nullopt;
    const auto nested = keys_[keys_.size() - 2].name + "." + own;
    return holds_secret(nested) ? std::optional(nested) : std::nullopt;
  }

 private:
  struct Key {
    std::string name;
    std::ptrdiff_t depth;
  };
  std::vector<Key> keys_;
  std::ptrdiff_t indentation_ = 0, brackets_ = 0;
};

/// Returns the first key in a configuration file that holds a secret, as in `password: VALUE`,
/// `password = VALUE`, `"passwords": ["VALUE"]` or `"password": {"value": "VALUE"}`.
std::optional<std::string> find_secret_key(const std::string& text) {
  constexpr std::string_view punctuation = " \t\r\"',-[]{}|>";
  KeyPath path;
  for (const auto& line : split(text, "\n")) {
    if (trim(line, " \t\r").empty()) continue;
    path.start_line(line);
    const bool has_items = line.find_first_of("[{") != std::string::npos;
    for (const auto& item : has_items ? split(line, ",") : std::vector{line}) {
      path.leave_closed_keys();
      std::string_view rest = trim(item, " \t");
      bool is_scalar = false;
      while (!is_scalar && rest.find_first_of(":=") != std::string_view::npos) {
        const auto key = rest.substr(0, rest.find_first_of(":="));
        path.pass(key);
        path.enter(trim(key, punctuation));
        rest = trim(rest.substr(key.size() + 1), " \t");
        is_scalar = !starts_collection(rest);
      }
      const auto value = is_scalar ? trim(rest, " \t\r\"',]}") : trim(rest, punctuation);
      const bool is_comment = !is_scalar && value.starts_with('#');
      if (auto key = is_comment ? std::nullopt : path.key_of_secret(value)) return key;
      path.pass(rest);
    }
  }
  return std::nullopt;
}

/// Searches all values of one declaration for URLs with a password, and its settings for other secrets. It
/// does not depend on a list of fields, so raw blocks get the same check as typed fields.
class SecretSearch {
 public:
  SecretSearch(const Model& model, const Declaration& declaration, DiagnosticSink& sink)
      : declaration_(declaration),
        uses_mesos_(model::engine_with(model, declaration, &schema::EngineTraits::uses_mesos) != nullptr),
        sink_(sink) {}

  void run() {
    const auto mark = sink_.mark();
    for (const auto& field : declaration_.fields) {
      const auto name = schema::info(field.field).name;
      // Each entry of these two is also in `env`.
      if (!field.is_default && name != "settings" && name != "secret_env") {
        search(AnyView(field.value), {.field = name});
      }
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
    if (is_searched_by_generator(declaration_.kind, at.field)) return false;
    if (value.varies()) {
      return std::ranges::any_of(value.variants(), [&](AnyView own) { return search(own, at); });
    }
    if (const auto text = value.as_string()) return check(*text, value.span(), at);
    if (const auto number = value.as<std::int64_t>()) {  // smaller numbers are counts
      return *number > 999 && check(std::to_string(*number), value.span(), at);
    }
    if (const auto list = value.as_list()) return search_list(list, at);
    bool found = false;
    if (const auto record = value.as<model::Record>()) {
      for (const auto& [id, member] : record->fields) {
        found |= search(AnyView(member), {.field = schema::info(id).name});
      }
    }
    const auto map = value.as_map();
    if (!map) return found;
    for (const auto& [key, member] : map) {
      if (dockerfile::has_url_password(key)) found |= check(key, member.key_span(), {.field = at.field});
      found |= search(member, {at.field, key == "value" ? name_of_pair(map) : key, at.name, at.parent});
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

  bool check(const std::string& value, Span span, const Context& at) {
    if (is_secret_reference(at)) return false;
    const auto text = replace_all(value, model::placeholder_start, "${");  // its colon would start a password
    const bool has_url = dockerfile::has_url_password(text);
    if (!has_url && !contains(kinds_with_settings, declaration_.kind)) return false;
    // A document that refers to secrets is judged by its keys, even if it is called credentials.json.
    const bool has_references = text != value;
    const bool is_document = at.field == "content" || (has_references && starts_collection(text));
    auto name = dockerfile::find_secret(is_document && has_references ? "" : at.name, text, at.field);
    if (!name && is_document) name = find_secret_key(text);
    if (!name) return false;
    if (has_url) {
      sink_.report(catalog::url_password, span, *name)
          .with_note(declaration_.span, "the URL is used by this declaration")
          .with_hint(hint(at));
    } else {
      sink_.report(catalog::literal_secret, span, *name).about(declaration_.span).with_hint(hint(at));
    }
    return true;
  }

  std::string hint(const Context& at) const {
    if (!contains(kinds_with_settings, declaration_.kind)) return "remove the password from the URL";
    if (uses_mesos_ && declaration_.kind == schema::BlockType::job) {
      return "read it from a mounted file on the agents, or run the job on a host and use a `secret`";
    }
    const bool takes_secret = at.field == "env" || at.field == "content";
    const auto* use =
        takes_secret && uses_mesos_
            ? "use NAME as the value; on Marathon, the secret must hold the whole string"
        : takes_secret ? "use NAME as the value, or \\(NAME) in the string"
        : declaration_.kind == schema::BlockType::slaves
            ? "set `secrets = [NAME]` and the flag to \"file:///var/lib/herd/agent/secrets/NAME\""
            : "set `secrets = [NAME]`; the process can then read /run/secrets/NAME";
    return fmt::format("declare `secret NAME {{}}`, run `herdc secret set NAME`, and {}", use);
  }

  const Declaration& declaration_;
  const bool uses_mesos_;
  DiagnosticSink& sink_;
};

}  // namespace

/// With host networking, every port of the process is exposed and can conflict with other services.
void check_host_networking(const Model& model, DiagnosticSink& sink) {
  const auto alerts = model::evaluator_of(model).alerts();
  const auto check = [&](auto container) {
    const auto network = host_network(*container, container.network());
    if (!network || !container.image()) return;
    auto& finding = sink.report(catalog::host_networking, network.span(), container->path);
    finding.with_note(container->span,
                      fmt::format("the {} is declared here", model::keyword_of(model, container)));
    const auto id = model.id_of(*container);
    if (alerts.exporter() == id || alerts.notifier() == id) {
      finding.with_hint("the alerts need the host's network to report a failure of Docker");
      return;
    }
    finding.with_hint("remove `network`, and list the ports to publish in `ports`");
    if (container.network()) finding.with_fix(diagnostics::removal_fix(network.span()));
  };
  std::ranges::for_each(all<Workload>(model), check);
  std::ranges::for_each(all<model::JobView>(model), check);
  check_server_images(model, sink);
}

/// Most capabilities beyond Docker's default set are enough to leave the container.
void check_capabilities(const Model& model, DiagnosticSink& sink) {
  const auto check = [&](auto container) {
    // Marathon's backend reports every added capability as a Docker parameter.
    if (container->kind == schema::BlockType::app &&
        !model::engine_with(model, *container, &schema::EngineTraits::uses_mesos, false)) {
      return;
    }
    if (!container.capabilities().is_set()) return;  // herdc's own servers get theirs as a default
    const auto mark = sink.mark();
    for (const auto name : container.capabilities().add()) {
      const bool controls_host_network = name == "NET_ADMIN" && container.network() == "host";
      if (model::is_harmless_capability(*name) && !controls_host_network) continue;
      sink.report(catalog::weakened_isolation, name.span(), fmt::format("the capability `{}`", *name))
          .with_hint("`herdc explain HERD4179` lists the capabilities that need no suppression");
    }
    model::attach_owner(*container, mark, sink);
  };
  std::ranges::for_each(all<Workload>(model), check);
  std::ranges::for_each(all<model::JobView>(model), check);
}

/// A port with `ipv6` has no default clients, so a second interface of the host may expose it to the
/// internet.
void check_wildcard_addresses(const Model& model, DiagnosticSink& sink) {
  for (const auto service : all<ServiceView>(model)) {
    for (const auto& [name, port] : service.ports()) {
      if (const auto address = port.address().uniform();
          address == "0.0.0.0" && port.ipv6().is_true() && !port.allow_from()) {
        sink.report(catalog::wildcard_address, address.span(), name, service->path)
            .with_note(service->span, "the service is declared here")
            .with_hint("remove `ipv6` to admit only the cluster, or write `allow_from = \"0.0.0.0/0\"`")
            .with_fix(diagnostics::removal_fix(port.ipv6().span()));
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

/// Secrets in the source end up in the generated directory, which is usually committed.
void check_literal_secrets(const Model& model, DiagnosticSink& sink) {
  for (const auto& declaration : model.declarations) {
    if (declaration.in_use) SecretSearch(model, declaration, sink).run();
  }
}

}  // namespace herdc::checks
