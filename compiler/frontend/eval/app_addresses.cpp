// The address of an app's port. It does not depend on the reader, because a `let` or an `output` has none.
// checks/app_clients.cpp reports the readers that cannot reach it.

#include <fmt/format.h>

#include <algorithm>

#include "compiler/frontend/eval/access.h"
#include "compiler/frontend/eval/fields.h"
#include "compiler/frontend/eval/hosts.h"
#include "compiler/model/apps.h"
#include "compiler/model/topology/engines/kubernetes.h"
#include "compiler/model/topology/routes.h"

namespace herdc::sema {
namespace {

/// A port of a proxy that forwards its connections to the tasks of an app.
struct ProxyListener {
  DeclId proxy;
  std::int64_t number;
  model::Value allow_from;  ///< `none` if all clients may connect
};

class AppAddressFinder {
 public:
  AppAddressFinder(Evaluator& ev, model::PortView port, Span span, const Frame& frame)
      : ev_(ev),
        port_(port),
        app_(port->owner),
        cluster_(ev.instances().cluster_of(app_)),
        span_(span),
        frame_(frame) {}

  /// Returns the one address, or with `as_list` one for each host of the proxy.
  EvalResult find(bool as_list) {
    const auto listener = find_listener();
    const auto kubernetes = listener ? DeclId{} : only_kubernetes();
    if (has_failed_) return std::nullopt;
    if (!listener && !kubernetes.valid()) return report_missing_listener();

    const auto hosts = !listener ? std::vector{service_name(kubernetes)}
                       : as_list ? addresses_of(listener->proxy)
                                 : std::vector{single_address_of(listener->proxy)};
    const auto number = listener ? listener->number : service_number();
    if (has_failed_) return std::nullopt;

    auto& address = ev_.features().app_addresses[{app_, port_->key}];
    address.provider = listener ? listener->proxy : kubernetes;
    if (listener) {
      address.allow_from = listener->allow_from;
      ev_.record_read(listener->proxy, span_);
    }
    ev_.record_address_use(app_, span_, port_->key);

    model::List endpoints;
    for (const auto& host : hosts) {
      const auto endpoint = fmt::format("{}:{}", host, number);
      address.endpoints.insert(endpoint);
      endpoints.push_back(Value{endpoint, span_});
    }
    return as_list ? model::make_shared_value(std::move(endpoints), span_) : endpoints.front();
  }

 private:
  /// Evaluates something of the instance `id`. The reader does not inherit its dependencies, such as the
  /// other targets of a proxy. Returns `none` after an error.
  Value in_context_of(DeclId id, const Evaluator::Compute& compute) {
    Dependencies ignored;
    const ScopedContext scope(ev_, root_context(ev_, id, ignored));
    const auto value = compute();
    has_failed_ |= !value;
    return value.value_or(Value{});
  }

  Value field_of(DeclId id, schema::FieldId field) {
    return in_context_of(id, [&] { return evaluate_field(ev_, id, field, span_); });
  }

  std::string text_of(const Value& value) {
    const auto* text = value.get<std::string>();
    has_failed_ |= text == nullptr;  // a required field is missing, which lowering reports
    return text == nullptr ? "" : *text;
  }

  std::string name_of(DeclId id) {
    return text_of(in_context_of(id, [&] { return Value{emitted_name(ev_, id), span_}; }));
  }

  /// Returns the instances of `kind` in the app's cluster, sorted by path. Those at the top level of a
  /// library are only offers.
  std::vector<DeclId> declared(schema::BlockType kind) const {
    std::vector<DeclId> found;
    for (DeclId id{0}; id.index < ev_.instances().declared_count(); ++id.index) {
      const auto& instance = ev_.instance(id);
      const bool is_in_use = instance.owner.valid() || !instance.decl->module->is_library();
      if (instance.kind() == kind && is_in_use && ev_.instances().cluster_of(id) == cluster_) {
        found.push_back(id);
      }
    }
    std::ranges::sort(found, {}, [&](DeclId id) { return ev_.instance(id).path; });
    return found;
  }

