#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <map>
#include <set>

#include "compiler/base/text.h"
#include "compiler/checks/reading.h"
#include "compiler/checks/rules.h"
#include "compiler/checks/server_list.h"

namespace herdc::checks {
namespace {

using model::Declaration;
using model::Model;
using model::Value;

struct Masters {
  const Declaration* service;
  const Value* registers;  ///< its MESOS_ZK
  ServerList address;
};

/// Where frameworks and agents look for masters. Those of masters say where they register.
bool names_masters(std::string_view variable) {
  constexpr std::array<std::string_view, 3> names = {"MARATHON_MASTER", "MESOS_MASTER", "MESOS_ZK"};
  return std::find(names.begin(), names.end(), variable) != names.end();
}

std::optional<ServerList> address_in(const std::string& text) {
  if (!text.starts_with("zk://")) return std::nullopt;
  auto servers = servers_in(text);
  return servers.list.empty() ? std::nullopt : std::optional(std::move(servers));
}

class ZooKeeperPaths {
 public:
  ZooKeeperPaths(const Model& model, DiagnosticSink& sink) : model_(model), sink_(sink) {
    for (const auto id : model.of_kind(schema::BlockType::service)) {
      const auto* value =
          domain::is_mesos_master(model[id]) ? domain::env_value(model[id], "MESOS_ZK") : nullptr;
      const auto* text = value == nullptr ? nullptr : value->get<std::string>();
      if (auto address = text == nullptr ? std::nullopt : address_in(*text);
          address && address->behind.size() > 1)
        masters_.push_back({&model[id], value, *std::move(address)});
    }
  }

  /// Others read it, and have the same address: it is reported here only.
  void look_at_outputs(const Masters& masters) {
    const auto output = masters.service->outputs.find("zk");
    if (output == masters.service->outputs.end()) return;
    if (const auto* text = output->second.get<std::string>())
      look_at(*masters.service, "zk", *text, output->second);
  }

  void check() {
    for (const auto& masters : masters_) look_at_outputs(masters);
    for (const auto kind : {schema::BlockType::service, schema::BlockType::app})
      for (const auto id : model_.of_kind(kind))
        each_text(model_[id], [&](std::string_view name, const std::string& text, const Value& value) {
          look_at(model_[id], name, text, value);
        });
  }

 private:
  void look_at(const Declaration& reader, std::string_view name, const std::string& text,
               const Value& value) {
    const auto address = address_in(text);
    if (!address || seen_.contains(text)) return;
    if (address->behind.size() <= 1) {
      seen_.insert(text);
      sink_.report(catalog::zookeeper_path, value.span, name, "it names no path in ZooKeeper")
          .with_note(reader.span, "given to this one, which does not start without")
          .with_hint("such as zk://ops100:2181,ops110:2181,ops120:2181/marathon");
    } else if (name == "zk" || (names_masters(name) && !domain::is_mesos_master(reader))) {
      if (const auto* masters = masters_elsewhere(*address))
        report(*masters, reader, name, text, *address, value);
    }
  }

  /// Those that register in the same ZooKeeper at another path; null when some register at this one.
  const Masters* masters_elsewhere(const ServerList& address) const {
    const Masters* elsewhere = nullptr;
    for (const auto& masters : masters_) {
      const auto& servers = masters.address.list;
      if (std::find_first_of(servers.begin(), servers.end(), address.list.begin(), address.list.end()) ==
          servers.end())
        continue;
      if (masters.address.behind == address.behind) return nullptr;
      elsewhere = &masters;
    }
    return elsewhere;
  }

  void report(const Masters& masters, const Declaration& reader, std::string_view name,
              const std::string& text, const ServerList& address, const Value& value) {
    seen_.insert(text);
    const bool own = masters.service == &reader;
    const auto good = own ? std::string("self.env.MESOS_ZK") : masters.service->path + ".zk";
    auto& report = sink_.report(catalog::zookeeper_path, value.span, name,
                                fmt::format("no master registers at `{}`", address.behind));
    report.with_note(masters.registers->span,
                     fmt::format("`{}` registers at `{}`", masters.service->path, masters.address.behind));
    if (own || masters.service->outputs.contains("zk"))
      report.with_hint(fmt::format("`{}` is always where they are", good))
          .with_fix(diagnostics::replacement_fix(value.span, good));
  }

  const Model& model_;
  DiagnosticSink& sink_;
  std::vector<Masters> masters_;
  std::set<std::string> seen_;  ///< addresses that are reported
};

}  // namespace

/// Who looks for masters at a path where none registers waits for ever, and says so in its log only.
void zookeeper_paths(const Model& model, DiagnosticSink& sink) {
  ZooKeeperPaths(model, sink).check();
}

}  // namespace herdc::checks
