// Derives the ledger from a model.

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "compiler/model/instances.h"
#include "compiler/model/jobs.h"
#include "compiler/model/ledger/database_entries.h"
#include "compiler/model/ledger/ledger.h"
#include "compiler/model/ledger/local_backups.h"
#include "compiler/model/secret_strings.h"
#include "compiler/model/topology/engines/storage.h"
#include "compiler/model/topology/ensemble.h"
#include "compiler/model/workloads.h"
#include "compiler/support/base/text.h"

namespace herdc::ledger {
namespace {

using model::ServiceView;

/// Returns the number that the container receives for a named port, or "" if it receives none.
std::string port_in_environment(ServiceView service, const std::string& port, model::HostId host) {
  if (const auto value = service.env()[model::port_variable(port)].at(host).text()) return *value;
  const auto listen = service.ports()[port].listen();
  return listen ? std::to_string(*listen) : "";
}

class LedgerBuilder {
 public:
  explicit LedgerBuilder(const model::Model& model) : model_(model) {}

  Ledger run() && {
    for (const auto service : model::all<ServiceView>(model_)) add_service(service);
    const auto mounts = model::mounts_by_host(model_);
    for (std::uint32_t i = 0; i < mounts.size(); ++i) {
      for (const auto& mount : mounts[i]) add_mount(mount, model_.hosts[model::HostId{i}].name);
    }
    for (const auto& launcher : topology::launchers_of(model_)) {
      for (const auto id : launcher.workloads) add_scheduled(launcher, model_[id]);
    }
    for (const auto workload : model::all<model::Workload>(model_)) {
      add_init_variables(workload);
      add_external_init_variables(workload);
      add_suppressions(*workload);
    }
    for (const auto& relocation : model::relocations_of(model_)) {
      for (const auto& location : relocation.from) {
        auto entry = previous_entry(relocation, location);
        entry.span = relocation.span;
        add(std::move(entry));
      }
    }
    mark_local_backups(model_, ledger_);
    return std::move(ledger_);
  }

 private:
  void add(Entry entry) {
    for (auto* column : {&entry.subject, &entry.value, &entry.site}) *column = printable(*column);
    ledger_.insert(std::move(entry));
  }

  // --- Services ---

  void add_service(ServiceView service) {
    const auto id = model_.id_of(service);
    const bool is_job = model_.jobs.contains(id);
    const auto replication = model::replication_of(model_, *service);
    const bool is_single = !is_job && replication.mode == model::Replication::Mode::single;
    add({.workload = service->name,
         .kind = Kind::workload,
         .subject = is_job ? "job" : "service",
         .value = model_[*service.image()].path,
         .name = is_single ? "single" : "",
         .span = service->span});
    for (const auto host : model_.hosts_of(id)) {
      add({.workload = service->name,
           .kind = Kind::host,
           .host = model_.hosts[host].name,
           .value = model_.hosts[host].address,
           .span = service.on().span()});
      add_ports(service, host);
    }
    add_survivors(service);
    add_ordinals(service);
    if (const auto ensemble = topology::ensemble_of(model_, service)) add_ensemble(service, *ensemble);
  }

  void add_ports(ServiceView service, model::HostId host) {
    for (const auto& [name, entry] : service.ports().items()) {
      const auto port = model::taken_port(model_, *service, entry, host);
      if (!port) continue;
      const auto range = port->last == port->number ? "" : fmt::format("-{}", port->last);
      add({.workload = service->name,
           .kind = Kind::port,
           .subject = fmt::format("{}{}/{}", port->number, range, port->protocol),
           .host = model_.hosts[host].name,
           .value = port->address == model::everywhere ? "" : port->address,
           .span = entry.span});
    }
  }