  // Proxies

  /// Prefers the service port, so that a further route to the app does not move its clients.
  std::optional<ProxyListener> find_listener() {
    if (port_.protocol() == "udp") return std::nullopt;
    const auto proxies = declared(schema::BlockType::proxy);
    for (const auto proxy : proxies) {
      if (auto listener = service_port_of(proxy)) return listener;
    }
    for (const auto proxy : proxies) {
      if (auto listener = plain_route_of(proxy)) return listener;
    }
    return std::nullopt;
  }

  static Value value_of(model::View view) { return view ? *view.raw() : Value{}; }

  bool leads_to_port(model::RouteView route) const {
    const auto is_own = [&](model::PortView port) { return port->owner == app_ && port->key == port_->key; };
    return std::ranges::any_of(topology::ports_of(route), is_own);
  }

  /// A `route ":PORT"` replaces the listener of `service_ports`; see backend/haproxy/service_ports.cpp.
  std::optional<ProxyListener> service_port_of(DeclId proxy) {
    if (!port_.service()) return std::nullopt;
    const auto number = *port_.service();
    const auto routes = field_of(proxy, schema::field::proxy::route);
    for (const auto& [label, route] : model::MapView<model::RouteView>(routes)) {
      if (std::ranges::count(topology::patterns_of(label, route), number, &topology::RoutePattern::port) ==
          0) {
        continue;
      }
      if (!leads_to_port(route)) return std::nullopt;
      return ProxyListener{proxy, number, value_of(route.allow_from())};
    }

    const auto service_ports = field_of(proxy, schema::field::proxy::service_ports);
    const model::ServicePortsView selection(service_ports);
    if (!selection) return std::nullopt;
    if (selection.apps() && std::ranges::count(selection.apps().to_vector(), app_) == 0) return std::nullopt;
    return ProxyListener{proxy, number, value_of(selection.allow_from())};
  }

  /// Finds a `route ":PORT"` that leads nowhere else, and asks for no password.
  std::optional<ProxyListener> plain_route_of(DeclId proxy) {
    const auto routes = field_of(proxy, schema::field::proxy::route);
    for (const auto& [label, route] : model::MapView<model::RouteView>(routes)) {
      if (!leads_to_port(route) || topology::targets_of(route).size() > 1 || route.auth()) continue;
      for (const auto& pattern : topology::patterns_of(label, route)) {
        if (pattern.port != 0) return ProxyListener{proxy, pattern.port, value_of(route.allow_from())};
      }
    }
    return std::nullopt;
  }

  std::vector<std::string> addresses_of(DeclId proxy) {
    std::vector<std::string> addresses;
    for (const auto host : hosts_of(ev_, proxy)) {
      ev_.provenance().read(ev_.hosts()[host].span);
      addresses.push_back(text_of(in_context_of(proxy, [&] { return host_address(ev_, host); })));
    }
    has_failed_ |= addresses.empty();  // reported at its `on` field
    return addresses;
  }

  /// Returns the virtual IP of `proxy`, or the address of its only host, or its name in the cluster's DNS.
  std::string single_address_of(DeclId proxy) {
    const auto vip = field_of(proxy, schema::field::proxy::vip);
    if (const auto address = model::VipView(vip).address()) return *address;
    const auto addresses = addresses_of(proxy);
    if (has_failed_) return "";
    if (addresses.size() == 1) return addresses.front();

    const auto domain = field_of(cluster_, schema::field::cluster::domain);
    if (!domain.is_none() && !declared(schema::BlockType::dns).empty()) {
      return name_of(proxy) + "." + text_of(domain);
    }
    const auto& path = ev_.instance(proxy).path;
    report(fmt::format("the proxy `{}` runs on several hosts, which have no common address", path))
        .with_note(declaration_span(ev_, proxy), "the proxy is declared here")
        .with_hint("give the proxy a `vip`, or declare a `dns` block, which gives it a name")
        .with_hint("if the client accepts several servers, use `endpoints`, which has one for each host");
    return "";
  }

