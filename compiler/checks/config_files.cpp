#include <fmt/format.h>

#include "compiler/checks/rules.h"

namespace herdc::checks {
namespace {

namespace field = schema::field;

std::string_view leaf_of(std::string_view path) {
  return path.substr(path.rfind('/') + 1);
}

void check_config_files(const model::Declaration& service, DiagnosticSink& sink) {
  const auto* config = model::record(service, field::service::config);
  if (config == nullptr) return;
  const auto& to = *config->find(field::config::to);
  const auto& directory = *to.get<std::string>();
  for (const auto& file : *config->find(field::config::files)->get<model::List>()) {
    const auto name = leaf_of(file.get<model::Files>()->path);
    if (name != leaf_of(directory)) continue;
    const auto good = directory.substr(0, std::max<std::size_t>(directory.rfind('/'), 1));
    sink.report(catalog::file_as_directory, to.span, name, fmt::format("{}/{}", directory, name))
        .about(service.span)
        .with_hint(fmt::format("`to` is the directory: write `{}`", good))
        .with_fix(diagnostics::replacement_fix(to.span, fmt::format("\"{}\"", good)));
  }
}

/// The two signals that no program is told of (signal(7)).
void check_signal(const model::Declaration& service, DiagnosticSink& sink) {
  const auto* config = model::record(service, field::service::config);
  const auto* reload = config == nullptr ? nullptr : config->find(field::config::reload);
  if (reload == nullptr) return;
  const auto& signal = *reload->get<std::string>();
  if (signal == "SIGKILL" || signal == "SIGSTOP")
    sink.report(catalog::deaf_reload, reload->span, signal)
        .about(service.span)
        .with_hint(
            "without `reload` a change restarts the process; many programs read their files again at SIGHUP");
}

}  // namespace

/// `to = "/etc/web/web.conf"` as `docker cp` has it, where a directory is asked for.
void config_files(const model::Model& model, DiagnosticSink& sink) {
  for (const auto id : model.of_kind(schema::BlockType::service)) {
    check_config_files(model[id], sink);
    check_signal(model[id], sink);
  }
}

}  // namespace herdc::checks
