#include "compiler/backend/docker/port_conflicts.h"

#include <fmt/format.h>

#include <map>
#include <set>
#include <string_view>

#include "compiler/model/ports.h"

namespace herdc::docker {
namespace {

namespace field = schema::field;
using model::HostId;

struct Claim {
  std::string by;       ///< "service `zookeeper`"
  std::string another;  ///< how to write another number
  model::TakenPort port;
  Span span;
  Span block;
  bool own = true;  ///< written in the block itself, not in a component of another file
};

constexpr std::string_view of_service = "`host_port` port";

class Claims {
 public:
  Claims(const model::Model& model, DiagnosticSink& sink) : model_(model), sink_(sink) {
    for (const auto id : model.of_kind(schema::BlockType::proxy)) proxies_.insert(model[id].path);
  }

  void add_service(model::DeclId id) {
    const auto& service = model_[id];
    const bool proxy = proxies_.contains(service.path);
    const Claim claim{fmt::format("{} `{}`", proxy ? "proxy" : "service", service.name),
                      proxy ? "`port` (of `tls`, for HTTPS)" : std::string(of_service),
                      {},
                      {},
                      service.span};
    for (const auto& [name, value] : model::map(service, field::service::ports))
      for (const auto host : model_.hosts_of(id))
        if (!add_port(claim, service, value, host)) break;  // one report for all machines
  }

 private:
  bool add_port(Claim claim, const model::Declaration& service, const model::Value& value, HostId host) {
    auto port = model::taken_port(model_, service, value, host);
    if (!port) return false;
    claim.port = std::move(*port);
    claim.span = value.span;
    claim.own = value.span.file == claim.block.file;
    return add(host, claim);
  }

  bool add(HostId host, const Claim& claim) {
    for (const auto& earlier : claims_[{host, claim.port.number}])
      if (model::meet(earlier.port, claim.port)) {
        // A component's own port is right for most, so the other one is more likely the mistake.
        const auto &here = claim.own || !earlier.own ? claim : earlier,
                   &there = &here == &claim ? earlier : claim;
        const bool neither =
            !here.own && !there.own;  // both are made from it, and nobody edits the component
        sink_
            .report(catalog::port_taken, neither ? here.block : here.span,
                    fmt::format("{}/{}", claim.port.number, claim.port.protocol), model_.hosts[host].name)
            .with_label("by " + here.by)
            .with_note(neither ? there.block : there.span, "and here by " + there.by)
            .with_hint(fmt::format("give one of them another {}", here.another))
            .with_hint(here.block == there.block && here.another == of_service && claim.port.protocol == "tcp"
                           ? fmt::format("where one is for UDP, write `\"{}/udp\"`", claim.port.number)
                           : "");
        return false;
      }
    claims_[{host, claim.port.number}].push_back(claim);
    return true;
  }

  const model::Model& model_;
  DiagnosticSink& sink_;
  std::set<std::string_view> proxies_;  ///< the container of one is a service of its path
  std::map<std::pair<HostId, std::int64_t>, std::vector<Claim>> claims_;
};

}  // namespace

void check_port_conflicts(const model::Model& model, DiagnosticSink& sink) {
  Claims claims(model, sink);
  for (const auto id : model::sound_of_kind(model, schema::BlockType::service)) claims.add_service(id);
}

}  // namespace herdc::docker