  // Kubernetes

  /// Returns the `kubernetes` block if it is the app's only scheduler, and an invalid ID otherwise.
  DeclId only_kubernetes() {
    const auto on = field_of(app_, schema::field::app::on);
    auto schedulers = declared(schema::BlockType::kubernetes);  // the default, or else an error
    if (!on.is_none()) schedulers = model::ListView<model::Typed<DeclId>>(on).to_vector();
    const bool is_only =
        schedulers.size() == 1 && ev_.instance(schedulers.front()).kind() == schema::BlockType::kubernetes;
    return is_only ? schedulers.front() : DeclId{};
  }

  /// The search path of a pod adds the domain of the Kubernetes cluster, which the source does not know.
  /// Source: "DNS for Services and Pods" in the documentation of Kubernetes.
  std::string service_name(DeclId kubernetes) {
    auto name = name_of(app_);
    if (const auto group = field_of(app_, schema::field::app::group); !group.is_none()) {
      name = model::qualified_app_name(text_of(group), name);
    }
    const auto name_space = text_of(field_of(kubernetes, schema::field::kubernetes::namespace_));
    return fmt::format("{}.{}.svc", topology::dns_label(name), name_space);
  }

  std::int64_t service_number() {
    if (port_.service()) return *port_.service();
    if (const auto fixed = topology::fixed_pod_port(port_)) return *fixed;
    const auto ports = field_of(app_, schema::field::app::ports);
    return has_failed_ ? 0 : topology::pod_ports(model::MapView<model::PortView>(ports)).at(port_->key);
  }

  // Errors

  diagnostics::Diagnostic& report(const std::string& reason) {
    has_failed_ = true;
    return ev_.report(frame_, catalog::no_app_address, span_, port_->key, ev_.instance(app_).path, reason);
  }

  std::nullopt_t report_missing_listener() {
    const auto& app = ev_.instance(app_).path;
    const auto proxies = declared(schema::BlockType::proxy);
    const auto add_listener =
        proxies.empty()
            ? std::string("declare a proxy that listens on it: `proxy edge { on = …, service_ports {} }`")
            : fmt::format("add `service_ports {{}}` to the proxy `{}`, or add `{}` to its `apps`",
                          ev_.instance(proxies.front()).path, app);
    if (port_.protocol() == "udp") {
      report("proxies do not forward UDP").with_hint("run the program as a `service`, whose hosts are fixed");
    } else if (!port_.service()) {
      report("it has no service port")
          .with_note(port_.span(), "the port is declared here")
          .with_hint(
              "tasks move between hosts, so a proxy must listen for them; add `service = 10000`, or "
              "another free number, to the port")
          .with_hint(proxies.empty() ? add_listener : "");
    } else {
      report(fmt::format("no proxy forwards its service port {} to it", *port_.service()))
          .with_hint(add_listener);
    }
    return std::nullopt;
  }

  Evaluator& ev_;
  const model::PortView port_;
  const DeclId app_, cluster_;
  const Span span_;
  const Frame& frame_;
  bool has_failed_ = false;  ///< an error has been reported, or lowering will report one
};

}  // namespace

EvalResult app_endpoint(Evaluator& ev, model::PortView port, bool as_list, Span span, const Frame& frame) {
  if (!ev.instances().is_trial(port->owner)) return AppAddressFinder(ev, port, span, frame).find(as_list);
  // No proxy serves the trial instance of an unused component, and only the type of the value matters.
  const Value endpoint{std::string("localhost:1"), span};
  return as_list ? model::make_shared_value(model::List{endpoint}, span) : endpoint;
}

}  // namespace herdc::sema
