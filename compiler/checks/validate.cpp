#include "compiler/checks/validate.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <map>
#include <set>

#include "compiler/base/text.h"
#include "compiler/diagnostics/catalog_rules.h"
#include "compiler/model/apps.h"
#include "compiler/model/host_paths.h"
#include "compiler/model/refusals.h"
#include "compiler/model/replication.h"
#include "compiler/types/quantity.h"
#include "compiler/types/text_types.h"

namespace herdc::checks {
namespace {

using model::Declaration;
using model::Model;
using schema::BlockType;
namespace field = schema::field;

/// Exactly one of `apt`, `copy` and `run`; `to` and `mode` belong to `copy`.
void check_step(const model::Value& value, DiagnosticSink& sink) {
  const auto& step = *value.get<model::Record>();
  std::vector<std::string> actions;
  for (const auto id : {field::step::apt, field::step::copy, field::step::run})
    if (step.find(id) != nullptr) actions.emplace_back(fmt::format("`{}`", schema::info(id).name));
  const bool copies = step.find(field::step::copy) != nullptr;
  if (actions.size() != 1) {
    sink.report(catalog::step_form, value.span, actions.empty() ? "none of them" : enumerate(actions))
        .with_hint("steps are done in order: write one after the other");
  } else if (copies && step.find(field::step::to) == nullptr) {
    sink.report(catalog::step_form, value.span, "a `copy` without `to`")
        .with_hint("`to` is the path in the image");
  } else if (!copies && (step.find(field::step::to) != nullptr || step.find(field::step::mode) != nullptr)) {
    sink.report(catalog::step_form, value.span,
                fmt::format("{} with `to` or `mode`, which belong to `copy`", actions.front()));
  }
}

void check_image(const Declaration& image, DiagnosticSink& sink) {
  const bool own = image.find(field::image::dockerfile) != nullptr;
  const bool based = image.find(field::image::base) != nullptr;
  if (own == based && image.valid)
    sink.report(catalog::image_form, image.span, own ? "both" : "neither")
        .with_hint(
            own ? "leave one of them out"
                : "write `base = NAME`, such as `std.debian.base`, or `dockerfile = \"…/Dockerfile\"`");
  if (own)
    for (const auto& entry : image.fields)
      if (entry.field != field::image::dockerfile && entry.field != field::image::name &&
          entry.field != field::image::base && entry.field != field::image::reads &&
          entry.field != field::image::keeps && entry.field != field::image::ensemble &&
          entry.field != field::image::replication && !entry.is_default)
        sink.report(catalog::image_form, entry.value.span,
                    fmt::format("a `dockerfile` and `{}`", schema::info(entry.field).name))
            .with_hint("write it into the Dockerfile");
  for (const auto& step : model::list(image, field::image::steps)) check_step(step, sink);
}

/// Whether it has exactly one of the two fields.
template <class Definition>
bool check_form(const Declaration& d, schema::FieldId one, schema::FieldId other,
                const Definition& definition, std::string_view hint, DiagnosticSink& sink) {
  const bool first = d.find(one) != nullptr;
  if (first != (d.find(other) != nullptr) || !d.valid) return true;
  sink.report(definition, d.span, std::string_view(first ? "both" : "neither"))
      .with_hint(first ? "leave one of them out" : std::string(hint));
  return false;
}

std::string shown(const model::Value& value) {
  if (const auto* bytes = value.get<model::Bytes>()) return to_text(*bytes);
  return model::scalar_text(value).value_or("something else");
}

template <class Compare>
void check_range(const Declaration& d, schema::FieldId id, std::string_view wanted, Compare fits,
                 DiagnosticSink& sink) {
  const auto* value = d.find(id);
  if (value == nullptr || fits(*value)) return;
  sink.report(catalog::out_of_range, value->span, schema::info(id).name, wanted, shown(*value));
}

void check_volume(const Declaration& volume, DiagnosticSink& sink) {
  const auto check_path = [&](const model::Value& value) {
    if (const auto* path = value.get<std::string>(); path != nullptr && model::is_system_path(*path))
      sink.report(catalog::dangerous_path, value.span, *path)
          .with_hint(
              "data of services lies in directories of their own, such as /srv or a disk's mount point");
  };
  const auto* value = volume.find(field::volume::host_path);
  if (value == nullptr) return;
  if (const auto* table = value->get<model::PerHost>())
    for (const auto& [host, path] : table->values) check_path(path);
  else
    check_path(*value);
}

/// `["CMD-SHELL", "curl … || exit 1"]`, as Dockerfiles and docker-compose have it.
void refuse_docker_word(const model::Value& word, DiagnosticSink& sink) {
  const auto& text = *word.get<std::string>();
  if (text != "CMD-SHELL" && text != "CMD") return;
  auto& diagnostic = sink.report(catalog::out_of_range, word.span, "command", "a program and its arguments",
                                 fmt::format("docker's word `{}`", text));
  if (text == "CMD")
    diagnostic.with_hint("leave it out").with_fix(diagnostics::removal_fix(word.span));
  else
    diagnostic.with_hint("a shell is a program, too: `[\"sh\", \"-c\", \"…\"]`")
        .with_fix("write `\"sh\", \"-c\"`", "\"sh\", \"-c\"");
}

void check_health(const Declaration& service, DiagnosticSink& sink) {
  const auto* health = model::record(service, field::service::health);
  if (health == nullptr) return;
  const auto& command = *health->find(field::health::command);
  const auto& words = *command.get<model::List>();
  if (words.empty())
    sink.report(catalog::out_of_range, command.span, "command", "a program and its arguments", "empty");
  else
    refuse_docker_word(words.front(), sink);
}

/// Applies the string types of the typed fields to the same settings in an app's `marathon` block.
void check_raw_names(const Declaration& app, DiagnosticSink& sink) {
  using schema::Scalar;
  const auto check_string = [&](Scalar type, const std::string& text, Span span) {
    if (text.find('\0') != std::string::npos) return;  // reported by the backend, for any string
    if (const auto problem = sema::text_type_problem(type, text); !problem.empty())
      sink.report(catalog::bad_text, span, text, sema::text_type_title(type), problem);
  };
  for (const auto& [name, value] : model::raw_variables(app))
    check_string(Scalar::app_env_name, name, value.key_place());
  for (const auto& [key, type] :
       {std::pair("label", Scalar::app_label_name), std::pair("sysctl", Scalar::sysctl_name)})
    for (const auto* value : model::raw_docker_parameters(app, key))
      check_string(type, split(*value->get<std::string>(), "=").front(), value->span);
}

/// What a service needs, and what a machine has.
struct MachineResource {
  schema::FieldId needed, there;
  bool (*larger)(const model::Value&, const model::Value&);
};
template <class T>
bool is_larger(const model::Value& left, const model::Value& right) {
  return *left.get<T>() > *right.get<T>();
}
constexpr std::array amounts = {
    MachineResource{field::service::memory, field::machines::memory, is_larger<model::Bytes>},
    MachineResource{field::service::cpus, field::machines::cpus, is_larger<Decimal>},
};

bool is_too_large(const Declaration& service, const Declaration& machines, const MachineResource& amount) {
  const auto* need = service.find(amount.needed);
  const auto* has = machines.find(amount.there);
  return need != nullptr && has != nullptr && amount.larger(*need, *has);
}

std::set<model::DeclId> groups_of(const Model& model, model::DeclId service) {
  std::set<model::DeclId> groups;
  for (const auto host : model.hosts_of(service)) groups.insert(model.hosts[host].machines);
  return groups;
}

std::string needs(const Declaration& service, const MachineResource& amount) {
  return fmt::format("`{}` needs {}", service.path, shown(*service.find(amount.needed)));
}

/// Machines that have less than any of several places asks for: the mistake is theirs, and said once.
using TooSmall = std::set<std::pair<model::DeclId, schema::FieldId>>;
TooSmall check_sizes(const Model& model, DiagnosticSink& sink) {
  TooSmall enough;
  std::map<std::pair<model::DeclId, schema::FieldId>, std::map<Span, std::string>> asked;
  for (const auto id : model.of_kind(BlockType::service))
    for (const auto group : groups_of(model, id))
      for (const auto& amount : amounts)
        if (is_too_large(model[id], model[group], amount))
          asked[{group, amount.there}].emplace(model[id].find(amount.needed)->span, needs(model[id], amount));
        else
          enough.emplace(group, amount.there);
  TooSmall found;
  for (const auto& [where, places] : asked) {
    if (places.size() < 2 || enough.contains(where)) continue;
    const auto& has = *model[where.first].find(where.second);
    auto& diagnostic = sink.report(catalog::out_of_range, has.span, schema::info(where.second).name,
                                   "enough for one of the services there", shown(has));
    for (const auto& [place, need] : places)
      if (diagnostic.notes.size() < 3) diagnostic.with_note(place, need);
    found.insert(where);
  }
  return found;
}

/// One container alone must fit on each machine that it runs on; what they need together is a rule of its
/// own.
void check_fits(const Declaration& service, const Declaration& machines, const MachineResource& amount,
                DiagnosticSink& sink) {
  if (!is_too_large(service, machines, amount)) return;
  const auto& need = *service.find(amount.needed);
  const auto& has = *machines.find(amount.there);
  sink.report(catalog::out_of_range, need.span, schema::info(amount.needed).name,
              fmt::format("at most the {} of a machine of `{}`", shown(has), machines.path), shown(need))
      .with_note(has.span, "the machines have this much")
      .with_fix(diagnostics::replacement_fix(need.span, shown(has)));
}

bool is_positive(const model::Value& value) {
  return *value.get<Decimal>() > Decimal{};
}

void check_service(const Model& model, model::DeclId id, const TooSmall& too_small, DiagnosticSink& sink) {
  const auto& service = model[id];
  check_range(service, field::service::cpus, "more than zero", is_positive, sink);
  const auto enough = [](const model::Value& v) { return v.get<model::Bytes>()->count >= 6 << 20; };
  check_range(service, field::service::memory, "6MiB at least, the engine's own minimum", enough, sink);
  check_range(
      service, field::service::pids, "1 at least",
      [](const model::Value& v) { return *v.get<std::int64_t>() >= 1; }, sink);
  check_health(service, sink);
  for (const auto group : groups_of(model, id))
    for (const auto& amount : amounts)
      if (!too_small.contains({group, amount.there})) check_fits(service, model[group], amount, sink);
  const auto place = model::place(service, field::service::on);
  if (model.hosts_of(id).empty() && service.find(field::service::on) != nullptr)
    sink.report(catalog::out_of_range, place, "on", "one host at least", "none");
}

void check_machines(const Declaration& machines, DiagnosticSink& sink) {
  check_range(machines, field::machines::cpus, "more than zero", is_positive, sink);
}

void check_pool(const Model& model, model::DeclId id, DiagnosticSink& sink) {
  check_range(model[id], field::slaves::cpus, "more than zero", is_positive, sink);
  if (model.hosts_of(id).empty() && model[id].find(field::slaves::hosts) != nullptr)
    sink.report(catalog::out_of_range, model::place(model[id], field::slaves::hosts), "hosts",
                "one host at least", "none");
}

/// Warns about a service on one host. Advises more hosts only if the service is known to support them.
void check_single_host(const Model& model, model::DeclId id, DiagnosticSink& sink) {
  using enum model::Replication::Mode;
  if (model.hosts_of(id).size() != 1) return;
  const auto mode = model::replication_of(model, model[id]).mode;
  if (mode == single) return;
  sink.report(catalog::single_host, model::place(model[id], field::service::on), model[id].name)
      .with_hint(
          mode == stateless ? "a second host keeps it running while the first one is repaired"
          : mode == replicated
              ? "it replicates its state, so add hosts; a quorum needs three to survive the loss of one"
              : "set `replication` to \"single\" if only one instance may run, or to \"stateless\" or "
                "\"replicated\" before you add hosts");
}

void report_one_address(const Model& model, const model::Host& first, const model::Host& second,
                        DiagnosticSink& sink) {
  const auto& group = model[second.machines];
  const auto place = model::place(group, field::machines::address);
  auto& report = sink.report(catalog::duplicate_address, place, first.name, second.name, second.address);
  if (first.machines != second.machines) {
    const auto& other = model[first.machines];
    report
        .with_note(model::place(other, field::machines::address), fmt::format("`{}` has it here", other.path))
        .with_hint(fmt::format("`{}` and `{}` calculate the same addresses: let one of them begin elsewhere",
                               other.path, group.path));
    return;
  }
  const auto& readings = group.host_readings;
  if (std::any_of(readings.begin(), readings.end(),
                  [](const auto& reading) { return reading.field == field::machines::address; })) {
    report.with_hint(
        fmt::format("`host.number` is the same for both; an address of its own is written as "
                    "`hosts = {{ \"{}\" = {{ address = \"…\" }} }}`",
                    second.name));
    return;
  }
  const auto network = second.address.substr(0, second.address.rfind('.'));
  report.with_hint("an address that differs reads `host`: \"10.0.0.\\(host.number)\"")
      .with_fix(diagnostics::replacement_fix(place, fmt::format("\"{}.\\(host.number)\"", network)));
}

/// Two machines with one address cannot both be reached; an address that did not evaluate is empty.
void check_addresses(const Model& model, DiagnosticSink& sink) {
  std::map<std::string, const model::Host*> known;
  for (const auto& host : model.hosts) {
    if (host.address.empty() || !model[host.machines].in_use) continue;
    const auto [other, fresh] = known.emplace(host.address, &host);
    if (fresh) continue;
    return report_one_address(model, *other->second, host, sink);
  }
}

}  // namespace

std::vector<model::DeclId> validate(const Model& model, DiagnosticSink& sink) {
  std::vector<model::DeclId> wrong;
  const auto check_all = [&](BlockType kind, auto check_one) {
    for (const auto id : model.of_kind(kind)) {
      DiagnosticSink own;  // counting what all of them reported would take longer with each
      check_one(id, own);
      auto reported = own.sorted();
      if (!reported.empty()) wrong.push_back(id);
      for (auto& diagnostic : reported) sink.add(std::move(diagnostic));
    }
  };
  check_addresses(model, sink);
  const bool left_out = sink.find(catalog::other_language.code) != nullptr;  // lines of a Dockerfile
  check_all(BlockType::image, [&](model::DeclId id, DiagnosticSink& own) {
    if (left_out && !model[id].is_set(field::image::base) && !model[id].is_set(field::image::dockerfile))
      wrong.push_back(id);
    else
      check_image(model[id], own);
  });
  const auto too_small = check_sizes(model, sink);
  check_all(BlockType::service,
            [&](model::DeclId id, DiagnosticSink& own) { check_service(model, id, too_small, own); });
  check_all(BlockType::app, [&](model::DeclId id, DiagnosticSink& own) { check_raw_names(model[id], own); });
  for (const auto id : model.of_kind(BlockType::machines)) check_machines(model[id], sink);
  for (const auto id : model.of_kind(BlockType::slaves)) check_pool(model, id, sink);
  // A block can allow its volume, which is as good as any other then.
  for (const auto id : model.of_kind(BlockType::volume)) {
    if (!check_form(model[id], field::volume::host_path, field::volume::size, catalog::volume_form,
                    "write `host_path = \"/…\"`, a directory of the machine", sink))
      wrong.push_back(id);
    const auto mark = sink.mark();
    check_volume(model[id], sink);
    model::attach_owner(model[id], mark, sink);
  }
  check_all(BlockType::secret, [&](model::DeclId id, DiagnosticSink& own) {
    check_form(model[id], field::secret::file, field::secret::marathon, catalog::secret_form,
               "write `file = \"/etc/…\"` for services and proxies, or `marathon = \"…\"` for apps", own);
  });
  if (!sink.has_errors())  // a warning beside errors would only hide them
    for (const auto id : model.of_kind(BlockType::service)) check_single_host(model, id, sink);
  return wrong;
}

}  // namespace herdc::checks
