#include "compiler/backend/docker/decide.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "compiler/backend/docker/draft.h"
#include "compiler/base/text.h"
#include "compiler/image/dockerfile_words.h"
#include "compiler/image/limits.h"
#include "compiler/image/run_options.h"

namespace herdc::docker {
namespace {

namespace field = schema::field;
using model::Value;

std::string spell_size(const Value& value) {
  return image::docker_size(*value.get<model::Bytes>());
}
std::string spell_scalar(const Value& value) {
  return model::scalar_text(value).value_or("");
}
std::string spell_seconds(const Value& value) {
  return std::to_string(value.get<model::Duration>()->milliseconds / 1000);
}

/// Fields that are one flag each, in the order of the script.
struct SimpleFlag {
  schema::FieldId field;
  std::string_view flag;
  std::string (*spell)(const Value&);
};
constexpr std::array first_flags = {
    SimpleFlag{field::service::restart, "restart", spell_scalar},
    SimpleFlag{field::service::memory, "memory", spell_size},
};
constexpr std::array further_flags = {
    SimpleFlag{field::service::cpus, "cpus", spell_scalar},
    SimpleFlag{field::service::pids, "pids-limit", spell_scalar},
    SimpleFlag{field::service::stop_timeout, "stop-timeout", spell_seconds},
    SimpleFlag{field::service::stop_signal, "stop-signal", spell_scalar},
    SimpleFlag{field::service::user, "user", spell_scalar},
    SimpleFlag{field::service::workdir, "workdir", spell_scalar},
};

/// herd.lock keeps the number of a host that left, so it is known who has to stop the service.
std::vector<std::string> hosts_that_left(const model::Model& model, const model::Declaration& service,
                                         const std::vector<Row>& rows) {
  std::vector<std::string> left;
  const auto numbers = model.ordinals.find(service.name);
  if (numbers == model.ordinals.end()) return left;
  for (const auto& [host, number] : numbers->second)
    if (std::none_of(rows.begin(), rows.end(), [&](const Row& row) { return row.host == host; }))
      left.push_back(host);
  return left;
}

void name_things(Draft& draft, const image::Contexts& images) {
  const auto& model = draft.model();
  const auto& service = draft.service();
  const auto image = images.references.find(model::reference(service, field::service::image));
  auto& container = draft.container;
  container.cluster = model[model.cluster].name;
  container.cluster_place = model[model.cluster].span;
  container.service = service.name;
  container.image = image == images.references.end() ? "" : image->second;
  const auto context = images.contexts.find(model::reference(service, field::service::image));
  if (context != images.contexts.end()) container.build = context->second.build;
  container.place = service.span;
  container.image_place = draft.place(field::service::image);
  container.hosts_place = draft.place(field::service::on);
  container.ports_place = draft.place(field::service::ports);
  if (service.is_set(field::service::network)) container.network_place = draft.place(field::service::network);
  container.ready_place = draft.place(field::service::ready);
  if (service.find(field::service::ready) != nullptr)  // a proxy has its health command
    container.settle_seconds = model::duration(service, field::service::ready).milliseconds / 1000;
  container.left = hosts_that_left(model, service, container.rows);
}

void check_workdir(const Draft& draft) {
  const auto* path = model::find_text(draft.service(), field::service::workdir);
  if (path != nullptr && image::is_kernel_directory(*path))
    draft.sink()
        .report(catalog::kernel_directory, draft.place(field::service::workdir), *path)
        .with_fix(diagnostics::removal_fix(draft.place(field::service::workdir)));
}

template <class Flags>
void add_flags(Draft& draft, const Flags& flags) {
  for (const auto& row : flags)
    if (const auto* value = draft.service().find(row.field))
      draft.flag(row.flag, row.spell(*value), draft.place(row.field));
}

void add_options(Draft& draft, const std::vector<image::RunOption>& options) {
  for (const auto& option : options) {
    draft.flag(option.name, option.value, option.span);
    auto& origins = draft.container.flags.back().origins;
    origins.insert(origins.end(), option.also.begin(), option.also.end());
  }
}

void decide_options(Draft& draft) {
  const auto& service = draft.service();
  const bool swaps = service.find(field::service::swap) != nullptr;
  add_flags(draft, first_flags);
  draft.flag("memory-swap", image::memory_with_swap(service),
             draft.place(swaps ? field::service::swap : field::service::memory));
  draft.container.flags.back().origins.push_back(draft.place(field::service::memory));
  add_flags(draft, further_flags);
  draft.flag("security-opt", "no-new-privileges", service.span);
  add_options(draft, image::run_options(draft.model(), service, draft.sink()));
  add_options(draft, image::log_options(model::record(service, field::service::log),
                                        draft.place(field::service::log)));
}

void decide_env(Draft& draft) {
  const auto& written = model::map(draft.service(), field::service::env);
  for (const auto& [key, value] : variables_of(draft)) {
    const auto text = draft.word(value, "env_" + key, "`" + key + "`", key.size() + 8);
    draft.flag("env", ShellWord::literal(key + "=") + text, value.span);
    auto& origins = draft.container.flags.back().origins;
    if (!written.contains(key)) origins.insert(origins.end(), {value.key, draft.container.image_place});
  }
  const auto askers = askers_for_names(draft);
  for (auto& row : draft.container.rows) row.origins.insert(row.origins.end(), askers.begin(), askers.end());
}

void decide_labels(Draft& draft) {
  std::size_t number = 0;
  for (const auto& [key, value] : model::map(draft.service(), field::service::labels)) {
    const auto text = draft.word(value, fmt::format("label_{}", ++number), "`" + key + "`", key.size() + 10);
    draft.flag("label", ShellWord::literal(key + "=") + text, value.span);
  }
}

// Docker takes a line for the container's /bin/sh, so each word is quoted for that shell.
void decide_health(Draft& draft) {
  const auto* health = model::record(draft.service(), field::service::health);
  if (health == nullptr) return;
  const auto origin = draft.place(field::service::health);
  std::vector<std::string> words;
  for (const auto& value : *health->find(field::health::command)->get<model::List>())
    words.push_back(image::posix_word(model::word(draft.model(), value)));
  const auto time = [&](schema::FieldId id) {
    return image::docker_duration(*health->find(id)->get<model::Duration>());
  };
  draft.flag("health-cmd", join(words, " "), origin);
  draft.flag("health-interval", time(field::health::interval), origin);
  draft.flag("health-timeout", time(field::health::timeout), origin);
  draft.flag("health-start-period", time(field::health::grace), origin);
  draft.flag("health-retries", spell_scalar(*health->find(field::health::retries)), origin);
}

bool has_column(const Row& row, const ShellWord& word) {
  return std::any_of(row.columns.begin(), row.columns.end(), [&](const auto& column) {
    return word.text().find(ShellWord::variable(column.first).text()) != std::string::npos;
  });
}

/// On other hosts it may be the same everywhere, and then it would stand in place of the column.
void blame_hosts_for_columns(Container& container) {
  if (container.rows.empty()) return;
  const auto& row = container.rows.front();
  for (auto* words : {&container.flags, &container.args})
    for (auto& word : *words)
      if (has_column(row, word.text)) word.origins.push_back(container.hosts_place);
  for (auto& directory : container.directories)
    if (has_column(row, directory.path)) directory.origins.push_back(container.hosts_place);
}

}  // namespace

Container decide(const model::Model& model, const image::Contexts& images, model::DeclId service,
                 DiagnosticSink& sink) {
  Draft draft(model, service, sink);
  image::check_limits(draft.service(), sink);
  check_workdir(draft);
  name_things(draft, images);
  decide_options(draft);
  decide_names(draft);
  decide_network(draft);
  decide_ports(draft);
  decide_mounts(draft);
  decide_inputs(draft);
  decide_env(draft);
  decide_labels(draft);
  decide_health(draft);
  decide_command(draft);
  decide_gate(draft, images);
  blame_hosts_for_columns(draft.container);
  return std::move(draft.container);
}

}  // namespace herdc::docker
