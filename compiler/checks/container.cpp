// Rules about the settings of one container: restart policy, environment, configuration files and secrets.

#include <fmt/format.h>

#include "compiler/checks/queries.h"
#include "compiler/checks/rules.h"
#include "compiler/model/apps.h"
#include "compiler/model/jobs.h"
#include "compiler/model/settings.h"
#include "compiler/support/base/regex.h"
#include "compiler/support/base/spelling.h"

namespace herdc::checks {
namespace {

constexpr std::string_view secrets_directory = "/run/secrets/";

/// Returns the index of the component body that contains `span`, base first. The block's own body is last.
std::size_t layer_of(const Declaration& declaration, Span span) {
  const auto& bodies = declaration.made_from;
  const auto body = std::ranges::find_if(bodies, [&](Span candidate) { return is_inside(span, candidate); });
  return static_cast<std::size_t>(body - bodies.begin());
}

std::string_view last_component(std::string_view path) {
  return path.substr(path.rfind('/') + 1);
}

bool mounts_over_secrets(Workload service) {
  if (model::raw_field(service, {"container", "volumes"}) != nullptr) return true;  // these are not checked
  for (const auto& [target, mount] : service.mounts()) {
    if (is_within(secrets_directory, target) || is_within(target, "/run/secrets")) return true;
  }
  return false;
}

}  // namespace

/// After a reboot, Docker starts only containers whose policy is `always` or `unless-stopped`. A
/// service that `completes` needs one of the others.
void check_restart_policy(const Model& model, DiagnosticSink& sink) {
  for (const auto service : all<ServiceView>(model)) {
    const auto policy = service.restart();
    if (!policy) continue;
    if (const auto completes = service.completes(); completes.is_true()) {
      if (*policy == "no" || policy->starts_with("on-failure")) continue;
      sink.report(catalog::server_requirement, completes.span(), "service", service->path,
                  "a `restart` policy that lets it complete")
          .with_hint(
              fmt::format(R"(with "{}", Docker restarts it after a success; set `restart = "no"`)", *policy));
    }
    if (!policy->starts_with("on-failure")) continue;
    sink.report(catalog::no_restart_after_reboot, policy.span(), service->path)
        .with_note(service->span, "the service is declared here")
        .with_hint(
            "Docker applies \"on-failure\" only when the process exits, not when the daemon or the host "
            "restarts; remove `restart` to use the default, \"always\"")
        .with_fix(diagnostics::removal_fix(policy.span()));
  }
}

/// A variable that is missing from the image's `reads` is probably misspelled.
void check_unread_env(const Model& model, DiagnosticSink& sink) {
  for (const auto workload : all<Workload>(model)) {
    const auto image = model::as<ImageView>(model, workload.image());
    // `reads` describes the image's server, but a job usually runs one of its tools.
    if (!image.reads().is_set() || model::job_of(model, workload)) continue;
    std::vector<std::string> known = {"TZ", "LANG", "LC_ALL", "PATH", "HOME"};  // read by libc and the shell
    for (const auto name : image.reads()) known.push_back(*name);
    const auto image_layer = layer_of(*workload, workload.image().span());
    // An image whose `reads` does not list its settings accepts any.
    const auto settings = model::settings_env_of(model, workload.image().raw());
    const auto prefix = settings.prefix();
    const auto is_setting = [&](const std::string& name) { return prefix && name.starts_with(*prefix); };
    const bool accepts_any_setting = std::ranges::none_of(known, is_setting);
    for (const auto& [name, value] : workload.env()) {
      if (contains(known, name) || (accepts_any_setting && is_setting(name))) continue;
      const auto similar = did_you_mean(name, known);
      // A component below the one that chooses the image may set variables for many different images.
      if (similar.empty() && layer_of(*workload, value.span()) < image_layer) continue;
      auto& finding = settings.strict().is_true() && is_setting(name)
                          ? sink.report(catalog::fatal_setting, value.span(), workload->path, name,
                                        "the program has no such setting")
                          : sink.report(catalog::unread_variable, value.span(), image->path, name);
      finding.with_note(workload->span, "the variable is set for this container")
          .with_note(image.reads().span(), "the image lists the variables that it reads here")
          .with_hint(similar.text);
      if (!similar.right.empty() && !(is_setting(name) && workload.settings())) {
        finding.with_fix(diagnostics::replacement_fix(value.key_span(), similar.right));
      }
    }
  }
}

void check_setting_values(const Model& model, DiagnosticSink& sink) {
  for (const auto workload : all<Workload>(model)) {
    if (model::job_of(model, workload)) continue;
    const auto settings = model::settings_env_of(model, workload.image().raw());
    for (const auto& [name, pattern] : settings.patterns()) {
      const Regex regex(*pattern);
      for (const auto value : env_var(workload, name).variants()) {
        if (const auto text = value.text(); text && regex.valid() && !regex.matches(*text)) {
          sink.report(catalog::fatal_setting, value.span(), workload->path, name, "its value is invalid")
              .with_hint(fmt::format("the value must match `{}`", *pattern));
          break;
        }
      }
    }
    for (const auto& [name, needed] : settings.needs()) {
      if (const auto value = env_var(workload, name); value && !env_var(workload, *needed)) {
        sink.report(catalog::fatal_setting, value.span(), workload->path, name,
                    fmt::format("it requires `{}`", *needed))
            .with_hint(fmt::format("set `{}` too", *needed));
      }
    }
  }
}

/// Users of `docker cp` write `to = "/etc/web/web.conf"`, but `config.to` names a directory.
void check_config_directory(const Model& model, DiagnosticSink& sink) {
  for (const auto service : all<Workload>(model)) {
    const auto config = service.config();
    const auto to = config.to();
    if (!to) continue;
    const auto name = last_component(*to);
    const auto has_name = [&](model::Typed<model::Files> named) {
      return last_component(named->path) == name && model.files[named->files.front()].path == named->path;
    };
    if (!config.content().contains(name) &&
        std::none_of(config.files().begin(), config.files().end(), has_name)) {
      continue;
    }
    const auto parent = to->substr(0, std::max<std::size_t>(to->rfind('/'), 1));
    sink.report(catalog::file_as_directory, to.span(), name, fmt::format("{}/{}", *to, name))
        .about(service->span)
        .with_hint(fmt::format("`to` names a directory; use `{}`", parent))
        .with_fix(diagnostics::replacement_fix(to.span(), fmt::format("\"{}\"", parent)));
  }
}

/// A process cannot catch SIGKILL or SIGSTOP. Source: signal(7).
void check_reload_signal(const Model& model, DiagnosticSink& sink) {
  for (const auto service : all<ServiceView>(model)) {
    if (const auto signal = service.config().reload(); signal == "SIGKILL" || signal == "SIGSTOP") {
      sink.report(catalog::uncatchable_reload_signal, signal.span(), *signal)
          .about(service->span)
          .with_hint("many programs reload on SIGHUP; remove `reload` to restart the process instead");
    }
  }
}

/// A path `/run/secrets/NAME` exists only if the service or app lists NAME in `secrets`.
void check_secret_paths(const Model& model, DiagnosticSink& sink) {
  for (const auto processes = all_processes(model); const auto& [service, strings] : *processes) {
    for (const auto& [setting, text, span] : strings) {
      const auto at = text.find(secrets_directory);
      if (at == std::string::npos || mounts_over_secrets(service)) continue;
      const auto rest = text.substr(at + secrets_directory.size());
      const auto name = rest.substr(0, rest.find_first_of(" \t\n,;:/\"'`)|&<>"));
      std::vector<std::string> listed;
      for (const auto secret : service.secrets()) listed.push_back(model[*secret].name);
      if (name.empty() || name.find_first_of("$*") != name.npos || contains(listed, name)) continue;
      const auto has_name = [&](auto secret) { return model::SecretView(model[*secret]).mount_as() == name; };
      if (std::ranges::any_of(service.secrets(), has_name)) continue;
      const bool is_declared = std::ranges::any_of(all<model::SecretView>(model),
                                                   [&](auto secret) { return secret->name == name; });
      auto hint = is_declared ? Suggestion("") : did_you_mean(name, listed);
      listed.push_back(name);
      if (hint.empty()) {
        hint = fmt::format("add the secret to the {}: `secrets = [{}]`", model::keyword_of(model, service),
                           join(listed, ", "));
      }
      sink.report(catalog::absent_secret, span, std::string(secrets_directory) + name, service->path)
          .with_hint(hint);
    }
  }
}

void check_reloaded_secrets(const Model& model, DiagnosticSink& sink) {
  for (const auto service : all<ServiceView>(model)) {
    const auto mounted = service.secrets().to_vector();
    for (const auto secret : service.config().reloaded_secrets()) {
      if (contains(mounted, *secret)) continue;
      sink.report(catalog::absent_secret, secret.span(), model[*secret].name, service->path)
          .with_hint("add it to `secrets`, or remove it from `reloaded_secrets`");
    }
  }
}

}  // namespace herdc::checks