  /// A service without this entry has the only copy of its data on each host.
  void add_survivors(ServiceView service) {
    using enum model::Replication::Mode;
    if (service.mounts().empty()) return;
    const auto mode = model::replication_of(model_, *service).mode;
    const auto add_number = [&](const char* number) {
      add({.workload = service->name, .kind = Kind::survivors, .subject = number, .span = service->span});
    };
    if (mode == shared) {
      add_number("none");
    } else if (mode == replicated || mode == stateless || topology::ensemble_of(model_, service)) {
      add_number("one");
    } else if (model::is_gated(service)) {
      add_number("majority");
    }
  }

  void add_mount(const model::HostMount& mount, const std::string& host) {
    const model::VolumeView volume(model_[mount.volume]);
    if (mount.path.empty() || !model::is_data_volume(*volume)) return;
    add_data({.workload = model_[mount.service].name,
              .kind = Kind::data,
              .subject = mount.container,
              .host = host,
              .value = mount.path,
              .name = volume->name,
              .span = volume.host_path() ? volume.host_path().span() : volume->span,
              .location_spans = {mount.span}},
             volume, mount.read_only);
  }

  /// Adds the entry of a mount. It is no conflict to mark a volume as transient, or to stop writing to it.
  void add_data(Entry entry, model::VolumeView volume, bool is_exempt) {
    if (volume.transient().is_true()) entry.host = entry.value = entry.site = "";
    if (volume.transient().is_true() || is_exempt) entry.kind = Kind::exempt;
    add(std::move(entry));
  }

  // --- Ensembles ---

  void add_ordinals(ServiceView service) {
    const auto ordinals = model_.ordinals.find(service->name);
    if (ordinals == model_.ordinals.end()) return;
    for (const auto& [host, number] : ordinals->second) {
      add({.workload = service->name,
           .kind = Kind::fixed,
           .subject = "host.ordinal",
           .host = host,
           .value = std::to_string(number),
           .name = code_text(catalog::member_id_changed.code),
           .span = service.on().span()});
    }
  }

  void add_ensemble(ServiceView service, const topology::Ensemble& ensemble) {
    std::set<std::string, NaturalLess> members;
    for (const auto host : service.on()) {
      members.insert(model_.hosts[*host].name);
      add_stored_values(service, ensemble, *host);
    }
    add({.workload = service->name,
         .kind = Kind::members,
         .value = fmt::format("{}", fmt::join(members, ",")),
         .span = service.on().span()});
  }

  /// Adds the ID and the ports that a member stores with its data.
  void add_stored_values(ServiceView service, const topology::Ensemble& ensemble, model::HostId host) {
    const auto volume = model::as<model::VolumeView>(model_, service.mounts()[ensemble.data_dir].volume());
    if (!volume) return;
    const auto add_value = [&](const std::string& subject, const std::string& value,
                               const diagnostics::Code& code, Span span) {
      if (value.empty()) return;
      add({.workload = service->name,
           .kind = Kind::fixed,
           .subject = subject,
           .host = model_.hosts[host].name,
           .value = value,
           .name = code_text(code),
           .site = volume.host_path().at(host).value_or(volume->name),
           .span = span,
           .location_spans = {volume.host_path().span()}});
    };
    if (const auto* id = model::env_value(service, ensemble.id_env)) {
      const auto text = model::scalar_text(model::for_host(*id, host));
      add_value(ensemble.id_env, text.value_or(""), catalog::member_id_changed.code, id->span);
    }
    for (const auto& name : ensemble.fixed_ports) {
      const auto port = service.ports()[name];
      add_value("ports." + name, port_in_environment(service, name, host), catalog::fixed_port_changed.code,
                port ? port.span() : service->span);
    }
  }

  // --- Apps, and jobs on schedulers ---

