#include "tools/deploy/planner/json_record.h"

#include <fmt/format.h>

#include <algorithm>

#include "compiler/support/base/json.h"
#include "compiler/support/base/text.h"
#include "tools/deploy/planner/snapshot.h"

namespace herdc::deploy {
namespace {

using ledger::Entry;
using ledger::Kind;
using ServiceOnHost = std::pair<std::string, std::string>;

/// Returns the ledger of one of the `versions`, or an empty one if it cannot be known.
ledger::Ledger ledger_of_version(const json::Value& version) {
  const auto snapshot = parse_snapshot(json::write_line(version));
  // The volumes of that environment had other names than a compilation would give them.
  if (!snapshot || snapshot->sources.choices.environment == model::default_environment) return {};
  const auto& sources = snapshot->sources;
  const auto files = open_sources(sources);
  const auto compilation = compile_deployed({.project = *files,
                                             .standard = pipeline::standard_library(),
                                             .entry = sources.entry,
                                             .choices = sources.choices});
  if (!compilation) return {};
  for (const auto& cluster : compilation->clusters) {
    const auto& model = cluster.model;
    if (model[model.cluster].name == version.text_at("cluster")) return ledger::ledger_of(model);
  }
  return {};
}

class JsonMigration {
 public:
  JsonMigration(const json::Value& old, const Deployment& cluster, const HostReports& reports)
      : old_(old), cluster_(cluster), reports_(reports) {
    for (const auto* member : {"placements", "data"}) {
      for (const auto& item : old.items_at(member)) {
        const auto volumes = item.texts_at("volumes");
        volumes_[{item.text_at("service"), item.text_at("host")}].insert(volumes.begin(), volumes.end());
      }
    }
    for (const auto& item : old.items_at(old.member("placements") != nullptr ? "placements" : "data")) {
      placements_.emplace(item.text_at("service"), item.text_at("host"));
    }
  }

  ledger::Ledger run() && {
    for (const auto& version : old_.items_at("versions")) add_version(version);
    for (const auto& [place, volumes] : volumes_) add_volumes(place.first, place.second, volumes);
    for (const auto& data : old_.items_at("app_data")) add_app_data(data);
    add_used_intent();
    return std::move(ledger_);
  }

 private:
  void add_version(const json::Value& version) {
    const auto listed = version.texts_at("names");
    const Names deployed(listed.begin(), listed.end());
    for (const auto& entry : ledger_of_version(version)) {
      if (entry.kind == Kind::previous || entry.kind == Kind::allow) continue;  // they may be unused
      const bool has_arrived =
          entry.host.empty() || entry.is_on_scheduler() || placements_.contains({entry.workload, entry.host});
      if (deployed.contains(entry.workload) && has_arrived) ledger_.insert(entry);
    }
  }

  void add_workload(const std::string& name, bool is_app) {
    if (ledger::find_workload(ledger_, name) != nullptr) return;
    const auto* declared = ledger::find_workload(cluster_.ledger, name);
    if (declared != nullptr && (declared->subject == "app") == is_app) {
      ledger_.insert(*declared);
    } else {
      ledger_.insert({.workload = name, .kind = Kind::workload, .subject = is_app ? "app" : "service"});
    }
  }

  void add_volumes(const std::string& service, const std::string& host, const Names& volumes) {
    if (ledger::runs_on(ledger_, service, host)) return;
    add_workload(service, false);
    const auto machine = std::ranges::find(cluster_.hosts, host, &Deployment::Host::name);
    const auto address = machine == cluster_.hosts.end() ? "" : machine->address;
    const bool is_confirmed = placements_.contains({service, host});
    if (is_confirmed) {
      ledger_.insert({.workload = service, .kind = Kind::host, .host = host, .value = address});
    }
    for (const auto& volume : volumes) {
      if (volume.starts_with('/')) continue;  // an anonymous volume goes with its container
      const auto* mount = find_mount(service, host, volume);
      ledger_.insert({.workload = service,
                      .kind = is_confirmed ? Kind::data : Kind::unconfirmed,
                      .subject = mount == nullptr ? volume : mount->target,
                      .host = host,
                      .value = mount == nullptr ? volume : mount->storage,
                      .name = volume});
    }
  }

