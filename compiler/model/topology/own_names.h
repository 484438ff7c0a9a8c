#pragma once

#include <set>
#include <string>

#include "compiler/model/views.h"

/// The DNS names that lead into the cluster, as far as its source shows. docs/reference/dns.md lists most.
namespace herdc::topology {

/// Returns the host that is called `name`, with or without the cluster's domain, or null.
const model::Host* host_named(const model::Model& model, const std::string& name);

/// Returns whether the lowercase `name` is that of a proxy, or a host name of one of its routes.
bool is_name_of_proxy(const model::Model& model, model::ProxyView proxy, const std::string& name);

/// Returns the addresses that the lowercase `name` may resolve to, or nothing if it is not one of the
/// cluster's names. A host without an address is represented by its name.
///
/// Covers hosts, the names in their addresses, services, apps, routes, `record` blocks and Mesos-DNS. A name
/// counts even without a `dns` block, because another server may publish it.
std::set<std::string> addresses_of_name(const model::Model& model, const std::string& name);

}  // namespace herdc::topology