  void add_scheduled(const topology::Launcher& launcher, const model::Declaration& workload) {
    const bool is_app = workload.kind == schema::BlockType::app;
    std::string likeness;
    if (is_app) {
      const auto image = model::AppView(workload).image();
      likeness = image ? model_[*image].path : "any";
    }
    add({.workload = workload.name,
         .kind = Kind::workload,
         .subject = is_app ? "app" : "job",
         .value = likeness,
         .span = workload.span});
    const auto pin = topology::pinned_hosts(workload);
    for (const auto& mount : topology::scheduled_mounts(model_, workload)) {
      Entry entry{.workload = workload.name,
                  .kind = Kind::data,
                  .subject = mount.container,
                  .host = launcher.name,
                  .value = topology::location_of(launcher, workload, mount).storage,
                  .name = mount.volume->name,
                  .site = topology::site_of(model_, launcher),
                  .span = mount.span,
                  .location_spans = topology::site_spans(model_, launcher)};
      entry.location_spans.push_back(mount.volume.host_path().span());
      add_data(entry, mount.volume, !mount.holds_data);
      if (!topology::needs_its_host(model_, workload, mount)) {
        // The app may leave the host to which an earlier version was tied.
        if (is_app && mount.volume.host_path()) add_data(entry, mount.volume, true);
      } else if (!pin.empty()) {
        // This is a second entry, so that the first constraint of an app is no conflict.
        entry.site += ", on " + pin;
        add_data(entry, mount.volume, false);
      }
    }
  }

  // --- Variables that an image reads only once ---

  /// Describes the values that a variable has on any host. Only the scripts know those of secrets.
  std::string describe(model::AnyView variable) const {
    if (!variable) return "unset";
    if (!model::secrets_in(model_, variable).empty()) return "secret";
    return fmt::format("\"{}\"", values_of(variable));
  }

  std::string values_of(model::AnyView variable) const {
    std::set<std::string> values;
    for (const auto value : variable.variants()) values.insert(model::word(model_, *value));
    return fmt::format("{}", fmt::join(values, ","));
  }

  /// `site` is the location of the data that depends on the variable, unless that is a volume.
  void add_variable(model::Workload workload, const std::string& name, const std::string& site) {
    const model::AnyView variable(model::effective_env_value(model_, *workload, name));
    const auto code = code_text(catalog::init_variable_changed.code);
    const auto span = variable ? variable.span() : workload->span;
    const auto value = describe(variable);
    add({.workload = workload->name,
         .kind = Kind::fixed,
         .subject = name,
         .value = value,
         .name = code,
         .site = site,
         .span = span});
    // A variable may be dropped. Its value may also move into a secret, which the script of a service
    // compares.
    if (!variable || (value == "secret" && !workload.is_app() && site.empty())) {
      add({.workload = workload->name, .kind = Kind::exempt, .subject = name, .name = code, .span = span});
    }
  }

  void add_init_variables(model::Workload workload) {
    if (workload.mounts().empty() || model::job_of(model_, *workload)) return;
    for (const auto& [name, declared] : model::init_variables(model_, *workload)) {
      add_variable(workload, name, "");
    }
    for (auto& entry : database_entries(model_, workload)) add(std::move(entry));
  }

  void add_external_init_variables(model::Workload workload) {
    for (const auto& [name, variable] : model::external_init_variables(model_, *workload)) {
      const model::AnyView location(model::effective_env_value(model_, *workload, variable.location));
      if (location) add_variable(workload, name, variable.location + "=" + values_of(location));
    }
  }

  void add_suppressions(const model::Declaration& workload) {
    if (model_.plan_suppressions.empty()) return;
    const auto subjects = model::subjects_of(model_, workload);
    for (const auto& suppression : model_.plan_suppressions) {
      if (std::ranges::count(subjects, suppression.declaration) > 0) {
        add(allow_entry(workload.name, suppression));
      }
    }
  }

  const model::Model& model_;
  Ledger ledger_;
};

}  // namespace

Ledger ledger_of(const model::Model& model) {
  return model.cluster.valid() ? LedgerBuilder(model).run() : Ledger();
}

}  // namespace herdc::ledger