  const MountReport* find_mount(const std::string& service, const std::string& host,
                                const std::string& volume) const {
    if (!reports_.contains(host)) return nullptr;
    for (const auto* mount : reports_.at(host).all<MountReport>()) {
      if (mount->service == service && mount->resource == volume) return mount;
    }
    return nullptr;
  }

  void add_app_data(const json::Value& data) {
    const auto volume = data.text_at("volume"), location = data.text_at("location");
    const auto colon = location.find(':');
    const Entry entry{.workload = data.text_at("app"),
                      .kind = Kind::data,
                      .subject = volume,
                      .host = location.substr(0, colon),
                      .value = location.substr(colon + 1),
                      .name = volume,
                      .site = data.text_at("site")};
    const auto is_same = [&](const Entry& known) { return known.location() == entry.location(); };
    if (std::ranges::any_of(ledger::entries_of(ledger_, entry.workload, Kind::data), is_same)) return;
    add_workload(entry.workload, true);
    ledger_.insert(entry);
  }

  /// A statement counts as used only while the source keeps it, so those of the source are enough.
  void add_used_intent() {
    const auto listed = old_.texts_at("used_intent");
    const Names used(listed.begin(), listed.end());
    for (const auto& relocation : cluster_.intent.relocations) {
      if (!used.contains(relocation.text())) continue;
      for (const auto& location : relocation.from) {
        ledger_.insert(ledger::previous_entry(relocation, location));
      }
    }
    for (const auto& one : cluster_.intent.suppressions) {
      if (!used.contains(fmt::format("allow {} in {}: {}", one.code, one.declaration, one.reason))) continue;
      for (const auto& entry : cluster_.ledger) {
        if (entry == ledger::allow_entry(entry.workload, one)) ledger_.insert(entry);
      }
    }
  }

  const json::Value& old_;
  const Deployment& cluster_;
  const HostReports& reports_;
  std::map<ServiceOnHost, Names> volumes_;
  std::set<ServiceOnHost> placements_;  ///< any host could add itself to `data`, but not to these
  ledger::Ledger ledger_;
};

bool is_unlocated(const Entry& entry) {
  return entry.is_data() && !entry.is_on_scheduler() && entry.subject == entry.name &&
         entry.value == entry.name;
}

/// Returns the storage of the volume of `data` in the `lines` of its host, or else its present value.
std::string listed_storage(const Entry& data, const std::vector<std::string>& lines,
                           const ledger::Ledger& next) {
  const auto prefix = fmt::format("{} {} ", data.workload, data.name);
  auto storage = data.value;
  for (const auto& line : lines) {
    if (!line.starts_with(prefix)) continue;
    storage = line.substr(prefix.size());
    const auto is_mounted = [&](const Entry& entry) {
      return entry.is_data() && entry.host == data.host && entry.value == storage;
    };
    if (std::ranges::any_of(next, is_mounted)) break;
  }
  return storage;
}

}  // namespace

bool is_json_record(std::string_view text) {
  return !is_from_later_herdc(text) && text.substr(text.find('\n') + 1).starts_with('{');
}

Result<Record> migrate_json_record(std::string_view text, const Deployment& cluster,
                                   const HostReports& reports) {
  const auto envelope = open_record(text);
  if (!envelope) return envelope.failure();
  const auto old = json::parse(envelope->body);
  if (!old) return Failure{"the record of the last deployment has an invalid line"};

  Record record{.serial = envelope->serial, .ledger = JsonMigration(*old, cluster, reports).run()};
  for (const auto& holder : old->items_at("secrets")) {
    const auto names = holder.texts_at("names");
    record.secrets[holder.text_at("host")].insert(names.begin(), names.end());
  }
  return parse_record(write_record(record));  // which validates the names
}

Names hosts_with_unlocated_volumes(const Record& record) {
  Names hosts;
  for (const auto& entry : record.ledger) {
    if (is_unlocated(entry)) hosts.insert(entry.host);
  }
  return hosts;
}

Record locate_volumes(const Record& record, const std::string& host, std::string_view listing,
                      const ledger::Ledger& next) {
  const auto lines = split(listing, "\n");
  auto located = record;
  located.ledger.clear();
  for (auto entry : record.ledger) {
    if (entry.host == host && is_unlocated(entry)) entry.value = listed_storage(entry, lines, next);
    located.ledger.insert(std::move(entry));
  }
  return parse_record(write_record(located)) ? located : record;
}

}  // namespace herdc::deploy
