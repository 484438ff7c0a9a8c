#include <fmt/format.h>

#include "compiler/backend/ansible/documents.h"
#include "compiler/model/jobs.h"
#include "compiler/model/topology/agent_secrets.h"
#include "compiler/model/topology/ensemble.h"
#include "compiler/model/topology/launchers.h"
#include "compiler/model/topology/routes.h"
#include "compiler/model/topology/servers.h"
#include "compiler/model/views.h"
#include "compiler/model/workloads.h"

namespace herdc::ansible {
namespace {

using artifact::Document;
using model::DeclId;
using schema::BlockType;

/// Appends `item` to the array `name` of `object`, and creates the array if it is missing.
void append(Document& object, const std::string& name, Document item) {
  auto& array = object.as_object()->try_emplace(name, Document::array(item.span)).first->second;
  array.add(std::move(item));
}

/// Describes where a secret comes from. Returns std::nullopt unless a deployment delivers it.
std::optional<Document> secret_source(model::SecretView secret) {
  auto source = Document::object(secret->span);
  if (const auto variable = secret.from_env())
    source.put("from_env", Document::string(*variable, variable.span()));
  for (const auto word : secret.command()) append(source, "command", Document::string(*word, word.span()));
  if (const auto vault = secret.vault()) {
    auto& own = source.object_at("vault", vault.span());
    own.put("file", Document::string(vault.file()->path, vault.file().span()));
    if (const auto key = vault.key()) own.put("key", Document::string(*key, key.span()));
  }
  return source.as_object()->empty() ? std::nullopt : std::optional(std::move(source));
}

class ClusterData {
 public:
  explicit ClusterData(const backend::Input& input)
      : model_(input.model), graph_(input.graph), span_(model_[model_.cluster].span) {}

  Document build() && {
    root_.put("name", Document::string(model_[model_.cluster].name, span_));
    for (const auto kind : {BlockType::machines, BlockType::slaves})
      for (const auto id : model_.of_kind(kind))
        root_.object_at("groups", model_[id].span)
            .put(model_[id].name,
                 Document::string(kind == BlockType::slaves ? "agents" : "machines", model_[id].span));
    for (const auto id : model_.of_kind(BlockType::proxy)) add_routes(model::ProxyView(model_[id]));
    for (const auto id : graph_.start_order) append(root_, "services", describe_service(id));
    for (const auto& delivery : topology::secret_deliveries(model_)) add_delivery(delivery);
    for (const auto& launcher : topology::launchers_of(model_)) add_launcher(launcher);
    return std::move(root_);
  }

 private:
  Document describe_service(DeclId id) {
    const model::ServiceView service(model_[id]);
    auto result = Document::object(service->span);
    result.on_one_line = true;  // so that a diff never mixes the fields of two services
    result.extra_origins = graph_.order_origins_for(id);
    result.extra_origins.insert(result.extra_origins.end(),
                                {service.name().span(), service.after().span(), service.provides().span()});
    result.put("name", Document::string(service->name, service->span));
    result.put("hosts", Document::array(service.on().span()));
    for (const auto host : service.on())
      append(result, "hosts", Document::string(model_.hosts[*host].name, model_.hosts[*host].span));
    result.as_object()->at("hosts").extra_origins = {service.on().span()};
    add_secrets(service, result);
    if (const auto update = service.rolling_update())
      result.put("gated", Document::boolean(true, update.span()));
    if (topology::ensemble_of(model_, service))
      result.put("ensemble", Document::boolean(true, (service.ensemble() ? service.ensemble().span()
                                                                         : service.image().span())));
    if (const auto job = model::job_of(model_, service)) describe_job(id, job, result);
    describe_data(service, result);
    return result;
  }

