#include "compiler/model/topology/mentions.h"

#include <algorithm>
#include <array>

#include "compiler/model/schedulers.h"
#include "compiler/model/topology/ports.h"
#include "compiler/support/base/decimal.h"
#include "compiler/support/base/text.h"

namespace herdc::topology {
namespace {

using model::AnyView;

void collect(const model::Model& model, std::string_view name, AnyView value, std::vector<Setting>& all) {
  if (auto text = value.text()) return all.push_back({std::string(name), std::move(*text), value.span()});
  if (value.varies()) {
    for (const auto own : value.variants()) collect(model, name, own, all);
  }
  if (const auto record = value.as<model::Record>()) {
    for (const auto& [field, item] : record->fields) collect(model, "", AnyView(item), all);
  }
  if (const auto input = value.as<model::Files>()) {
    for (const auto id : input->files) all.push_back({"", model.files[id].bytes, value.span()});
  }
  for (const auto& [key, item] : value.as_map()) collect(model, key, item, all);
  std::string option;
  for (const auto item : value.as_list()) {
    collect(model, option, item, all);
    option = item.text().value_or("");
    if (!option.starts_with('-')) option.clear();
  }
}

/// Returns whether a setting such as `DB_HOST`, `PGHOST` or `-h` holds host names. `WEB_SERVER` and
/// `MESSAGE_BROKER` do not count, because they may select a product instead.
bool expects_host_name(std::string_view setting) {
  constexpr std::array<std::string_view, 10> suffixes = {"-h",       "hosts",     "hostname", "servers",
                                                         "addr",     "addresses", "address",  "brokers",
                                                         "endpoint", "endpoints"};
  const auto last = split(to_lower(setting), "_").back();
  return last.ends_with("host") || std::ranges::count(suffixes, last) > 0;
}

/// Returns whether `before` ends with `host=`, `host: `, `--host ` or `-h `.
bool ends_with_host_key(std::string_view before) {
  constexpr std::size_t longest_key = 32;
  const auto tail = to_lower(before.substr(before.size() - std::min(before.size(), longest_key)));
  const auto key = trim(tail, " \"'");
  if (key.ends_with('=') || key.ends_with(':')) return trim(key, " \"'=:").ends_with("host");
  return key.ends_with("--host") || key.ends_with(" -h");
}

bool may_be_port_of(model::Workload target, std::int64_t number) {
  constexpr std::int64_t lowest_likely_port = 80;  // `redis:7` is an image
  for (const auto& [name, port] : target.ports()) {
    if (port.listen() == number || port.host_port() == number || port.service() == number) return true;
  }
  return !target.is_app() && target.ports().empty() && number >= lowest_likely_port;
}

/// Returns the default port of the URL whose host follows `before`, or std::nullopt if there is no such URL.
std::optional<std::int64_t> implied_port(std::string_view before) {
  constexpr std::int64_t http_port = 80, https_port = 443;
  if (before.ends_with('@')) before = before.substr(0, before.find_last_of("/ \n") + 1);  // without the user
  const auto scheme = to_lower(before.substr(before.size() - std::min(before.size(), sizeof "https://")));
  if (scheme.ends_with("http://") || scheme.ends_with("ws://")) return http_port;
  if (scheme.ends_with("https://") || scheme.ends_with("wss://")) return https_port;
  return std::nullopt;
}

}  // namespace

std::vector<Setting> settings_of(const model::Model& model, model::ServiceView service) {
  std::vector<Setting> all;
  for (const auto* value :
       {service.env().raw(), service.entrypoint().raw(), service.args().raw(),
        service.health().command().raw(), service.checks().raw(), service.config().raw()}) {
    collect(model, "", AnyView(value), all);
  }
  return all;
}

std::vector<Setting> task_settings_of(const model::Model& model, const model::Declaration& workload) {
  std::vector<Setting> all;
  const auto add = [&](std::initializer_list<const model::Value*> values) {
    for (const auto* value : values) {
      if (value != nullptr) collect(model, "", AnyView(value), all);
    }
  };
  if (const auto app = model::as<model::AppView>(workload)) {
    all.reserve(app.env().size() + app.args().size() + 1);
    add({app.env().raw(), app.cmd().raw(), app.args().raw(), app.health().raw(), app.health_checks().raw(),
         app.config().raw(), app.marathon().raw(), app.nomad().raw(), app.kubernetes().raw()});
  } else {
    const auto service = model::as_service(workload);
    const model::JobView job(workload);
    all = settings_of(model, model::ServiceView(service));
    add({job.nomad().raw(), job.kubernetes().raw()});
  }
  return all;
}

std::vector<std::string_view> words_in(std::string_view text) {
  const auto is_word_character = [](char c) {
    return is_letter(c) || is_digit(c) || c == '-' || c == '.' || c == '_';
  };
  std::vector<std::string_view> words;
  for (auto at = text.begin(); (at = std::find_if(at, text.end(), is_word_character)) != text.end();) {
    const auto end = std::find_if_not(at, text.end(), is_word_character);
    words.emplace_back(at, end);
    at = end;
  }
  return words;
}

std::vector<MentionedEndpoint> endpoints_in(std::string_view text) {
  constexpr std::int64_t last_port = 65535;
  std::vector<MentionedEndpoint> found;
  if (text.find(':') == std::string_view::npos) return found;
  const auto words = words_in(text);
  for (std::size_t i = 0; i < words.size(); ++i) {
    const auto start = static_cast<std::size_t>(words[i].data() - text.data());
    const auto after = text.substr(start + words[i].size());
    if (!after.starts_with(':')) {
      const auto port = implied_port(text.substr(0, start));
      if (port && !after.starts_with('@')) found.push_back({to_lower(words[i]), *port, true});
    } else if (i + 1 < words.size() && words[i + 1].data() == after.data() + 1) {
      const auto port = parse_integer(words[i + 1]).value_or(0);
      if (port >= 1 && port <= last_port) found.push_back({to_lower(words[i]), port, false});
    }
  }
  return found;
}

bool is_used_as_host(const Setting& setting, std::string_view word, model::Workload target) {
  const std::string_view text = setting.text;
  if (word == text) return expects_host_name(setting.name);
  const auto at = static_cast<std::size_t>(word.data() - text.data());
  const auto before = text.substr(0, at), after = text.substr(at + word.size());
  const auto authority = after.substr(0, after.find_first_of("/?# \n"));
  if (before.ends_with("://")) return authority.find('@') == std::string_view::npos;  // otherwise a user name
  if (before.ends_with('@') && before.substr(before.rfind('\n') + 1).find("://") != std::string_view::npos) {
    return true;
  }
  if (ends_with_host_key(before)) return true;
  if (!after.starts_with(':') || before.ends_with('/')) return false;
  const auto port = parse_integer(after.substr(1, after.find_first_not_of("0123456789", 1) - 1));
  return port && may_be_port_of(target, *port);
}

Span find_name_use(const model::Edge& edge, model::ServiceView target, const std::vector<Setting>& settings) {
  for (const auto& setting : settings) {
    if (setting.text.find(target->name) != std::string::npos) {
      for (const auto word : words_in(setting.text)) {
        if (word == target->name && is_used_as_host(setting, word, target)) return setting.span;
      }
    }
  }
  return edge.name_use;
}

bool is_reached_by_host_name(const model::Model& model, model::ServiceView service) {
  const auto has_its_name = [&](auto host) { return model.hosts[*host].name == service->name; };
  return std::ranges::any_of(service.on(), has_its_name) && !has_private_port(service);
}

}  // namespace herdc::topology
