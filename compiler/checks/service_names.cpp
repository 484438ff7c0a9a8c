#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <map>
#include <set>
#include <unordered_map>

#include "compiler/base/numbered_name.h"
#include "compiler/base/text.h"
#include "compiler/checks/reading.h"
#include "compiler/checks/rules.h"
#include "compiler/checks/server_list.h"

namespace herdc::checks {
namespace {

using model::Declaration;
using model::Model;
namespace field = schema::field;

/// `DB_HOST`, `SERVERS`: a bare word there is a machine's name. WEB_SERVER and MESSAGE_BROKER may as well say
/// of what kind it is.
bool asks_for_host(std::string_view variable) {
  constexpr std::array<std::string_view, 10> words = {"host",     "hosts",     "hostname", "servers",
                                                      "addr",     "addresses", "address",  "brokers",
                                                      "endpoint", "endpoints"};
  const auto last = split(to_lower(variable), "_").back();
  return std::find(words.begin(), words.end(), last) != words.end();
}

std::set<std::int64_t> ports_of(const Declaration& declaration) {
  const auto id = declaration.kind == schema::BlockType::app ? field::app::ports : field::service::ports;
  std::set<std::int64_t> numbers;
  for (const auto& [name, value] : model::map(declaration, id))
    for (const auto number : {field::port::listen, field::port::machine, field::port::service})
      if (const auto* port = value.get<model::Record>()->find(number))
        numbers.insert(*port->get<std::int64_t>());
  return numbers;
}

/// `shop` in `postgres://shop:word@db/shop`.
bool is_user(std::string_view before, std::string_view behind) {
  const auto end = std::min(behind.find_first_of("/?#"), behind.size());
  return before.ends_with("://") && behind.substr(0, end).find('@') != std::string_view::npos;
}

/// `db:5432` with a port that it has, or `postgres://user@db/shop`.
bool is_address(std::string_view before, std::string_view behind, const std::set<std::int64_t>& ports) {
  if (is_user(before, behind)) return false;
  const auto end = std::min(behind.find_first_not_of("0123456789", 1), behind.size());
  const auto port = behind.starts_with(':') ? parse_integer(behind.substr(1, end - 1)) : std::nullopt;
  return (port && ports.contains(*port) && !before.ends_with('/')) || before.ends_with("://") ||
         (before.ends_with('@') && before.find("://") != std::string_view::npos);
}

bool is_name_character(char c) {
  return is_letter(c) || is_digit(c) || c == '-' || c == '.' || c == '_';
}

/// Returns the distinct words of `text` that could be host names.
std::set<std::string_view> possible_names(std::string_view text) {
  std::set<std::string_view> names;
  for (auto at = text.begin(); (at = std::find_if(at, text.end(), is_name_character)) != text.end();) {
    const auto end = std::find_if_not(at, text.end(), is_name_character);
    names.emplace(at, end);
    at = end;
  }
  return names;
}

bool names_service(std::string_view variable, std::string_view text, const Declaration& service) {
  const auto& name = service.name;
  if (text == name) return asks_for_host(variable);
  const auto ports = ports_of(service);
  for (auto at = text.find(name); at != std::string_view::npos; at = text.find(name, at + 1)) {
    const auto before = text.substr(0, at), behind = text.substr(at + name.size());
    const bool whole = (before.empty() || !is_name_character(before.back())) &&
                       (behind.empty() || !is_name_character(behind[0]));
    if (whole && is_address(before, behind, ports)) return true;
  }
  return false;
}

/// The port whose number stands in the text, or else the first one.
const std::string& port_in(std::string_view text, const model::Map& ports) {
  for (const auto& [name, value] : ports)
    for (const auto id : {field::port::listen, field::port::machine})
      if (const auto* number = value.get<model::Record>()->find(id))
        if (text.find(fmt::format(":{}", *number->get<std::int64_t>())) != std::string_view::npos)
          return name;
  return ports.begin()->first;
}

std::string way_out(const Declaration& service, std::string_view text) {
  const auto& ports = model::map(service, field::service::ports);
  if (service.kind == schema::BlockType::app)
    return "apps move: a `proxy` with a `route` to it has one address";
  if (ports.empty()) return fmt::format("its machines are `{}.hosts`", service.path);
  return fmt::format("`{}.ports.{}.endpoints` has an address for each of its machines", service.path,
                     port_in(text, ports));
}

/// `ops4` where the machines are `ops1` to `ops3`.
void check_numbers(const Model& model, const std::set<std::string>& machines, DiagnosticSink& sink) {
  std::map<std::string_view, std::string_view> last;  // of those with one name and other numbers
  for (const auto& name : machines)
    if (auto& known = last[without_number(name)]; known.empty() || natural_less(known, name)) known = name;
  each_container(model, [&](const Declaration& declaration, const ContainerFields&) {
    each_text(declaration, [&](std::string_view, const std::string& text, const model::Value& value) {
      for (const auto& server : servers_of(text)) {
        const auto like = last.find(without_number(server.machine));
        const bool numbered =
            like != last.end() && like->first != server.machine && like->first != like->second;
        if (!numbered || machines.contains(std::string(server.machine))) continue;
        sink.report(catalog::service_as_host, value.span, server.machine,
                    fmt::format("numbered like `{}`", like->second))
            .about(declaration.span);
      }
    });
  });
}

}  // namespace

/// docker-compose lets containers find each other by the names of their services; between machines nobody
/// does.
void service_names(const Model& model, DiagnosticSink& sink) {
  std::set<std::string> machines;
  for (const auto& host : model.hosts) machines.insert(host.name);
  if (!machines.empty()) check_numbers(model, machines, sink);
  std::unordered_map<std::string_view, std::vector<model::DeclId>> named;
  for (const auto kind : {schema::BlockType::service, schema::BlockType::app})
    for (const auto id : model.of_kind(kind))
      if (!machines.contains(model[id].name)) named[model[id].name].push_back(id);
  each_container(model, [&](const Declaration& declaration, const ContainerFields&) {
    each_text(declaration,
              [&](std::string_view variable, const std::string& text, const model::Value& value) {
                for (const auto word : possible_names(text)) {
                  const auto found = named.find(word);
                  if (found == named.end()) continue;
                  for (const auto id : found->second)
                    if ((text != declaration.name || &declaration != &model[id]) &&  // it may say who it is
                        names_service(variable, text, model[id]))
                      sink.report(catalog::service_as_host, value.span, model[id].name,
                                  model[id].kind == schema::BlockType::app ? "an app" : "a service")
                          .with_note(model[id].span, "this one")
                          .with_hint(way_out(model[id], text));
                }
              });
  });
}

}  // namespace herdc::checks