  /// Marks a service whose data exists nowhere else, which the first boot of a new machine must not start.
  void describe_data(model::ServiceView service, Document& result) const {
    const auto source = topology::server_block<model::PxeView>(model_).source();
    const auto replication = model::replication_of(model_, *service).mode;
    if (!source || model_.runners.contains(model_.id_of(*service)) ||
        topology::ensemble_of(model_, service) || replication == model::Replication::Mode::stateless ||
        replication == model::Replication::Mode::replicated)
      return;
    for (const auto& [path, mount] : service.mounts())
      if (!mount.read_only().is_true()) {
        auto flag = Document::boolean(true, mount.span());
        flag.extra_origins = {source.span(), topology::server_block<model::PxeView>(model_)->span};
        result.put("keeps_data", std::move(flag));
        return;
      }
  }

  /// Adds the mode of a job and, if a deployment runs it, the services and jobs that wait for it.
  void describe_job(DeclId id, model::JobView job, Document& result) const {
    result.put("job", Document::string(std::string(to_text(model::mode_of(job))), job.schedule().span()));
    if (job.schedule()) return;
    for (const auto& edge : model_.edges)
      if (edge.to == id && edge.kind == model::EdgeKind::starts) {
        append(result, "before", Document::string(model_[edge.from].name, edge.span));
        result.extra_origins.push_back(model::ServiceView(model_[edge.from]).name().span());
      }
  }

  void add_delivery(const topology::SecretDelivery& delivery) {
    const auto& pool = model_[delivery.pool];
    auto entry = Document::object(delivery.uses.front().span);
    entry.on_one_line = true;
    entry.extra_origins = delivery.origins;
    entry.put("pool", Document::string(pool.name, pool.span));
    if (delivery.app) entry.put("app", Document::string(delivery.app->name, delivery.app->span));
    for (const auto host : delivery.hosts)
      append(entry, "hosts", Document::string(model_.hosts[host].name, model_.hosts[host].span));
    for (const auto& use : delivery.uses) add_secret(model_.id_of(*use.secret), use.span, entry);
    append(root_, "agent_secrets", std::move(entry));
  }

  void add_launcher(const topology::Launcher& launcher) {
    const auto span = launcher.scheduler.valid() ? model_[launcher.scheduler].span : span_;
    auto entry = Document::object(span);
    entry.extra_origins = launcher.origins;
    entry.put("name", Document::string(launcher.name, span));
    entry.put("engine", Document::string(std::string(launcher.engine), span));
    entry.put("hosts", Document::array(span)).on_one_line = true;
    for (const auto& host : launcher.hosts) append(entry, "hosts", Document::string(host, span));
    if (launcher.is_local) entry.put("local", Document::boolean(true, span));
    for (const auto& word : launcher.arguments) append(entry, "arguments", Document::string(word, span));
    const auto add = [&](const std::string& list, auto workload) {
      auto& members = entry.object_at(list, workload->span);
      if (members.as_object()->empty()) members.extra_origins = {workload.on().span()};
      auto& own = members.object_at(workload->name, workload->span);
      own.on_one_line = true;
      own.extra_origins = {workload.name().span(), workload.on().span()};
      for (const auto& [path, mount] : workload.mounts())
        if (!mount.read_only().is_true()) own.put("keeps_data", Document::boolean(true, mount.span()));
      if (!topology::uses_mesos(launcher.engine)) add_secrets(workload, own);
    };
    for (const auto id : launcher.workloads)
      if (model_[id].kind == BlockType::app)
        add("apps", model::AppView(model_[id]));
      else
        add("jobs", model::JobView(model_[id]));
    append(root_, "launchers", std::move(entry));
  }

  /// Lists the secrets of a service, an app or a job in `entry`.
  template <class View>
  void add_secrets(View user, Document& entry) {
    for (const auto secret : user.secrets()) add_secret(*secret, secret.span(), entry);
    for (const auto& [name, value] : user.env())
      for (const auto variant : value.variants())
        if (const auto secret = variant.template as<DeclId>()) add_secret(*secret, secret.span(), entry);
  }

