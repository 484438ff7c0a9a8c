#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "compiler/model/model.h"

namespace herdc::model {

/// A host port that the container of a service occupies.
struct TakenPort {
  std::string protocol;  ///< "tcp"
  std::int64_t number;
  std::string address;  ///< `everywhere` if it is bound to all addresses.
};
constexpr std::string_view everywhere = "0.0.0.0";

/// Returns the port that `entry` of the service's `ports` occupies on `host`. Returns std::nullopt if the
/// entry has no `listen` or the network is "none".
std::optional<TakenPort> taken_port(const Model& model, const Declaration& service, const Value& entry,
                                    HostId host);
/// Returns whether two ports conflict: they have the same protocol and number on overlapping addresses.
bool meet(const TakenPort& left, const TakenPort& right);

/// Returns the port in a loopback address, such as 3306 for "mysql://localhost:3306/shop".
std::optional<std::int64_t> own_port_in(std::string_view text);
/// Returns the entry of the service's `ports` whose field `id` (`listen` or `host_port`) is `number`, or
/// null.
const Map::value_type* port_by(const Declaration& service, schema::FieldId id, std::int64_t number);

/// A loopback port that is mentioned in an argument of a health check.
struct AskedPort {
  std::int64_t number;
  const Value* word;
};
/// Returns the loopback ports that the service's health check connects to.
std::vector<AskedPort> asked_ports(const Declaration& service);

}  // namespace herdc::model
