#include "compiler/backend/mesos/agent_pool.h"

#include <fmt/format.h>

#include <algorithm>

#include "compiler/backend/mesos/app_support.h"
#include "compiler/backend/mesos/flag_formatter.h"
#include "compiler/backend/mesos/flag_syntax.h"
#include "compiler/linker/runtime.h"
#include "compiler/model/credentials/logins.h"
#include "compiler/model/instances.h"
#include "compiler/model/schedulers.h"
#include "compiler/model/topology/apps.h"
#include "compiler/model/topology/engines/marathons.h"
#include "compiler/model/views.h"
#include "compiler/model/workloads.h"
#include "compiler/support/base/text.h"
#include "compiler/support/diagnostics/catalog.h"

namespace herdc::mesos {
namespace {

using model::AnyView;
using model::HostId;
using model::List;
using model::Map;
using model::Value;

/// Returns whether the value or any part of it differs between hosts.
bool varies(const Value& value) {
  const AnyView view(value);
  return view.varies() || std::ranges::any_of(view.as_list().items(), varies) ||
         std::ranges::any_of(view.as_map().items(), [](const auto& entry) { return varies(entry.second); });
}

/// Returns a copy of `value` in which every per-host part is replaced by its value on `host`.
Value value_on_host(const Value& value, HostId host) {
  const AnyView view(value);
  if (view.varies()) {
    auto own = value_on_host(model::for_host(value, host), host);
    if (!own.span.known()) own.span = value.span;
    return own;
  }
  if (const auto list = view.as_list()) {
    List items;
    for (const auto& item : list.items()) items.push_back(value_on_host(item, host));
    return model::make_shared_value(std::move(items), value.span);
  }
  if (const auto map = view.as_map()) {
    Map members;
    for (const auto& [key, item] : map.items()) members.emplace(key, value_on_host(item, host));
    return model::make_shared_value(std::move(members), value.span);
  }
  return value;
}

/// Returns the common value if all hosts agree, and otherwise a per-host value.
Value merge_hosts(const model::PerHost& table) {
  const auto& first = table.values.front().second;
  const bool all = std::all_of(table.values.begin(), table.values.end(),
                               [&](const auto& own) { return model::same(own.second, first); });
  return all ? first : model::make_shared_value(table, first.span);
}

/// Returns the flags by name. A flag that only some hosts set is `none` on the others.
Map flags_of(model::SlavesView pool) {
  if (!pool.flags().varies()) return pool.flags().uniform().items();
  Map flags;
  for (const auto own : pool.flags().variants()) flags.insert(own.items().begin(), own.items().end());
  for (auto& [name, flag] : flags) {
    model::PerHost row;
    for (const auto host : pool.hosts()) {
      const auto& own = pool.flags().at(*host).items();
      row.values.emplace_back(*host, own.contains(name) ? own.at(name) : Value());
    }
    const auto key = flag.key;
    flag = merge_hosts(row);
    flag.key = key;
  }
  return flags;
}

// The wrapper turns a file `?NAME` into `--NAME`, and `?no-NAME` into `--no-NAME`.
FlagFile setting(const Flag& flag, const std::string& text, Span span) {
  if (flag.type != FlagType::boolean) return {std::string(flag.name), text, span};
  return {fmt::format("?{}{}", text == "true" ? "" : "no-", flag.name), "", span};
}

// The wrapper knows only `?no-logger`, and logs to syslog if that file is absent.
bool has_file(const Flag& flag, const std::string& text) {
  return flag.name != "logger" || text == "false";
}

/// Returns the flag that a variable sets, or "". The agent reads MESOS_FLAG, and the init wrapper turns four
/// more variables into flags.
std::string flag_of_variable(const std::string& name) {
  if (name == "MASTER" || name == "IP" || name == "ISOLATION") return to_lower(name);
  if (name == "LOGS") return "log_dir";
  const auto flag = name.starts_with("MESOS_") ? to_lower(name.substr(6)) : "";
  return find_flag(flag) == nullptr ? "" : flag;
}

/// Returns the type of an unknown flag with this value.
FlagType likely_type(const Value& value) {
  const AnyView view(value);
  const auto& data = (*(view.varies() ? *view.variants().begin() : view)).data;
  if (std::holds_alternative<bool>(data)) return FlagType::boolean;
  if (std::holds_alternative<std::int64_t>(data)) return FlagType::count;
  if (std::holds_alternative<Decimal>(data)) return FlagType::number;
  if (std::holds_alternative<model::Bytes>(data)) return FlagType::bytes;
  if (std::holds_alternative<model::Duration>(data)) return FlagType::duration;
  if (std::holds_alternative<Value::Shared<model::List>>(data)) return FlagType::words;
  return std::holds_alternative<Value::Shared<Map>>(data) ? FlagType::json : FlagType::text;
}

/// Returns the entries of `attributes` or `resources`, or else the whole value.
std::vector<std::string> parts_of(const FlagFile& setting) {
  const bool is_list = setting.file == "attributes" || setting.file == "resources";
  const bool is_json = setting.text.starts_with('[');
  return is_list && !is_json ? split(setting.text, ";") : std::vector{setting.text};
}

/// Moves each flag that was computed for every host, but is the same on all, to the pool's `settings`. Also
/// finds its `shared_parts`.
void find_shared_flags(AgentPool& agents) {
  if (agents.hosts.empty()) return;
  for (auto shared : std::vector(agents.hosts.front().own)) {
    auto parts = parts_of(shared);
    bool is_same = true;
    for (const auto& host : agents.hosts) {
      const auto own = std::ranges::find(host.own, shared.file, &FlagFile::file);
      const auto own_parts = own == host.own.end() ? std::vector<std::string>{} : parts_of(*own);
      std::erase_if(parts, [&](const auto& part) { return std::ranges::count(own_parts, part) == 0; });
      is_same &= own != host.own.end() && own->text == shared.text;
    }
    if (is_same) {
      for (auto& host : agents.hosts) {
        std::erase_if(host.own, [&](const FlagFile& own) { return own.file == shared.file; });
      }
      agents.settings.push_back(std::move(shared));
    } else if (!parts.empty()) {
      shared.text = join(parts, ";");
      agents.shared_parts.push_back(std::move(shared));
    }
  }
}

class PoolBuilder {
 public:
  PoolBuilder(const model::Model& model, model::DeclId pool, DiagnosticSink& sink)
      : model_(model), pool_(model[pool]), hosts_(model.hosts_of(pool)), sink_(sink) {
    const auto& cluster = model[model.cluster];
    result_.cluster = cluster.name;
    result_.pool = pool_->name;
    result_.span = pool_->span;
    result_.hosts_span = pool_.hosts().span();
    for (const auto host : hosts_) {
      result_.hosts.push_back(
          {model.hosts[host].name, model.hosts[host].address, model.hosts[host].span, {}});
    }
    read_target(model::ClusterView(cluster).targets());
  }

