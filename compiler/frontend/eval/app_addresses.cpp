// The address of an app's port. It does not depend on the reader, because a `let` or an `output` has none.
// checks/app_clients.cpp reports the readers that cannot reach it.

#include <fmt/format.h>

#include <algorithm>

#include "compiler/frontend/eval/access.h"
#include "compiler/frontend/eval/fields.h"
#include "compiler/frontend/eval/hosts.h"
#include "compiler/model/apps.h"
#include "compiler/model/topology/app_addresses.h"
#include "compiler/model/topology/engines/kubernetes.h"

namespace herdc::sema {
namespace {

/// Evaluates the declarations of the cluster of an app.
class LazyClusterReader : public topology::ClusterReader {
 public:
  LazyClusterReader(Evaluator& ev, DeclId app, Span span)
      : ev_(ev), cluster_(ev.instances().cluster_of(app)), span_(span) {}

  /// Sorts them by path. Those at the top level of a library are only offers.
  std::vector<DeclId> declared(schema::BlockType kind) override {
    if (!cluster_.valid()) return {};  // the missing `cluster` block has been reported
    if (kind == schema::BlockType::cluster) return {cluster_};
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

  Value field_of(DeclId id, schema::FieldId field) override {
    return in_context_of(id, [&] { return evaluate_field(ev_, id, field, span_); });
  }

  std::string path_of(DeclId id) override { return ev_.instance(id).path; }

  std::vector<std::string> addresses_of(DeclId id) override {
    std::vector<std::string> addresses;
    for (const auto host : hosts_of(ev_, id)) {
      ev_.provenance().read(ev_.hosts()[host].span);
      addresses.push_back(text_of(in_context_of(id, [&] { return host_address(ev_, host); })));
    }
    has_failed_ |= addresses.empty();  // reported at its `on` field
    return addresses;
  }

 protected:
  /// Evaluates something of the instance `id`. The reader does not inherit its dependencies, such as the
  /// other targets of a proxy. Returns `none` after an error.
  Value in_context_of(DeclId id, const Evaluator::Compute& compute) {
    Dependencies ignored;
    const ScopedContext scope(ev_, root_context(ev_, id, ignored));
    const auto value = compute();
    has_failed_ |= !value;
    return value.value_or(Value{});
  }

  std::string text_of(const Value& value) {
    const auto* text = value.get<std::string>();
    has_failed_ |= text == nullptr;  // a required field is missing, which lowering reports
    return text == nullptr ? "" : *text;
  }

  Evaluator& ev_;
  const DeclId cluster_;
  const Span span_;
  bool has_failed_ = false;  ///< an error has been reported, or lowering will report one
};

class AppAddressFinder : LazyClusterReader {
 public:
  AppAddressFinder(Evaluator& ev, model::PortView port, bool as_list, Span span, const Frame& frame)
      : LazyClusterReader(ev, port->owner, span),
        port_(port),
        app_(port->owner),
        as_list_(as_list),
        frame_(frame) {}

  /// Returns the one address, or with `as_list` one for each host of the proxy.
  EvalResult find() {
    // After a syntax error, the proxy or the cluster's domain may have been dropped.
    if (ev_.symbols().program->broken || !cluster_.valid() || ev_.instance(cluster_).is_broken()) {
      return std::nullopt;
    }
    const auto listener = topology::find_listener(*this, port_);
    const auto kubernetes = listener ? DeclId{} : topology::only_kubernetes(*this, app_);
    if (has_failed_) return std::nullopt;
    if (!listener && !kubernetes.valid()) return report_missing_listener();

    const auto hosts = !listener  ? std::vector{service_name(kubernetes)}
                       : as_list_ ? addresses_of(listener->proxy)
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
    return as_list_ ? model::make_shared_value(std::move(endpoints), span_) : endpoints.front();
  }

 private:
  std::string name_of(DeclId id) {
    return text_of(in_context_of(id, [&] { return Value{emitted_name(ev_, id), span_}; }));
  }

