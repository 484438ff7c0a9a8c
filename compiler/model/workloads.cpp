#include "compiler/model/workloads.h"

#include <algorithm>

#include "compiler/model/build_options.h"
#include "compiler/model/host_layout.h"
#include "compiler/model/host_paths.h"
#include "compiler/model/official_images.h"
#include "compiler/support/base/decimal.h"

namespace herdc::model {

std::optional<TakenPort> taken_port(const Model& model, const Declaration& service, const Value& entry,
                                    HostId host) {
  const auto network = ServiceView(service).network();
  const PortView port(entry);
  if (!port.listen() || port.publish() == false || network == "none") return std::nullopt;
  // In the host network, a process listens on all addresses by default.
  const auto fallback = network == "host" ? std::string(everywhere) : model.hosts[host].address;
  const auto first = port.host_port().value_or(*port.listen());
  return TakenPort{*port.protocol(), first, first + port.last().value_or(*port.listen()) - *port.listen(),
                   port.address().at(host).value_or(fallback)};
}

bool ports_conflict(const TakenPort& left, const TakenPort& right) {
  return left.protocol == right.protocol && left.number <= right.last && right.number <= left.last &&
         (left.address == right.address || left.address == everywhere || right.address == everywhere);
}

std::optional<std::int64_t> loopback_port_in(std::string_view text) {
  for (const std::string_view name : {"localhost:", "127.0.0.1:"}) {
    const auto at = text.find(name);
    if (at == std::string_view::npos) continue;
    const auto rest = text.substr(at + name.size());
    return parse_integer(rest.substr(0, rest.find_first_not_of("0123456789")));
  }
  return std::nullopt;
}

const Map::value_type* find_port_by_number(const Declaration& service, schema::FieldId id,
                                           std::int64_t number) {
  for (const auto& entry : as<ServiceView>(service).ports().items()) {
    if (Typed<std::int64_t>(PortView(entry.second)->find(id)) == number) return &entry;
  }
  return nullptr;
}

std::vector<ProbedPort> probed_ports(const Declaration& service) {
  std::vector<ProbedPort> ports;
  for (const auto word : as<ServiceView>(service).health().command()) {
    if (const auto number = loopback_port_in(*word)) ports.push_back({*number, word.raw()});
  }
  return ports;
}

std::string docker_volume_name(const Model& model, const Declaration& declaration) {
  const auto volume = as<VolumeView>(declaration);
  if (!volume || volume.host_path() || volume.size()) return "";
  if (volume.external()) return volume.external().name().value_or(volume->name);
  const auto environment = model.environment.empty() ? "" : "-" + model.environment;
  return model[model.cluster].name + environment + "_" + volume->name;
}

bool is_data_volume(const Declaration& volume) {
  const auto path = as<VolumeView>(volume).host_path();
  return !path || (path.is_set() && !is_server_storage(path.uniform().value_or("")));
}

std::string volume_type(const Declaration& volume) {
  const auto view = as<VolumeView>(volume);
  const auto path = view.host_path().uniform().value_or("");
  return view.type().value_or(is_time_zone_file(path)   ? "file"
                              : path.ends_with(".sock") ? "socket"
                                                        : "directory");
}

void mount_sockets_read_only(Model& model) {
  const auto replace = [](Value& value, auto contents) {
    const auto key = value.key;
    value = make_shared_value(std::move(contents), value.span);
    value.key = key;
  };
  for (const auto id : valid_of_kind(model, schema::BlockType::service)) {
    auto& fields = model.declarations[id].fields;
    if (fields.find(schema::field::service::mounts) == nullptr) continue;
    auto& written = fields.at(schema::field::service::mounts);
    auto mounts = *written.get<Map>();
    for (auto& [target, mount] : mounts) {
      const auto& volume = model[*MountView(&mount).volume()];
      if (volume_type(volume) != "socket") continue;
      auto record = *mount.get<Record>();
      for (auto& [field, value] : record.fields) {
        if (field == schema::field::mount::read_only) value = Value{true, volume.span};
      }
      replace(mount, std::move(record));
    }
    replace(written, std::move(mounts));
  }
}

bool is_gated(ServiceView service) {
  const auto upgrade = service.upgrade();
  return upgrade.gate().exists() || upgrade.members().exists() || upgrade.image().exists();
}

std::optional<Decimal> batch_fraction(AnyView size) {
  const auto text = size.text().value_or("");
  if (!text.ends_with('%')) return std::nullopt;
  const auto percent = Decimal::parse(text.substr(0, text.size() - 1)).value_or(Decimal{});
  const auto fraction = Decimal::from_millionths(percent.millionths() / 100);
  if (fraction <= Decimal{} || percent.millionths() > 100 * Decimal::scale) return std::nullopt;
  return fraction;
}

std::int64_t batch_size_of(AnyView size, std::int64_t instances) {
  const auto fraction = batch_fraction(size);
  const auto count =
      fraction ? instances * fraction->millionths() / Decimal::scale : size.as<std::int64_t>().value_or(1);
  return std::max<std::int64_t>(1, count);
}

Decimal minimum_health_capacity(AppView app) {
  const auto size = app.upgrade().batch_size();
  if (!size) return Decimal::from_millionths(Decimal::scale);
  // A percentage does not depend on `instances`, so it also holds after the app is scaled on its scheduler.
  if (const auto fraction = batch_fraction(size)) {
    return Decimal::from_millionths(Decimal::scale - fraction->millionths());
  }
  const auto instances = std::clamp<std::int64_t>(*app.instances(), 1, Decimal::scale);
  const auto healthy = std::max<std::int64_t>(0, instances - batch_size_of(size, instances));
  // Schedulers round the number of healthy tasks up, so the fraction is rounded down.
  return Decimal::from_millionths(healthy * Decimal::scale / instances);
}

std::vector<std::vector<HostMount>> mounts_by_host(const Model& model) {
  std::vector<std::vector<HostMount>> result(model.hosts.size());
  for (const auto service : all<ServiceView>(model)) {
    for (const auto& [target, mount] : service.mounts()) {
      const auto path = as<VolumeView>(model, mount.volume()).host_path();
      const auto name = docker_volume_name(model, model[*mount.volume()]);
      for (const auto host : service.on()) {
        result[host->index].push_back({model.id_of(service), *mount.volume(), path.at(*host).value_or(name),
                                       target, mount.read_only().is_true(), mount.span()});
      }
    }
  }
  return result;
}

std::vector<const Declaration*> image_ancestry(const Model& model, const Value* image) {
  std::vector<const Declaration*> images;
  for (auto next = as<ImageView>(model, Typed<DeclId>(image));
       next && std::ranges::count(images, &*next) == 0; next = as<ImageView>(model, next.base())) {
    images.push_back(&*next);
  }
  return images;
}

// Before `declare_inline_bases`, a reference can be a string.
static DeclId id_of_reference(View reference) {
  return AnyView(reference.raw()).as<DeclId>().value_or(DeclId{});
}

std::vector<DeclId> image_lineage(const Model& model, const Declaration& workload) {
  const auto job = as<JobView>(workload);
  return image_lineage(model, id_of_reference(job ? job.image() : Workload(workload).image()));
}

std::vector<DeclId> image_lineage(const Model& model, DeclId image) {
  std::vector<DeclId> ids;
  ids.reserve(4);
  for (auto id = image; id.valid() && std::ranges::count(ids, id) == 0;) {
    ids.push_back(id);
    const auto from = model.dockerfile_bases.find(id);
    id = from != model.dockerfile_bases.end() ? from->second
                                              : id_of_reference(as<ImageView>(model[id]).base());
  }
  return ids;
}

std::map<std::string, Span> init_variables(const Model& model, const Declaration& workload) {
  std::map<std::string, Span> names;
  for (const auto id : image_lineage(model, workload)) {
    const auto image = as<ImageView>(model[id]);
    for (const auto name : image ? image.init_env() : as<BaseView>(model[id]).init_env()) {
      names.emplace(*name, name.span());
    }
  }
  // A `base` with its own list replaces that of the table.
  const auto official = official_database(model, workload);
  if (official && !as<BaseView>(model[image_lineage(model, workload).back()]).init_env().exists()) {
    for (const auto& name : official->facts->init_env) names.emplace(name, official->span);
  }
  return names;
}

std::map<std::string, ExternalInitVariable> external_init_variables(const Model& model,
                                                                    const Declaration& workload) {
  std::map<std::string, ExternalInitVariable> variables;
  for (const auto id : image_lineage(model, workload)) {
    const auto image = as<ImageView>(model[id]);
    const auto entries = image ? image.external_init_env() : as<BaseView>(model[id]).external_init_env();
    for (const auto& [name, location] : entries) {
      variables.emplace(name, ExternalInitVariable{*location, location.span()});
    }
  }
  return variables;
}

std::map<std::string, CheckView> checks_of(const Model& model, const Declaration& workload) {
  std::map<std::string, CheckView> checks;
  for (const auto& [name, check] : as<ServiceView>(workload).checks()) checks.emplace(name, check);
  for (const auto id : image_lineage(model, workload)) {
    for (const auto& [name, check] : as<ImageView>(model[id]).checks()) checks.emplace(name, check);
  }
  return checks;
}

View unauthenticated(const Model& model, const Declaration& declaration) {
  const auto workload = as<Workload>(declaration);
  if (!workload) return {};
  for (const auto id : image_lineage(model, declaration)) {
    if (const auto field = as<ImageView>(model[id]).unauthenticated(); field.exists()) {
      return field.is_true() ? View(field) : View();
    }
  }
  // Nomad's servers name the secret of their ACLs in this output.
  return declaration.outputs.contains("token") ? View() : View(workload.provides());
}

std::optional<dockerfile::ImageName> name_of_base(const Declaration& declaration) {
  const BaseView base(declaration);
  if (base->is_inline) return *dockerfile::parse_image_name(base->path);
  if (!base.repository() || !base.tag()) return std::nullopt;
  return dockerfile::ImageName{*base.repository(), *base.tag(), ""};
}

std::string digest_for(const Model& model, const dockerfile::ImageName& name) {
  const auto pin = model.pins.digests.find(name.text());
  return !name.digest.empty() ? name.digest : pin == model.pins.digests.end() ? "" : pin->second;
}

const ImageSettings* settings_of(const Model& model, DeclId base) {
  const auto name = model[base].kind == schema::BlockType::base ? name_of_base(model[base]) : std::nullopt;
  if (!name) return nullptr;
  const auto known = model.pins.verdicts.find(name->repository + "@" + digest_for(model, *name));
  if (known == model.pins.verdicts.end()) return nullptr;
  for (const auto& [platform, inspection] : known->second) {
    if (inspection.is_available && inspection.settings) return &*inspection.settings;
  }
  return nullptr;
}

static bool writes_data(const Model& model, Workload workload) {
  for (const auto& [target, mount] : workload.mounts()) {
    if (mount.volume() && !mount.read_only().is_true() && is_data_volume(model[*mount.volume()])) return true;
  }
  return false;
}

Replication replication_of(const Model& model, const Declaration& workload) {
  auto declared = Workload(workload).replication();
  for (const auto id : image_lineage(model, workload)) {
    if (declared) break;
    const auto image = as<ImageView>(model[id]);
    declared = image ? image.replication() : as<BaseView>(model[id]).replication();
    // An image that is stateless says nothing about a volume that the workload adds.
    if (declared == "stateless" && writes_data(model, Workload(workload))) return {};
  }
  using enum Replication::Mode;
  if (!declared) {
    const auto official = official_database(model, workload);
    if (!official || has_configured_replicas(workload, *official->facts)) return {};
    return {single, official->span};
  }
  const std::map<std::string, Replication::Mode> modes = {{"stateless", stateless},
                                                          {"replicated", replicated},
                                                          {"single", single},
                                                          {"shared", shared},
                                                          {"independent", independent}};
  return {modes.at(*declared), declared.span()};
}

bool share_a_host(const Model& model, DeclId one, DeclId other) {
  auto hosts = model.hosts_of(one);
  std::ranges::sort(hosts);
  return std::ranges::any_of(model.hosts_of(other),
                             [&](HostId host) { return std::ranges::binary_search(hosts, host); });
}

}  // namespace herdc::model