  AgentPool run() {
    find_masters();
    result_.package = read_package(model_, pool_, result_.program, sink_);
    for (const auto& [name, value] : flags_) read_flag(name, value);
    check_flag_values(set_flags_, sink_);
    add_default_work_dir();
    enable_docker();
    add_flags_for_apps();
    add_clusterd_defaults();
    add_deployed_attribute_support();
    add_flags_for_logins();
    if (!has_invalid_flag_) check_combinations(result_, target_, sink_);
    find_shared_flags(result_);
    check_variables();
    result_.private_entries = backend::private_entries(model_, model_.id_of(*pool_), sink_);
    std::ranges::copy_if(result_.private_entries, std::back_inserter(result_.variables),
                         [](const auto& entry) { return entry.secret.empty(); });
    add_app_files();
    add_logins();
    return std::move(result_);
  }

 private:
  void add_app_files() {
    for (const auto& delivery : model::secret_deliveries(model_)) {
      const auto app = delivery.app;
      if (delivery.pool != model_.id_of(*pool_) || !app || !app->valid || !app.config()) continue;
      DiagnosticSink reported_by_marathon;
      AppFiles files{
          .app = app->name, .config = backend::app_config(model_, app, reported_by_marathon), .hosts = {}};
      for (const auto host : delivery.hosts) files.hosts.push_back(model_.hosts[host].name);
      result_.app_files.push_back(std::move(files));
    }
  }

  void read_target(model::TargetsView targets) {
    target_ = {parse_version(targets.mesos().value_or("1.11")), uses_clusterd(model_, pool_)};
    result_.targets_span = targets.span();
    result_.layout_span = layout_span(model_, pool_);
    result_.program = target_.clusterd ? "mesos-agent" : "mesos-slave";
  }