  void add_secret(DeclId id, Span use, Document& service) {
    const auto& name = model_[id].name;
    const auto is_listed = [&](const Document& item) { return *item.as_string() == name; };
    auto source = secret_source(model::SecretView(model_[id]));
    if (!source || std::ranges::any_of(service.array_at("secrets"), is_listed)) return;
    append(service, "secrets", Document::string(name, use));
    source->extra_origins = {use};
    root_.object_at("secrets", use).put(name, std::move(*source));
  }

  /// Adds the routes of a proxy. `drains` lists the services whose hosts are drained during an update, each
  /// with the prefix of its servers' names. A route to a leader has none, because no other server could take
  /// its requests.
  void add_routes(model::ProxyView proxy) {
    for (const auto& [label, route] : proxy.route()) {
      auto entry = Document::object(route.key_span());
      entry.on_one_line = true;
      entry.extra_origins = {route.span(), route.only().span(), proxy.name().span()};
      entry.put("proxy", Document::string(proxy->name, proxy->span));
      entry.put("backend", Document::string(topology::backend_name(label), route.key_span()));
      for (const auto& pattern : topology::patterns_of(label, route))
        add_urls(proxy, pattern, topology::is_http(label, route), entry);
      for (const auto& target : topology::targets_of(route)) {
        if (!target.port) continue;
        entry.extra_origins.insert(entry.extra_origins.end(),
                                   {target.port.span(), target.port.speaks().span()});
        const auto service = model::as<model::ServiceView>(model_[target.port->owner]);
        if (!service || route.only()) continue;
        auto drain = Document::object(target.span);
        drain.put("service", Document::string(service->name, service->span));
        if (target.weight)
          drain.put("prefix", Document::string(topology::server_prefix(model_, target.port), target.span));
        entry.extra_origins.push_back(service.name().span());
        append(entry, "drains", std::move(drain));
      }
      append(root_, "routes", std::move(entry));
    }
  }

  /// Adds the URLs of a pattern to `entry`. A pattern without a host name has one for each address of the
  /// proxy.
  void add_urls(model::ProxyView proxy, const topology::RoutePattern& pattern, bool http,
                Document& entry) const {
    const bool by_address = pattern.host.empty() || pattern.host == topology::any_host;
    const bool secure = proxy.tls() && pattern.port == 0;
    const auto listener = secure ? proxy.tls().port() : proxy.port();
    const auto port = pattern.port != 0 ? pattern.port : *listener;
    const auto suffix = http && port == (secure ? 443 : 80) ? "" : fmt::format(":{}", port);
    const auto add = [&](const std::string& host, Span origin) {
      auto url = Document::string(
          http ? fmt::format("{}://{}{}{}/", secure ? "https" : "http", host, suffix, pattern.path)
               : fmt::format("tcp://{}{}", host, suffix),
          pattern.span);
      url.extra_origins = {listener.span(), proxy.tls().span(), origin};
      append(entry, "urls", std::move(url));
    };
    if (!by_address) return add(pattern.host, pattern.span);
    if (const auto vip = proxy.vip().address()) return add(*vip, vip.span());
    entry.extra_origins.push_back(proxy.on().span());
    for (const auto host : proxy.on()) add(model_.hosts[*host].address, model_.hosts[*host].span);
  }

  const model::Model& model_;
  const graph::DependencyGraph& graph_;
  Span span_;
  Document root_ = Document::object(span_);
};

}  // namespace

Document cluster_data(const backend::Input& input) {
  auto data = ClusterData(input).build();
  for (const auto& [id, pins] : skipped_declarations(input)) {
    const auto& skipped = input.model[id];
    data.object_at("unpinned", skipped.span)
        .put(skipped.name, Document::string(fmt::format("{}", fmt::join(pins, ", ")), skipped.span));
  }
  return data;
}

}  // namespace herdc::ansible
