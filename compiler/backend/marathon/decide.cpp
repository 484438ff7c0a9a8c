#include "compiler/backend/marathon/decide.h"

#include <algorithm>
#include <array>

#include "compiler/backend/marathon/check_fields.h"
#include "compiler/backend/marathon/rules.h"
#include "compiler/base/text.h"
#include "compiler/model/refusals.h"

namespace herdc::marathon {
namespace {

namespace field = schema::field;
using model::Value;

constexpr std::array<std::string_view, 3> reserved = {"restart", "tasks", "versions"};

std::vector<Port> ports_of(const model::Declaration& app) {
  std::vector<Port> ports;
  for (const auto* entry : model::in_written_order(model::map(app, field::app::ports))) {
    const auto& [name, value] = *entry;
    const auto& port = *value.get<model::Record>();
    const auto number = [&](schema::FieldId id) {
      const auto* found = port.find(id);
      return found == nullptr ? std::nullopt : std::optional(*found->get<std::int64_t>());
    };
    const auto* service = port.find(field::port::service);
    ports.push_back({name, number(field::port::listen), number(field::port::machine),
                     number(field::port::service), *port.find(field::port::protocol)->get<std::string>(),
                     port.find(field::port::labels), value.span,
                     service == nullptr ? value.span : service->span});
  }
  return ports;
}

/// A network that `marathon { … }` asks for, when the app's own `network` says nothing.
bool asks_for_network(const model::Declaration& app) {
  const auto& further = model::map(app, field::app::marathon);
  return further.contains("networks") || further.contains("ip_address");
}

Network network_of(const model::Declaration& app) {
  if (const auto* word = model::find_text(app, field::app::network))
    return *word == "host" ? Network::host : Network::bridge;
  if (asks_for_network(app)) return Network::container;
  return app.find(field::app::image) == nullptr ? Network::host : Network::bridge;
}

void decide_id(Draft& draft) {
  const auto& app = draft.app();
  const auto id = app_id(app);
  const auto name = id.substr(id.rfind('/') + 1);
  if (std::find(reserved.begin(), reserved.end(), name) != reserved.end())
    draft.sink()
        .report(catalog::reserved_app_id, model::place(app, field::app::name), name)
        .with_hint("give it another `name`");
  draft.document.put("id", Json::text(id, draft.place(field::app::group)));
}

/// `{"secret": "NAME"}`, of one that the app lists with Marathon's own reference to it.
Json secret_of(const Draft& draft, const Value& value) {
  auto reference = Json::object(value.span);
  const auto& secret = draft.model()[*value.get<model::DeclId>()];
  reference.put("secret", Json::text(secret.name, value.span)).also = {secret.span};
  return reference;
}

void refuse_file(const Draft& draft, const model::Declaration& secret, Span span) {
  draft.sink()
      .report(catalog::secret_of_machines, span, secret.path)
      .with_note(secret.span, "this one")
      .with_hint("the environment of an app takes `secret NAME { marathon = \"…\" }`, which Marathon keeps");
}

void decide_secrets(Draft& draft, const model::Map& env) {
  for (const auto& [variable, value] : env) {
    const auto* id = value.get<model::DeclId>();
    if (id == nullptr) continue;
    const auto& secret = draft.model()[*id];
    const auto* reference = secret.find(field::secret::marathon);
    if (reference == nullptr) {
      refuse_file(draft, secret, value.span);
      continue;
    }
    auto entry = Json::object(secret.span);
    entry.also = {value.span};
    entry.put("source", Json::text(*reference->get<std::string>(), reference->span));
    draft.document.object_at("secrets", value.span).put(secret.name, std::move(entry));
  }
}

void decide_env(Draft& draft) {
  const auto& env = model::map(draft.app(), field::app::env);
  if (env.empty()) return;
  auto& object = draft.document.put("env", Json::object(draft.place(field::app::env)));
  for (const auto& [name, value] : env)
    object.put(name, value.get<model::DeclId>() != nullptr
                         ? secret_of(draft, value)
                         : Json::text(model::word(draft.model(), value), value.span));
  decide_secrets(draft, env);
}

/// With the label that says whose app this is: launch.sh touches no other one.
void decide_labels(Draft& draft) {
  const auto& model = draft.model();
  auto& object = draft.document.put("labels", Json::object(draft.place(field::app::labels)));
  for (const auto& [name, value] : model::map(draft.app(), field::app::labels))
    object.put(name, Json::text(model::word(model, value), value.span));
  object.put("org.herdc.cluster", Json::text(model[model.cluster].name, model[model.cluster].span));
}

/// Marathon starts an app only after those that it depends on.
void decide_dependencies(Draft& draft) {
  const auto& after = model::list(draft.app(), field::app::after);
  if (after.empty()) return;
  std::map<std::string, Json> ids;
  for (const auto& value : after) {
    const auto& other = draft.model()[*value.get<model::DeclId>()];
    auto id = Json::text(app_id(other), value.span);
    id.also = {model::place(other, field::app::group)};
    ids.emplace(app_id(other), std::move(id));
  }
  auto& list = draft.document.put("dependencies", Json::list(draft.place(field::app::after)));
  for (auto& [name, id] : ids) list.add(std::move(id));
}

/// What the cluster's `targets` say, or what the schema says when there are none.
std::string marathon_version(const model::Model& model) {
  const auto* targets = model::record(model[model.cluster], field::cluster::targets);
  const auto* version = targets == nullptr ? nullptr : targets->find(field::targets::marathon);
  return version == nullptr ? "1.11" : *version->get<std::string>();
}

/// No error since `mark`. What is only refused may be allowed, and the document is written then.
bool is_whole(DiagnosticSink& sink, std::size_t mark) {
  bool whole = true;
  for (auto& found : sink.take_since(mark))
    whole &= sink.add(std::move(found)).code.severity != diagnostics::Severity::error;
  return whole;
}

}  // namespace

Surroundings surroundings_of(const model::Model& model, const image::Contexts& images) {
  const auto version = marathon_version(model);
  return {model, images, parse_version(version), version, slaves_of(model)};
}

Draft::Draft(const Surroundings& surroundings, model::DeclId id, DiagnosticSink& sink)
    : surroundings_(surroundings), id_(id), sink_(sink) {
  document = Json::object(app().span);
  ports = ports_of(app());
  network = network_of(app());
}

Draft decide(const Surroundings& surroundings, model::DeclId app, DiagnosticSink& sink) {
  Draft draft(surroundings, app, sink);
  const auto mark = sink.mark();
  decide_id(draft);
  decide_what_runs(draft);
  decide_resources(draft);
  decide_docker_options(draft);
  decide_ports(draft);
  decide_mounts(draft);
  decide_env(draft);
  decide_labels(draft);
  decide_health(draft);
  decide_placement(draft);
  decide_dependencies(draft);
  add_further_fields(draft);
  if (is_whole(sink, mark)) check_fields(draft);
  if (is_whole(sink, mark)) check_rules(draft);
  model::attach_owner(draft.app(), mark, sink);
  return draft;
}

}  // namespace herdc::marathon