  void check_variables() {
    for (const auto& [name, value] : pool_.env()) {
      if (const auto flag = flag_of_variable(name); !flag.empty()) {
        sink_.report(catalog::reserved_agent_variable, value.key_span(), name, flag)
            .with_hint(
                "set flags in `flags`, where herdc checks them and knows which ones need a drained agent");
      }
    }
  }

  bool reads_invalid(model::DeclId id) const {
    return std::any_of(model_.edges.begin(), model_.edges.end(),
                       [&](const model::Edge& edge) { return edge.from == id && !model_[edge.to].valid; });
  }

  void find_masters() {
    const auto id = *pool_.masters();
    const auto& service = model_[id];
    const auto span = pool_.masters().span();
    const auto api = model::ServiceView(service).ports()["http"];
    const auto port = api.host_port() ? api.host_port() : api.listen();
    for (const auto host : model_.hosts_of(id)) {
      result_.master_addresses.push_back(
          {model_.hosts[host].address, port.value_or(5050), {model_.hosts[host].span, port.span()}});
    }
    const auto found = service.outputs.find("zk");
    const auto text = AnyView(found == service.outputs.end() ? nullptr : &found->second).as_string();
    if (!text) {
      sink_.report(catalog::masters_without_zk, span, service.path)
          .with_note(service.span, "this service has no `output zk`")
          .with_hint("add `output zk = \"zk://\\(zookeeper.connect)/mesos\"` to it");
      return;
    }
    if (reads_invalid(id)) return;  // the URL may be incomplete because of that error
    if (const auto problem = validate_zk_url(*text); !problem.empty()) {
      sink_.report(catalog::bad_masters_address, span, service.path, problem)
          .with_note(found->second.span, "the output is defined here")
          .with_hint("use a URL such as zk://ops100:2181,ops110:2181,ops120:2181/mesos");
    }
    result_.masters = {"zk", *text, found->second.span};
  }

  void read_flag(const std::string& name, const Value& value) {
    const auto span = span_of(value);
    const auto flag =
        resolve_flag(name, likely_type(value), target_, value.key.known() ? value.key : span, sink_);
    if (!flag) return;
    SetFlag set{*flag, span, {}};
    const auto before = sink_.errors();
    if (varies(value)) {
      read_per_host(*flag, value, set);
    } else if (!value.is_none()) {
      add(result_.settings, *flag, value, set);
    }
    if (!set.values.empty() || sink_.errors() > before) set_flags_.push_back(std::move(set));
  }

  Span span_of(const Value& value) const {
    if (value.span.known()) return value.span;
    if (const auto table = AnyView(value).as<model::PerHost>()) {
      for (const auto& [host, own] : table->values) {
        if (own.span.known()) return own.span;
      }
    }
    return pool_.flags().span();
  }

  void read_per_host(const Flag& flag, const Value& value, SetFlag& set) {
    for (std::size_t i = 0; i < hosts_.size(); ++i) {
      if (const auto own = value_on_host(value, hosts_[i]); !own.is_none()) {
        add(result_.hosts[i].own, flag, own, set);
      }
    }
  }

  void add(std::vector<FlagFile>& settings, const Flag& flag, const Value& value, SetFlag& set) {
    const auto word = format_flag(FlagFormatter(model_, flag, set.span, sink_), AnyView(value));
    has_invalid_flag_ |= !word;
    if (!word) return;
    if (has_file(flag, *word)) settings.push_back(setting(flag, *word, set.span));
    set.values.push_back(*word);
  }

  /// The package sets `work_dir` in a file that provision.sh removes, like every file that is not generated.
  void add_default_work_dir() {
    if (target_.mesos < Version{1, 0} && !target_.clusterd) return;
    add_default({"work_dir", "/var/lib/mesos", pool_->span});
  }

  /// Apps with an image need the Docker containerizer, which is disabled by default.
  void enable_docker() {
    for (const auto app : model::all_on<model::AppView>(model_, "marathon")) {
      if (topology::runs_in_docker(app)) return add_default({"containerizers", "docker,mesos", pool_->span});
    }
  }

  /// The agent would publish the logins if it received them through its flag `docker_config`.
  void add_logins() {
    const auto logins = model::logins_of(model_, model_.id_of(*pool_));
    result_.logins = runtime::login_table(model_, logins);
    if (logins.empty() || pool_.env().contains("DOCKER_CONFIG")) return;
    result_.private_entries.push_back(
        {"", "DOCKER_CONFIG", "", model::agent_docker_directory, {}, logins.begin()->second.key_span()});
  }

