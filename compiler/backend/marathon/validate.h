#pragma once

#include <map>
#include <vector>

#include "compiler/backend/marathon/app_builder.h"

namespace herdc::marathon {

/// Validates the app definition against the API schema: types, ranges, required fields and versions.
void validate_fields(const AppBuilder& builder);

/// Applies the rules of Marathon's own validation that the schema cannot express. They run on the finished
/// definition, so they also cover `marathon { … }`. The definition must have passed `validate_fields`.
void validate_app(const AppBuilder& builder);

// The parts of `validate_app` that have their own files.
void check_constraints(const AppBuilder& builder);
void check_container(const AppBuilder& builder);
void check_ip_per_task(const AppBuilder& builder);
void check_secrets(const AppBuilder& builder);
void check_required_ports(const AppBuilder& builder);
void check_volumes(const AppBuilder& builder);
void check_external_volumes(const AppBuilder& builder);
void check_fetches(const AppBuilder& builder);
void check_offers(const AppBuilder& builder);

/// Reports features, roles and networks that the app's Marathon service is not configured for. Does nothing
/// if the cluster does not declare that service. The definition must have passed `validate_app`.
void check_marathon_support(const AppBuilder& builder);

/// Returns the member `kind` ("persistent" or "external") of the first volume that has it, or null.
const Document* find_volume(const Document& app, std::string_view kind);

/// Returns whether Mesos runs an entry of `healthChecks`. It runs only the first such entry.
bool is_mesos_check(const Document& check);

/// Reports that Marathon's validation would reject the value at `span` (HERD6313).
diagnostics::Diagnostic& report_rejection(const AppBuilder& builder, Span span, std::string_view reason);

/// A service port that an app requests. Load balancers listen on it.
struct ServicePortClaim {
  std::int64_t port;
  std::string app;
  bool fixed;  ///< it is a fixed host port, which Marathon also uses as the service port
  Span span;
};
/// Returns the service ports in an app's definition, except those that Marathon assigns.
std::vector<ServicePortClaim> service_port_claims(const AppBuilder& app);

/// An external volume that only one app may mount.
struct VolumeClaim {
  std::string name;
  Span span;
};
/// Returns the external volumes in an app's definition, except those that are shared.
std::vector<VolumeClaim> volume_claims(const AppBuilder& app);

/// The check for conflicts between apps. It does not keep their definitions, which are large.
class CrossAppCheck {
 public:
  explicit CrossAppCheck(DiagnosticSink& sink) : sink_(sink) {}
  /// Registers an app and reports its service ports that an earlier app already claims.
  void add(const model::Declaration& app, const std::vector<ServicePortClaim>& claims);
  /// Reports the volumes that are already claimed.
  void add_volumes(const std::vector<VolumeClaim>& claims);
  /// Reports apps whose ID is also that of a group. Call this after all apps are added.
  void check_groups() const;

 private:
  DiagnosticSink& sink_;
  std::map<std::int64_t, ServicePortClaim> claims_;  ///< by service port
  std::map<std::string, Span> volumes_;              ///< by name
  std::vector<const model::Declaration*> apps_;
};

/// Returns the syntax error in a `java.util.regex` pattern, such as "a `[` is not closed", or "" if it finds
/// none.
std::string_view validate_java_regex(std::string_view expression);

/// Returns whether an unbounded repetition contains another one, which can make a backtracking matcher take
/// exponential time.
bool has_nested_repetition(std::string_view expression);

/// Returns the array of ports that `portIndex` refers to, which depends on the network and the version.
const Document::Array& ports_of(const Document& document);

}  // namespace herdc::marathon