  /// Returns the virtual IP of `proxy`, or the address of its only host, or its name in the cluster's DNS.
  std::string single_address_of(DeclId proxy) {
    const auto vip = field_of(proxy, schema::field::proxy::vip);
    if (const auto address = model::VipView(vip).address()) return *address;
    const auto addresses = addresses_of(proxy);
    if (has_failed_) return "";
    if (addresses.size() == 1) return addresses.front();

    if (topology::has_proxy_names(*this)) {
      return name_of(proxy) + "." + text_of(field_of(cluster_, schema::field::cluster::domain));
    }
    if (has_failed_) return "";  // the domain has an error
    const auto& path = ev_.instance(proxy).path;
    report(fmt::format("the proxy `{}` runs on several hosts, which have no common address", path))
        .with_note(declaration_span(ev_, proxy), "the proxy is declared here")
        .with_hint(
            "alternatively, declare a `dns` block, which gives the proxy a name; or use `endpoints`, which "
            "has an address for each host");
    return "";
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

  diagnostics::Diagnostic& report(const std::string& reason) {
    has_failed_ = true;
    auto& diagnostic = ev_.report(frame_, catalog::no_app_address, span_, port_->key, path_of(app_), reason);
    topology::explain_app_address(
        *this, {.app = app_, .port = port_->key, .is_written = true, .is_list = as_list_}, diagnostic);
    return diagnostic;
  }

  std::nullopt_t report_missing_listener() {
    if (port_.protocol() == "udp") {
      report("it uses UDP");
    } else if (!port_.service()) {
      report("it has no service port").with_note(port_.span(), "the port is declared here");
    } else {
      report(fmt::format("no proxy forwards its service port {} to it", *port_.service()));
    }
    return std::nullopt;
  }

  const model::PortView port_;
  const DeclId app_;
  const bool as_list_;
  const Frame& frame_;
};

/// Returns the name of the first port of a service or an app, or "".
std::string first_port_of(Evaluator& ev, DeclId id) {
  const auto ports =
      evaluate_field_on_all_hosts(ev, id, *schema::find_field(ev.instance(id).kind(), "ports"));
  const auto* map = ports ? ports->get<model::Map>() : nullptr;
  return map == nullptr || map->empty() ? "" : model::in_written_order(*map).front()->first;
}

}  // namespace

EvalResult app_endpoint(Evaluator& ev, model::PortView port, bool as_list, Span span, const Frame& frame) {
  if (!ev.instances().is_trial(port->owner)) return AppAddressFinder(ev, port, as_list, span, frame).find();
  // No proxy serves the trial instance of an unused component, and only the type of the value matters.
  const Value endpoint{std::string("localhost:1"), span};
  return as_list ? model::make_shared_value(model::List{endpoint}, span) : endpoint;
}

bool explain_address(Evaluator& ev, const Value& value, const Frame& frame,
                     diagnostics::Diagnostic& diagnostic) {
  const auto* record = value.get<model::Record>();
  const bool is_port = record != nullptr && record->shape == schema::BlockType::port;
  const auto id = is_port ? record->owner : value.get<DeclId>() != nullptr ? *value.get<DeclId>() : DeclId{};
  // In a header, the proxies may not be declared yet.
  if (!id.valid() || ev.context().in_header || ev.instances().is_trial(id)) return false;

  const auto kind = ev.instance(id).kind();
  const bool is_app = kind == schema::BlockType::app;
  if (!is_app && (kind != schema::BlockType::service || id == frame.instance)) return false;

  const auto mark = ev.sink().mark();
  const auto port = is_port ? record->key : first_port_of(ev, id);
  const auto path = fmt::format("{}.ports.{}", ev.instance(id).path, port.empty() ? "NAME" : port);
  const auto reader =
      frame.instance.valid() ? ev.instance(frame.instance).kind() : schema::BlockType::cluster;
  if (reader == schema::BlockType::proxy) {
    diagnostic.with_hint(fmt::format("a route leads to a port: `to = {}`", path));
  } else if (is_app) {
    LazyClusterReader cluster(ev, id, diagnostic.span);
    topology::explain_app_address(cluster, {.app = id, .port = port}, diagnostic);
  } else {
    diagnostic.with_hint(fmt::format(R"(write `{}.endpoint`, which is "HOST:PORT")", path));
  }
  // The hints may have read the very field that has the error, which is no cycle of the source.
  for (auto& other : ev.sink().take_since(mark)) {
    if (other.code.number != catalog::value_cycle.code.number) ev.sink().add(std::move(other));
  }
  return true;
}

}  // namespace herdc::sema