  void add_flags_for_apps() {
    const auto needed = flags_for_apps(model_, pool_);
    for (std::size_t i = 0; i < hosts_.size(); ++i) {
      if (!needed.contains(hosts_[i])) continue;
      for (const auto& setting : needed.at(hosts_[i])) {
        if (needed.size() == hosts_.size()) {
          add_default(setting);
        } else if (topology::agent_flag(pool_, setting.file, hosts_[i]) == nullptr) {
          result_.hosts[i].own.push_back(setting);
        }
      }
      if (needed.size() == hosts_.size()) return;
    }
  }

  /// Replaces the defaults with which ClusterD 1.11.0-0.9.0 does not work.
  void add_clusterd_defaults() {
    if (!target_.clusterd) return;
    const auto span = pool_->span;
    // The support needs a cgroup v1 hierarchy, which Debian 11 and later do not mount
    // (src/linux/systemd.cpp).
    if (!flags_.contains("systemd_enable_support")) add_default({"?no-systemd_enable_support", "", span});
    // The Docker executor aborts without these (src/launcher/docker_executor.cpp).
    add_default({"network_cni_config_dir", "/etc/mesos/cni", span});
    add_default({"network_cni_plugins_dir", "/usr/lib/cni", span});
    for (const auto host : hosts_) {
      if (topology::agent_flag_text(*pool_, "launcher", host) == "posix") return;  // it has no cgroups
    }
    add_default({"isolation", std::string(default_isolation(target_.clusterd)), span});
  }

  /// runtime/deployed.sh explains why the attribute needs this policy.
  void add_deployed_attribute_support() {
    result_.has_deployed_attribute = backend::supports_deployed_attribute(model_, pool_);
    result_.apps_require_attribute = backend::supports_deployed_attribute(model_);
    if (result_.has_deployed_attribute) add_default({"reconfiguration_policy", "additive", pool_->span});
  }

  /// runtime/logins.sh writes the two files.
  void add_flags_for_logins() {
    const std::string directory = "file:///var/lib/herd/agent/secrets/";
    const auto& [password, api_login] = result_.mesos_logins = model::agent_logins(model_, pool_);
    if (password) add_default({"credential", directory + "credential.json", password.span});
    if (!api_login) return;
    add_default({"http_credentials", directory + "http_credentials.json", api_login.span});
    for (const std::string flag : {"authenticate_http_readonly", "authenticate_http_readwrite"}) {
      if (!flags_.contains(flag)) add_default({"?" + flag, "", api_login.span});
    }
  }

  /// Adds a flag on each host that does not set it.
  void add_default(const FlagFile& setting) {
    const auto lack = [&](const std::vector<FlagFile>& settings) {
      return std::none_of(settings.begin(), settings.end(),
                          [&](const auto& existing) { return existing.file == setting.file; });
    };
    auto& hosts = result_.hosts;
    if (!lack(result_.settings)) return;
    if (std::all_of(hosts.begin(), hosts.end(), [&](const auto& host) { return lack(host.own); })) {
      return result_.settings.push_back(setting);
    }
    for (auto& host : hosts) {
      if (lack(host.own)) host.own.push_back(setting);
    }
  }

  const model::Model& model_;
  const model::SlavesView pool_;
  const Map flags_ = flags_of(pool_);
  const std::vector<HostId> hosts_;
  DiagnosticSink& sink_;
  Target target_;
  AgentPool result_;
  std::vector<SetFlag> set_flags_;
  bool has_invalid_flag_ = false;
};

}  // namespace

std::string FlagFile::flag() const {
  if (!file.starts_with('?')) return file;
  return file.substr(file.starts_with("?no-") ? 4 : 1);
}

std::string FlagFile::value() const {
  if (!file.starts_with('?')) return text;
  return file.starts_with("?no-") ? "false" : "true";
}

AgentPool build_pool(const model::Model& model, model::DeclId pool, DiagnosticSink& sink) {
  const auto mark = sink.mark();
  auto agents = PoolBuilder(model, pool, sink).run();
  model::attach_owner(model[pool], mark, sink);
  return agents;
}

}  // namespace herdc::mesos
