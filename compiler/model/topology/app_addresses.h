#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "compiler/model/views.h"
#include "compiler/support/diagnostics/sink.h"

/// What gives the port of an app an address, and what a cluster lacks for that.
namespace herdc::topology {

/// Reads the declarations of one cluster: in the evaluator on demand, and in a check from the model.
class ClusterReader {
 public:
  virtual ~ClusterReader() = default;

  /// Returns the declarations of `kind`, in an order that does not depend on that of the source.
  virtual std::vector<model::DeclId> declared(schema::BlockType kind) = 0;
  /// Returns `none` if the field is not set or has an error.
  virtual model::Value field_of(model::DeclId id, schema::FieldId field) = 0;
  /// Returns the name of a declaration in the source.
  virtual std::string path_of(model::DeclId id) = 0;
  /// Returns the address of each host of a proxy or a group of hosts.
  virtual std::vector<std::string> addresses_of(model::DeclId id) = 0;
};

/// A port of a proxy that forwards its connections to the tasks of an app.
struct ProxyListener {
  model::DeclId proxy;
  std::int64_t number;
  model::Value allow_from;  ///< `none` if the source names no clients
};

/// Finds the listener for a port of an app. Prefers the service port, so that a further route to the app does
/// not move its clients.
std::optional<ProxyListener> find_listener(ClusterReader& cluster, model::PortView port);

/// Returns the `kubernetes` block if it is the only scheduler of `app`, and an invalid ID otherwise.
model::DeclId only_kubernetes(ClusterReader& cluster, model::DeclId app);

/// Returns whether the cluster's DNS servers give each proxy a name.
bool has_proxy_names(ClusterReader& cluster);

/// A place in the source that needs the address of an app.
struct AddressRequest {
  model::DeclId app;
  std::string port = {};    ///< if empty, the first port
  bool is_written = false;  ///< the source already reads the port's `endpoint` or `endpoints`
  bool is_list = false;     ///< it reads `endpoints`, so the proxy needs no single address
  std::string before = {};  ///< the text before the address in a string, such as "http://"
  std::string after = {};   ///< the text after it
};

/// Adds one hint to `diagnostic` for each change that `request` needs. Together, they make it compile.
void explain_app_address(ClusterReader& cluster, const AddressRequest& request,
                         diagnostics::Diagnostic& diagnostic);

}  // namespace herdc::topology
